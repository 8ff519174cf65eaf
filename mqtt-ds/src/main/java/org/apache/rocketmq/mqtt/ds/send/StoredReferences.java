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
import org.apache.rocketmq.mqtt.common.internal.Backoff;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.internal.Retry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest references that this gateway has stored at each broker. A reference follows its messages in the commit
 * log, so a failover can lose it and keep them: then it is stored again. Any thread; each loop owns its references.
 */
final class StoredReferences implements BrokerListener {

    private static final Logger LOG = LoggerFactory.getLogger(StoredReferences.class);

    /** Of the encoded references of one broker and loop. Above it, the oldest are forgotten. */
    private static final long MOST_BYTES = 1 << 20;

    private static final Backoff PAUSES = new Backoff(1_000, 1_000);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final Senders senders;
    private final Meters.Counter givenUp;
    private final List<Latest> latest = new CopyOnWriteArrayList<>();

    /** @param positions of its messages in the log; negative for those that must not be delivered twice */
    private record Entry(Reference reference, List<Long> positions, long position, int bytes) {}

    private static final class Latest {
        private final Deque<Entry> entries = new ArrayDeque<>();
        private final Broker broker;
        private final SendLoop loop;
        private long bytes;

        Latest(Broker broker, SendLoop loop) {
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

    StoredReferences(Senders senders, Meters meters) {
        this.senders = senders;
        this.givenUp = meters.discard("reference_lost");
    }

    /** @param positions of its messages in the log; negative for those of QoS 0, which are not restored */
    void add(Reference reference, List<Long> positions, Outgoing.Stored stored, int bytes) {
        SendLoop loop = senders.context().loops().ofCaller();
        loop.execute(() -> {
            Latest own = latestOf(stored.broker(), loop);
            own.add(new Entry(reference, positions, stored.position(), bytes));
            if (stored.isLost()) {
                restoreLost(own);
            }
        });
    }

    private Latest latestOf(Broker broker, SendLoop loop) {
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
            retry.run(failures -> restore(known.broker, lost, mayBeStored)).whenComplete((done, fault) -> {
                if (fault != null) {
                    givenUp.increment();
                    LOG.error(
                            "broker={} reference={} is lost: {}",
                            known.broker,
                            lost.reference().id(),
                            fault.toString());
                }
            });
        }
    }

    /** Fails only with RETRY: a broker that takes no messages now may do so later. */
    private CompletionStage<Void> restore(Broker broker, Entry lost, AtomicBoolean mayBeStored) {
        long generation = broker.logGeneration();
        Reference reference = withoutLostMessages(broker, lost);
        if (reference.queues().isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        Outgoing outgoing = senders.outgoing(
                reference,
                broker,
                mayBeStored.get(),
                () -> broker.logGeneration() == generation && !broker.mayHaveOtherLog());
        return senders.submit(reference, outgoing).handle((stored, fault) -> {
            if (fault != null) {
                mayBeStored.set(outgoing.mayBeStored() || outgoing.isUnanswered());
                throw new GatewayException(Category.RETRY, GatewayException.plainText(fault), fault);
            }
            LOG.info("broker={} reference={} was lost, and is stored again", broker, reference.id());
            add(reference, lost.positions(), stored, lost.bytes());
            List<QueueName> queues =
                    reference.queues().keySet().stream().map(QueueName::new).toList();
            senders.announce(queues, broker, ArrivalListener.UNKNOWN, null);
            return null;
        });
    }

    /** The messages keep their numbers. The others belong to no light queue. */
    private static Reference withoutLostMessages(Broker broker, Entry lost) {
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
