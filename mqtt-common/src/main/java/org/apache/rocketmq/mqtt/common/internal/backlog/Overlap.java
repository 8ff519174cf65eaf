// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.internal.queue.MessageRun;

/**
 * The log positions of the messages in the overlapping light queues of a session at one broker, so that each counts once.
 * One thread at a time; ends with its {@link BacklogTally}.
 */
final class Overlap {

    private static final int MOST_POSITIONS = 1 << 18;

    private final LongStream.Builder certain = LongStream.builder();
    private final LongStream.Builder doubtful = LongStream.builder();
    private int queuesWithEntries;
    private int size;
    private boolean lacksPositions;

    void expectQueue() {
        queuesWithEntries++;
    }

    boolean needsPositions() {
        return queuesWithEntries > 1 && !lacksPositions;
    }

    void add(MessageRun run, boolean isCertain) {
        if (run.messages() == 1 && size < MOST_POSITIONS) {
            (isCertain ? certain : doubtful).add(run.firstPosition());
            size++;
        } else {
            lacksPositions = true;
        }
    }

    /** To be called once, with the tallies that have added the positions. */
    Count count(List<QueueTally> parts) {
        List<Count> counts = parts.stream()
                .map(part -> part.result().messages())
                .filter(count -> !count.equals(Count.ZERO))
                .toList();
        if (counts.size() <= 1) {
            return counts.stream().reduce(Count.ZERO, Count::plus);
        }
        long largest = counts.stream().mapToLong(Count::atLeast).max().orElseThrow();
        if (lacksPositions || !parts.stream().allMatch(QueueTally::keepsAll)) {
            return new Count(largest, Count.OPEN);
        }
        long[] taken = certain.build().toArray();
        return new Count(
                distinct(Arrays.stream(taken)), distinct(LongStream.concat(Arrays.stream(taken), doubtful.build())));
    }

    private static long distinct(LongStream positions) {
        long[] sorted = positions.sorted().toArray();
        return IntStream.range(0, sorted.length)
                .filter(i -> i == 0 || sorted[i] != sorted[i - 1])
                .count();
    }
}
