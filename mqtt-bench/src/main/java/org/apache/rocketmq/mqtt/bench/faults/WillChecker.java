// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.NEVER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.apache.rocketmq.mqtt.common.rules.WillRules.Cause;
import org.apache.rocketmq.mqtt.common.rules.WillRules.End;
import org.jspecify.annotations.Nullable;

/**
 * Decides how often and when wills must arrive, which a {@link DeliveryChecker} and the time of the first arrival then prove.
 * Each attempt to connect has a will of its own. Safe for any thread.
 */
final class WillChecker {
    /** The will of one attempt to connect to a gateway. */
    static final class Will {
        final Stamp stamp;
        final int gateway;
        private End end = End.NONE;
        private long accepted;
        private long ended;

        private Will(Stamp stamp, int gateway) {
            this.stamp = stamp;
            this.gateway = gateway;
        }
    }

    private final DeliveryChecker deliveries;
    private final List<Will> wills = new ArrayList<>();
    private final Map<Stamp, Long> firstArrivals = new HashMap<>();

    WillChecker(DeliveryChecker deliveries) {
        this.deliveries = deliveries;
    }

    /** @param stamp of the will, whose number the {@link DeliveryChecker} has given */
    synchronized Will attempt(Stamp stamp, int gateway) {
        wills.add(new Will(stamp, gateway));
        return wills.get(wills.size() - 1);
    }

    synchronized void ended(Will will, End how, long accepted, long ended) {
        will.end = how;
        will.accepted = accepted;
        will.ended = ended;
        switch (how) {
            case DIED -> deliveries.acknowledged(will.stamp.flow(), will.stamp.sequence());
            case UNKNOWN -> deliveries.withdrawn(will.stamp.flow());
            default -> deliveries.forbidden(will.stamp.flow(), will.stamp.sequence());
        }
    }

    synchronized void arrived(Stamp stamp, long nanos) {
        firstArrivals.putIfAbsent(stamp, nanos);
    }

    /** Wills of clients that have not ended. */
    synchronized long living() {
        return wills.stream().filter(will -> will.end == End.NONE).count();
    }

    /** Checks when wills arrived, and adds how long they took. Only when no more wills are on their way. */
    synchronized void describe(Circumstances circumstances, Report report) {
        int late = 0;
        for (Cause cause : Cause.values()) {
            List<Long> took = new ArrayList<>();
            int excused = 0;
            int postponed = 0;
            for (Will will : wills) {
                Deadline deadline = circumstances.deadline(will.gateway, will.accepted, will.ended);
                if (will.end == End.DIED && deadline.cause == cause && deadline.excused) {
                    excused++;
                } else if (will.end == End.DIED && deadline.cause == cause) {
                    postponed += deadline.due - deadline.from > circumstances.allowed(cause) ? 1 : 0;
                    Long first = firstArrivals.get(will.stamp);
                    if (first != null && first - deadline.due > 0) {
                        late++;
                        long millis = TimeUnit.NANOSECONDS.toMillis(deadline.from - circumstances.times.warm);
                        report.note("the connection of a late will ended " + millis
                                + " ms after the warm-up; the will missed its limit by "
                                + TimeUnit.NANOSECONDS.toMillis(first - deadline.due) + " ms");
                    }
                    took.add(first == null ? NEVER : TimeUnit.NANOSECONDS.toMillis(first - deadline.from));
                }
            }
            RecoveryTimes.Spread spread = RecoveryTimes.Spread.of(took);
            Map<String, Object> row = Report.map("wills", cause.text, "judged_for_time", spread.count());
            row.put("postponed", postponed);
            row.put("excused", excused);
            row.put("median_ms", spread.median());
            row.put("worst_ms", spread.worst());
            row.put("allowed_ms", TimeUnit.NANOSECONDS.toMillis(circumstances.allowed(cause)));
            report.row("wills_in_time", row);
        }
        report.faultIf(late, "wills late");
        for (End end : End.values()) {
            report.put(
                    "wills",
                    end.name(),
                    wills.stream().filter(will -> will.end == end).count());
        }
        wills.stream().filter(will -> will.end == End.NONE).forEach(will -> ended(will, End.NONE, 0, 0));
    }

    /**
     * When a will is due, by {@link System#nanoTime()}.
     *
     * @param from what lateness counts from
     * @param excused no watcher could see it before the end of the run; it must still be published once
     */
    record Deadline(Cause cause, long from, long due, boolean excused) {}

    /** A connection of a watcher to a gateway. */
    record Stay(int gateway, long from, long to) {
        private boolean covers(long begin, long end) {
            return from - begin <= 0 && to - end >= 0;
        }
    }

    /**
     * What deadlines depend on.
     *
     * @param lease of a gateway
     * @param silence after which a gateway ends a connection: one and a half times the keep-alive
     * @param margin for publishing and delivering
     * @param warm the time of a will begins then at the earliest, since every process has just started
     */
    record Times(Duration lease, Duration silence, Duration margin, long warm) {}

    /**
     * What happened in the run.
     *
     * @param stays of the watchers
     * @param gateways the others publish the wills of a killed one
     */
    record Circumstances(List<InjectedFault> faults, List<Stay> stays, int gateways, Times times) {
        /** Consequences of a fault last a little longer than the fault. */
        private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(5);

        /** How late a client may notice that its gateway was killed. */
        private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(1);

        private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

        /** Of a will whose connection was accepted and ended then. */
        Deadline deadline(int gateway, long accepted, long from) {
            for (InjectedFault fault : faults) {
                long noticed = from - fault.begun;
                if (fault.killed(gateway) && fault.begun - accepted > 0 && noticed > 0 && noticed < NOTICE_NANOS) {
                    return firstChance(Cause.GATEWAY_KILLED, gateway, gateways == 1 ? null : fault, fault.begun);
                }
            }
            InjectedFault own = faults.stream()
                    .filter(fault -> fault.hitClientsOf(gateway) && fault.touches(from, from))
                    .findFirst()
                    .orElse(null);
            boolean isSeen = own == null || own.fault.kind() == Fault.Kind.CUT;
            return firstChance(isSeen ? Cause.SEEN : Cause.UNSEEN, gateway, null, from);
        }

        /** The will is due when its allowed time has passed once without a fault that prevents it. */
        private Deadline firstChance(Cause cause, int gateway, @Nullable InjectedFault kill, long from) {
            List<InjectedFault> others =
                    faults.stream().filter(fault -> !fault.equals(kill)).toList();
            int[] publishers = kill == null
                    ? new int[] {gateway}
                    : IntStream.rangeClosed(1, gateways).toArray();
            long last = stays.stream().mapToLong(stay -> stay.to - from).max().orElse(0);
            for (long wait = Math.max(0, times.warm - from); wait < last; wait += STEP_NANOS) {
                long begin = from + wait;
                long due = begin + allowed(cause);
                boolean isPrevented = others.stream()
                        .filter(fault -> IntStream.of(publishers).noneMatch(fault::hitClientsOf))
                        .anyMatch(fault -> IntStream.of(publishers).anyMatch(at -> prevents(fault, at, begin, due)));
                if (!isPrevented && isWatched(others, due - times.margin.toNanos(), due)) {
                    return new Deadline(cause, from, due, false);
                }
            }
            return new Deadline(cause, from, from + allowed(cause), true);
        }

        private boolean isWatched(List<InjectedFault> others, long begin, long end) {
            return stays.stream()
                    .anyMatch(stay -> stay.covers(begin, end)
                            && others.stream().noneMatch(fault -> prevents(fault, stay.gateway, begin, end)));
        }

        /** Whether a fault keeps a gateway from publishing or delivering a will at some time from one moment to the other. */
        private boolean prevents(InjectedFault fault, int gateway, long begin, long end) {
            String family = fault.fault.family();
            if (family.equals("names")) { // only the return of a broker needs the name server
                return fault.touches(begin - Scene.REGISTRATION_NANOS, end)
                        && faults.stream()
                                .anyMatch(other -> other.fault.failsBroker() && other.touches(fault.begun, end));
            }
            if (fault.target.contains("gateway")) {
                long calm = fault.killed(gateway) ? times.lease.toNanos() : CALM_NANOS;
                return fault.involves(gateway) && fault.touches(begin - calm, end);
            }
            if (fault.lostLeader()) { // until the next is elected
                return fault.begun - end <= 0 && fault.begun + CALM_NANOS - begin >= 0;
            }
            boolean isSpare = family.equals("slave") || fault.fault.target().startsWith(Targets.FOLLOWER);
            return !isSpare && fault.touches(begin - CALM_NANOS, end);
        }

        private long allowed(Cause cause) {
            return cause.noticedAfter(times.lease, times.silence)
                    .plus(times.margin)
                    .toNanos();
        }
    }
}
