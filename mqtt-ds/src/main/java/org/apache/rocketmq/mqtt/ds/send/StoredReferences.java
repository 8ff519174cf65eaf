// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest references that this gateway has stored at each broker. A reference follows its messages in the commit
 * log, so a failover can lose it and keep them: then it is stored again. Any thread.
 */
final class StoredReferences implements BrokerListener {

    private static final Logger LOG = LoggerFactory.getLogger(StoredReferences.class);

    /** Of the encoded references of one broker. Above it, the oldest are forgotten. */
    private static final long MOST_BYTES = 1 << 20;

    private static final long PAUSE_MILLIS = 1_000;
    private static final int MAX_ATTEMPTS = 600;

    private final Senders senders;
    private final Meters.Counter givenUp;
    private final Map<Broker, Latest> latest = new ConcurrentHashMap<>();

    /** @param positions of its messages in the log; negative for those that must not be delivered twice */
    private record Entry(Reference reference, List<Long> positions, long position, int bytes) {}

    private static final class Latest {
        private final Deque<Entry> entries = new ArrayDeque<>();
        private long bytes;

        synchronized void add(Entry entry) {
            entries.addLast(entry);
            bytes += entry.bytes();
            while (bytes > MOST_BYTES) {
                bytes -= entries.removeFirst().bytes();
            }
        }

        synchronized List<Entry> removeLost(Broker broker) {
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
        latest.computeIfAbsent(stored.broker(), broker -> new Latest())
                .add(new Entry(reference, positions, stored.position(), bytes));
    }

    @Override
    public void onLoss(Broker broker) {
        Latest known = latest.get(broker);
        if (known != null) {
            known.removeLost(broker).forEach(entry -> restore(broker, entry, false, 1));
        }
    }

    private void restore(Broker broker, Entry lost, boolean mayBeStored, int attempt) {
        long generation = broker.logGeneration();
        Reference reference = withoutLostMessages(broker, lost);
        if (reference.queues().isEmpty()) {
            return;
        }
        Outgoing outgoing = senders.outgoing(
                reference,
                broker,
                mayBeStored,
                () -> broker.logGeneration() == generation && !broker.mayHaveOtherLog());
        CompletionStage<Outgoing.Stored> sent = Stages.start(() -> senders.submit(reference, outgoing), Runnable::run);
        sent.whenComplete((stored, fault) -> {
            if (fault == null) {
                LOG.info("broker={} reference={} was lost, and is stored again", broker, reference.id());
                add(reference, lost.positions(), stored, lost.bytes());
                List<QueueName> queues =
                        reference.queues().keySet().stream().map(QueueName::new).toList();
                senders.announce(queues, broker, ArrivalListener.UNKNOWN, null);
            } else if (attempt < MAX_ATTEMPTS) {
                boolean mayBeStoredNow = outgoing.mayBeStored() || outgoing.isUnanswered();
                senders.context()
                        .scheduler()
                        .after(PAUSE_MILLIS, () -> restore(broker, lost, mayBeStoredNow, attempt + 1));
            } else {
                givenUp.increment();
                LOG.error("broker={} reference={} is lost: {}", broker, reference.id(), fault.toString());
            }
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
