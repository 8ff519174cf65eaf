// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest references of this gateway at each broker, and the copies that took their place. These follow their
 * messages in the commit log, so a failover can lose them and keep the messages: then they are stored again. Any thread;
 * each loop owns its entries.
 */
final class StoredReferences implements BrokerListener {

    private static final Logger LOG = LoggerFactory.getLogger(StoredReferences.class);

    /** Of the encoded references of one broker and loop. Above it, the oldest are forgotten. */
    private static final long MOST_BYTES = 1 << 20;

    private static final Backoff PAUSES = new Backoff(1_000, 1_000);
    static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Senders senders;
    private final ReferenceWriter writer;
    private final Meters.Counter givenUp;
    private final List<Latest> latest = new CopyOnWriteArrayList<>();

    /** @param restore makes one attempt, and keeps in its argument whether an earlier one may be stored */
    private record Entry(
            String name, long position, long bytes, Function<AtomicBoolean, CompletionStage<Void>> restore) {}

    private record Burst(Reference reference, List<Long> positions, Outgoing.Identity identity) {}

    private static final class Latest {
        private final Deque<Entry> entries = new ArrayDeque<>();
        private final Broker broker;
        private final OwnerLoop loop;
        private long bytes;

        Latest(Broker broker, OwnerLoop loop) {
            this.broker = broker;
            this.loop = loop;
        }

        void add(Entry entry) {
            entries.addLast(entry);
            bytes += entry.bytes();
            while (bytes > MOST_BYTES) {
                bytes -= entries.removeFirst().bytes();
            }
        }

        List<Entry> removeLost() {
            List<Entry> lost = entries.stream()
                    .filter(entry -> broker.isOfEarlierGeneration(entry.position()))
                    .toList();
            entries.removeIf(entry -> broker.isOfEarlierGeneration(entry.position()));
            bytes = entries.stream().mapToLong(Entry::bytes).sum();
            return lost;
        }
    }

    StoredReferences(ReferenceWriter writer, Meters meters) {
        this.senders = writer.senders();
        this.writer = writer;
        this.givenUp = meters.discard("reference_lost");
    }

    /** @param positions of its messages in the log; negative for those of QoS 0, which are not restored */
    void add(Reference reference, List<Long> positions, Outgoing sent, Outgoing.Stored stored) {
        Burst burst = new Burst(reference, positions, sent.identity());
        add(
                stored,
                new Entry(
                        reference.id(),
                        stored.position(),
                        sent.body.length,
                        again -> restore(stored.broker(), burst, again)));
    }

    /** For the entry that has added a single message of a burst to its light queues. */
    void add(Publication publication, Outgoing.Stored original, Outgoing.Stored entry) {
        if (!publication.isAtMostOnce()) { // [MQTT-4.3.1-1]
            add(
                    entry,
                    new Entry(
                            publication.message().topic().value(),
                            entry.position(),
                            publication.weight(),
                            again -> copy(publication, original)));
        }
    }

    private void add(Outgoing.Stored stored, Entry entry) {
        OwnerLoop loop = senders.context().loops().ofCaller();
        loop.execute(() -> {
            Latest own = latestOf(stored.broker(), loop);
            own.add(entry);
            if (stored.isLost()) {
                restoreLost(own);
            }
        });
    }

    private Latest latestOf(Broker broker, OwnerLoop loop) {
        for (Latest each : latest) {
            if (each.broker.equals(broker) && each.loop == loop) {
                return each;
            }
        }
        Latest first = new Latest(broker, loop);
        latest.add(first);
        return first;
    }

    @Override
    public void onLoss(Broker broker) {
        latest.stream()
                .filter(each -> each.broker.equals(broker))
                .forEach(each -> each.loop.execute(() -> restoreLost(each)));
    }

    private void restoreLost(Latest known) {
        Host host = senders.cluster().host();
        Retry retry = new Retry(PAUSES, senders.context().scheduler()::after)
                .until(host.nanos() + PATIENCE.toNanos(), host::nanos);
        for (Entry lost : known.removeLost()) {
            AtomicBoolean mayBeStored = new AtomicBoolean();
            retry.run(failures -> lost.restore().apply(mayBeStored)).whenComplete((done, fault) -> {
                if (fault != null) {
                    givenUp.increment();
                    LOG.error("broker={} reference={} is lost: {}", known.broker, lost.name(), fault.toString());
                }
            });
        }
    }

    private CompletionStage<Void> copy(Publication lost, Outgoing.Stored original) {
        if (original.isLost()) {
            return CompletableFuture.completedStage(null);
        }
        Outgoing.Once first = lost.deduplication();
        Outgoing.Once once = first == null ? null : new Outgoing.Once(first.key(), true, () -> true);
        Publication again = new Publication(lost.message(), lost.sends(), once, null, lost.done());
        return senders.store(again, senders.prepareCopyOfBurst(lost, once))
                .thenAccept(stored -> add(lost, original, stored));
    }

    /** Stores the reference of another gateway, unless the broker has it. Fails with RETRY. */
    CompletionStage<Void> restoreIfMissing(
            Broker broker, Reference reference, List<Long> positions, Outgoing.Identity identity) {
        return restore(broker, new Burst(reference, positions, identity), new AtomicBoolean(true));
    }

    /** Fails only with RETRY: a broker that takes no messages now may do so later. */
    private CompletionStage<Void> restore(Broker broker, Burst lost, AtomicBoolean mayBeStored) {
        long generation = broker.logGeneration();
        Reference reference = withoutLostMessages(broker, lost);
        if (reference.queues().isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        Outgoing outgoing =
                writer.outgoing(reference, broker, mayBeStored.get(), () -> broker.logGeneration() == generation);
        outgoing.identify(lost.identity());
        return senders.submit(ReferenceWriter.senderOf(reference), outgoing).handle((stored, fault) -> {
            if (fault != null) {
                mayBeStored.set(outgoing.mayBeStored() || outgoing.isUnanswered());
                throw new GatewayException(Category.RETRY, GatewayException.plainText(fault), fault);
            }
            if (!stored.wasFound()) {
                LOG.info("broker={} reference={} was lost, and is stored again", broker, reference.id());
            }
            add(reference, lost.positions(), outgoing, stored);
            senders.announce(outgoing.queues(), broker, ArrivalListener.UNKNOWN, null);
            return null;
        });
    }

    /** The messages keep their numbers. The others belong to no light queue. */
    private static Reference withoutLostMessages(Broker broker, Burst lost) {
        long kept = 0;
        for (int number = 0; number < lost.positions().size(); number++) {
            long position = lost.positions().get(number);
            kept |= position >= 0 && !broker.isOfEarlierGeneration(position) ? 1L << number : 0;
        }
        Map<String, Long> queues = new LinkedHashMap<>();
        for (Map.Entry<String, Long> queue : lost.reference().queues().entrySet()) {
            if ((queue.getValue() & kept) != 0) {
                queues.put(queue.getKey(), queue.getValue() & kept);
            }
        }
        return new Reference(
                lost.reference().id(),
                lost.reference().targets(),
                queues,
                lost.reference().lifetimes());
    }
}
