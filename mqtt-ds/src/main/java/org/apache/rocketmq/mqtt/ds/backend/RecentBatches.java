// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;

/**
 * The messages of a consume queue that were handled last. Their copies for light queues come later in the commit log,
 * so a broker can lose a copy and keep its message. Owned by a {@link ConsumeQueueReader}.
 */
final class RecentBatches {

    /** At this limit, batches that follow each other closely are joined, and otherwise the oldest is forgotten. */
    private static final int MAX_BATCHES = 240;

    private static final long BATCH_NANOS = 250_000_000;

    private final Deque<Batch> batches = new ArrayDeque<>(1);

    private record Batch(long offset, long beganNanos, long copiesBefore) {}

    /** Messages from a queue offset on were handled. Their copies at the same broker are before the mark. */
    void add(long offset, long mark, long nowNanos) {
        if (batches.size() < MAX_BATCHES) {
            batches.add(new Batch(offset, nowNanos, mark));
        } else if (nowNanos - batches.getLast().beganNanos() < BATCH_NANOS) {
            Batch last = batches.removeLast();
            batches.add(new Batch(last.offset(), last.beganNanos(), mark));
        } else {
            batches.removeFirst();
            batches.add(new Batch(offset, nowNanos, mark));
        }
    }

    /** The messages from a queue offset on are read again. */
    void forgetFrom(long offset) {
        batches.removeIf(batch -> batch.offset() >= offset);
    }

    /** The first queue offset whose copy may be at a lost log position; the highest number if there is none. */
    long firstWithLostCopy(LongPredicate isLost) {
        return batches.stream()
                .filter(batch -> isLost.test(batch.copiesBefore() - 1))
                .mapToLong(Batch::offset)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
