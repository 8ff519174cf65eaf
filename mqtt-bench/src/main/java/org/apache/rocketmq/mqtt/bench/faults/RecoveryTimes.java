// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long after each fault the cluster works again. A path is one topic as one subscriber sees it. It works again
 * when a message arrives that was due after the fault began. Safe for any thread.
 */
final class RecoveryTimes {
    static final long NEVER = -1;

    /** Stands for connecting in the place of a path. */
    private static final String CONNECT = "";

    /** The times after one fault, in milliseconds from its beginning. */
    final class Recovery {
        private final long begun;
        private final Map<String, Long> byPath = new ConcurrentHashMap<>();

        private Recovery(long begun) {
            this.begun = begun;
        }

        /** Until a client was accepted that had sent its CONNECT after the fault began. */
        long connectMillis() {
            return byPath.getOrDefault(CONNECT, NEVER);
        }

        /** Until half of the paths worked again. */
        long halfMillis() {
            return millis((paths.size() - 1) / 2);
        }

        long allMillis() {
            return millis(paths.size() - 1);
        }

        /**
         * The part of {@link #allMillis} without a fault that may hold messages.
         *
         * @param faults in the order of their beginning
         */
        long unexplainedMillis(List<InjectedFault> faults) {
            long end = begun + TimeUnit.MILLISECONDS.toNanos(allMillis());
            long explainedUntil = begun;
            long unexplained = 0;
            for (InjectedFault fault : faults) {
                if (fault.mayHoldMessages() && fault.touches(explainedUntil, end)) {
                    unexplained += Math.max(0, fault.begun - explainedUntil);
                    explainedUntil = fault.healed == 0 ? end : fault.healed;
                }
            }
            return TimeUnit.NANOSECONDS.toMillis(unexplained + Math.max(0, end - explainedUntil));
        }

        private long millis(int rank) {
            return paths.stream()
                    .filter(byPath::containsKey)
                    .map(path -> byPath.getOrDefault(path, NEVER))
                    .sorted()
                    .skip(Math.max(0, rank))
                    .findFirst()
                    .orElse(NEVER);
        }

        /** Paths that did not work again. */
        List<String> missing() {
            return paths.stream().filter(path -> !byPath.containsKey(path)).toList();
        }

        /** The path that came last, or one that never came. */
        String slowest() {
            return paths.stream()
                    .max(Comparator.comparing(path -> byPath.getOrDefault(path, Long.MAX_VALUE)))
                    .orElse("");
        }
    }

    private final List<String> paths;
    private final List<Recovery> recoveries = new CopyOnWriteArrayList<>();

    RecoveryTimes(List<String> paths) {
        this.paths = paths;
    }

    Recovery begin(long nanos) {
        Recovery recovery = new Recovery(nanos);
        recoveries.add(recovery);
        return recovery;
    }

    /** Other paths than those that are measured are ignored. */
    void arrived(String path, long dueNanos, long now) {
        for (Recovery recovery : recoveries) {
            if (dueNanos - recovery.begun >= 0) {
                recovery.byPath.putIfAbsent(path, TimeUnit.NANOSECONDS.toMillis(now - recovery.begun));
            }
        }
    }

    /** @param sent when the CONNECT was sent whose CONNACK has arrived now */
    void accepted(long sent, long now) {
        arrived(CONNECT, sent, now);
    }

    /**
     * The median and the worst of some times; {@value #NEVER} if that one never came, or there are no times.
     *
     * @param median of an even number of times, the later of the middle two
     */
    record Spread(int count, long median, long worst) {
        static Spread of(List<Long> times) {
            List<Long> sorted = times.stream()
                    .map(time -> time == NEVER ? Long.MAX_VALUE : time)
                    .sorted()
                    .toList();
            int count = sorted.size();
            return new Spread(count, at(sorted, count / 2), at(sorted, count - 1));
        }

        private static long at(List<Long> sorted, int index) {
            return sorted.isEmpty() || sorted.get(index) == Long.MAX_VALUE ? NEVER : sorted.get(index);
        }
    }
}
