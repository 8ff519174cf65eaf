// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/**
 * The batches of messages that were handled last. Their copies for light queues come later in the commit log, or are at
 * another broker, so a failover or a loss of power can lose a copy and keep its message. Thread-safe.
 */
final class RecentBatches {

    /** At this limit, batches that follow each other closely are joined, and otherwise the oldest is forgotten. */
    private static final int MAX_BATCHES = 240;

    private static final long BATCH_NANOS = 250_000_000;

    private final Deque<Batch> batches = new ArrayDeque<>(1);

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Batch(long[] offsets, long beganNanos, Map<Broker, Long> marks) {
        boolean has(BiPredicate<Broker, Long> test) {
            for (Map.Entry<Broker, Long> mark : marks.entrySet()) {
                if (test.test(mark.getKey(), mark.getValue())) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Messages from these queue offsets on were handled. Their copies are before the marks. */
    synchronized void add(long[] offsets, Map<Broker, Long> marks, long nowNanos) {
        if (batches.size() < MAX_BATCHES) {
            batches.add(new Batch(offsets, nowNanos, marks));
        } else if (batches.getLast().has(RecentBatches::isLost)
                || batches.getFirst().has(RecentBatches::isLost)) {
            return; // the reader goes back before this batch
        } else if (nowNanos - batches.getLast().beganNanos() < BATCH_NANOS) {
            Batch last = batches.removeLast();
            batches.add(new Batch(last.offsets(), last.beganNanos(), marks));
        } else {
            batches.removeFirst();
            batches.add(new Batch(offsets, nowNanos, marks));
        }
    }

    /** The messages from these queue offsets on are read again. */
    synchronized void forgetFrom(long[] offsets) {
        batches.removeIf(batch -> IntStream.range(0, offsets.length).allMatch(i -> batch.offsets()[i] >= offsets[i]));
    }

    /** Where a queue must be read again because copies may be lost; {@link Long#MAX_VALUE} if none are. */
    long firstWithLostCopy(int queue) {
        return first(queue, RecentBatches::isLost);
    }

    /**
     * The first message with a copy that one failure can still lose. The stored checkpoint stays before it: if this gateway
     * ended with the master, the next reader would not know that it must go back. See
     * {@code RecentBatchesTest#aCopyIsUnsafeUntilItsBrokerShowsThatItIsSafe}.
     */
    long firstWithUnsafeCopy(int queue) {
        return first(queue, (broker, mark) -> broker.mayLoseBefore(mark) || isLost(broker, mark));
    }

    /**
     * A mark is the end of the log, so the last copy lies before it. If the log was cut exactly at the mark, no copy is
     * lost. See {@code RecentBatchesTest#aLogThatIsCutAtTheMarkOfABatchKeepsItsCopies}.
     */
    private static boolean isLost(Broker broker, long mark) {
        return broker.isOfEarlierGeneration(mark) && broker.isOfEarlierGeneration(mark - 1);
    }

    private synchronized long first(int queue, BiPredicate<Broker, Long> test) {
        return batches.stream()
                .filter(batch -> batch.has(test))
                .mapToLong(batch -> batch.offsets()[queue])
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
