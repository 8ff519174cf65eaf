// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.Map;
import java.util.TreeMap;

/** The offsets of the latest messages that this gateway has stored in one consume queue. Guarded by this. */
public final class OwnOffsets {

    private static final int MOST_RUNS = 64;

    /** From the first offset of each run of consecutive messages to the one behind its last. */
    private final TreeMap<Long, Long> runs = new TreeMap<>();

    private long generation;
    private long latestPosition;
    private long latestNanos;
    private long previousNanos;

    /**
     * Consecutive messages of this gateway.
     *
     * @param isLast false if a later message of this gateway lies behind a gap
     * @param latestNanos when a send to the queue was last answered; {@code previousNanos} is the time before that
     */
    public record Run(long first, long end, boolean isLast, long latestNanos, long previousNanos) {
        static final Run NONE = new Run(0, 0, false, 0, 0);
    }

    /** @param position of one of the messages in the commit log */
    public synchronized void stored(long first, int count, long position, long logGeneration, long nowNanos) {
        boolean startsAgain = !runs.isEmpty()
                && position > latestPosition
                && first < runs.lastEntry().getValue();
        if (logGeneration != generation || startsAgain) { // the broker lost messages, or the topic was created again
            runs.clear();
            generation = logGeneration;
            latestPosition = position;
        }
        latestPosition = Math.max(latestPosition, position);
        previousNanos = latestNanos;
        latestNanos = nowNanos;
        long end = first + count;
        Map.Entry<Long, Long> before = runs.floorEntry(first);
        Long after = runs.remove(end); // answers can change their order
        runs.put(before != null && before.getValue() == first ? before.getKey() : first, after == null ? end : after);
        if (runs.size() > MOST_RUNS) {
            runs.pollFirstEntry();
        }
    }

    public synchronized void clear() {
        runs.clear();
    }

    /** The run that has the message before an offset. */
    public synchronized Run runBefore(long offset, long logGeneration) {
        Map.Entry<Long, Long> run = logGeneration == generation ? runs.lowerEntry(offset) : null;
        return run == null || run.getValue() < offset
                ? Run.NONE
                : new Run(
                        run.getKey(), run.getValue(), run.getKey().equals(runs.lastKey()), latestNanos, previousNanos);
    }
}
