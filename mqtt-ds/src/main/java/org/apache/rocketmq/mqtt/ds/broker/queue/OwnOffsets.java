// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.runtime.AtomicValue;

/** The offsets of the latest messages that this gateway has stored in one consume queue. Thread-safe. */
public final class OwnOffsets {

    private static final int MOST_RUNS = 64;

    private final AtomicValue<Snapshot> latest = new AtomicValue<>(new Snapshot(List.of(), 0, 0, 0, 0));

    private record Range(long first, long end) {}

    /** @param runs of consecutive messages, by offset; the list never changes */
    private record Snapshot(List<Range> runs, long generation, long position, long nanos, long previousNanos) {}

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
    public void stored(long first, int count, long position, long logGeneration, long nowNanos) {
        latest.update(now -> {
            List<Range> runs = now.runs();
            boolean startsAgain = !runs.isEmpty()
                    && position > now.position()
                    && first < runs.get(runs.size() - 1).end();
            // Otherwise the broker lost messages, or the topic was created again.
            boolean continues = logGeneration == now.generation() && !startsAgain;
            return new Snapshot(
                    with(continues ? runs : List.of(), new Range(first, first + count)),
                    logGeneration,
                    continues ? Math.max(now.position(), position) : position,
                    nowNanos,
                    now.nanos());
        });
    }

    /** Answers can change their order, so a range can join an earlier and a later run. */
    private static List<Range> with(List<Range> runs, Range added) {
        List<Range> all = new ArrayList<>(runs.size() + 1);
        all.addAll(runs);
        int at = countBefore(runs, added.first());
        long first = at > 0 && all.get(at - 1).end() == added.first()
                ? all.remove(--at).first()
                : added.first();
        long end = at < all.size() && all.get(at).first() == added.end()
                ? all.remove(at).end()
                : added.end();
        all.add(at, new Range(first, end));
        if (all.size() > MOST_RUNS) {
            all.remove(0);
        }
        return all;
    }

    /** How many runs begin before an offset. */
    private static int countBefore(List<Range> runs, long offset) {
        int count = runs.size();
        while (count > 0 && runs.get(count - 1).first() >= offset) {
            count--;
        }
        return count;
    }

    public void clear() {
        latest.update(
                now -> new Snapshot(List.of(), now.generation(), now.position(), now.nanos(), now.previousNanos()));
    }

    /** The run that has the message before an offset. */
    public Run runBefore(long offset, long logGeneration) {
        Snapshot now = latest.get();
        int count = logGeneration == now.generation() ? countBefore(now.runs(), offset) : 0;
        Range run = count == 0 ? null : now.runs().get(count - 1);
        return run == null || run.end() < offset
                ? Run.NONE
                : new Run(run.first(), run.end(), count == now.runs().size(), now.nanos(), now.previousNanos());
    }
}
