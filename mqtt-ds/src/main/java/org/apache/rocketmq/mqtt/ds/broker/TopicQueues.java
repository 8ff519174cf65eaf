// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The consume queues of a topic on all brokers, ordered by broker name and queue id.
 *
 * @param drained the brokers that are read-only as a whole. They still store what they get
 */
public record TopicQueues(List<QueueAddress> readable, List<QueueAddress> writable, List<Broker> drained) {

    public TopicQueues(List<QueueAddress> readable, List<QueueAddress> writable) {
        this(readable, writable, List.of());
    }

    public TopicQueues {
        readable = List.copyOf(readable);
        writable = List.copyOf(writable);
        drained = List.copyOf(drained);
    }

    /**
     * The queue for the messages of an MQTT topic; null if none is writable. Selects the broker by rendezvous hashing,
     * so a broker that joins or leaves only moves its own share of the topics. Prefers brokers that take messages,
     * deliver them, have room for light queues, and reported the end of their commit log.
     */
    public @Nullable QueueAddress home(int hash) {
        return home(hash, hash, Set.of());
    }

    /**
     * The same with one hash that selects the broker, and another that selects its queue.
     *
     * @param agreed names of brokers. They keep their topics while they are drained, and others get only those of one that
     *     has failed. Empty: all that are writable
     */
    public @Nullable QueueAddress home(int brokerHash, int queueHash, Set<String> agreed) {
        Broker best = null;
        for (QueueAddress queue : writable) {
            Broker each = queue.broker();
            if (each != best && !each.isRemoved() && (best == null || isBetter(each, best, brokerHash, agreed))) {
                best = each;
            }
        }
        for (int i = 0; best != null && i < drained.size(); i++) {
            Broker each = drained.get(i);
            if (agreed.contains(each.name()) && !each.isRemoved() && isBetter(each, best, brokerHash, agreed)) {
                best = each;
            }
        }
        return best == null ? null : usedAt(best, queueHash);
    }

    private static boolean isBetter(Broker broker, Broker than, int hash, Set<String> agreed) {
        int rank = 2 * rank(broker) + (agreed.contains(broker.name()) ? 1 : 0);
        int other = 2 * rank(than) + (agreed.contains(than.name()) ? 1 : 0);
        return rank == other ? affinity(hash, broker) > affinity(hash, than) : rank > other;
    }

    private static int rank(Broker broker) {
        if (!broker.takesMessages()) {
            return 0;
        }
        int delivery = !broker.delivers() ? 1 : broker.lightQueues.refusesNewQueues() ? 3 : 5;
        return delivery + (broker.hasFirstMark() ? 1 : 0);
    }

    /** The rank of a broker for a hash; the same on every node. */
    public static long affinity(int hash, Broker broker) {
        long mixed = (((long) hash << 32) ^ (broker.name().hashCode() & 0xffff_ffffL)) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /** The queue for a hash on a given broker; null if the topic has no writable queue there. */
    public @Nullable QueueAddress queueAt(Broker broker, int hash) {
        int first = -1;
        int count = 0;
        for (int i = 0; i < writable.size(); i++) {
            if (writable.get(i).broker() == broker) {
                first = first < 0 ? i : first;
                count++;
            }
        }
        return count == 0 ? null : writable.get(first + Math.floorMod(spread(hash), count));
    }

    /** Like {@link #queueAt}, but also finds the queue on a broker that has become read-only. */
    public @Nullable QueueAddress usedAt(Broker broker, int hash) {
        QueueAddress written = queueAt(broker, hash);
        return written == null ? new TopicQueues(readable, readable).queueAt(broker, hash) : written;
    }

    /** Mixes the high bits in: the string hashes of similar topics differ only in the low bits. */
    private static int spread(int hash) {
        int h = hash * 0x9E3779B9;
        return h ^ (h >>> 16);
    }

    public Map<Broker, Integer> counts() {
        Map<Broker, Integer> counts = new HashMap<>();
        writable.forEach(queue -> counts.merge(queue.broker(), 1, Integer::sum));
        return counts;
    }

    /** The queues of a topic with the same number of readable and writable queues on each broker. */
    public static TopicQueues of(String topic, Collection<Broker> brokers, int queuesEach) {
        List<QueueAddress> queues = brokers.stream()
                .sorted(Comparator.comparing(Broker::name))
                .flatMap(broker -> IntStream.range(0, queuesEach).mapToObj(id -> new QueueAddress(broker, topic, id)))
                .toList();
        return new TopicQueues(queues, queues);
    }
}
