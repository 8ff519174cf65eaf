// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * The batches of messages that were handled last. Their copies for light queues come later in the commit log,
 * so a broker can lose a copy and keep its message. Owned by a {@link MergingReader}.
 */
final class RecentBatches {

    /** At this limit, batches that follow each other closely are joined, and otherwise the oldest is forgotten. */
    private static final int MAX_BATCHES = 240;

    private static final long BATCH_NANOS = 250_000_000;

    private final Deque<Batch> batches = new ArrayDeque<>(1);

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Batch(long[] offsets, long beganNanos, long copiesBefore) {}

    /** Messages from these queue offsets on were handled. Their copies at the same broker are before the mark. */
    void add(long[] offsets, long mark, long nowNanos) {
        if (batches.size() < MAX_BATCHES) {
            batches.add(new Batch(offsets, nowNanos, mark));
        } else if (nowNanos - batches.getLast().beganNanos() < BATCH_NANOS) {
            Batch last = batches.removeLast();
            batches.add(new Batch(last.offsets(), last.beganNanos(), mark));
        } else {
            batches.removeFirst();
            batches.add(new Batch(offsets, nowNanos, mark));
        }
    }

    /** The messages from these queue offsets on are read again. */
    void forgetFrom(long[] offsets) {
        batches.removeIf(batch -> IntStream.range(0, offsets.length).allMatch(i -> batch.offsets()[i] >= offsets[i]));
    }

    /** Where a queue must be read again because copies may be lost; {@link Long#MAX_VALUE} if none are. */
    long firstWithLostCopy(int queue, LongPredicate isLost) {
        return batches.stream()
                .filter(batch -> isLost.test(batch.copiesBefore() - 1))
                .mapToLong(batch -> batch.offsets()[queue])
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
