// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.apache.rocketmq.mqtt.bench.faults.RecoveryTimes.NEVER;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.DeliveryChecker;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.apache.rocketmq.mqtt.bench.mqtt.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * Decides how often and when wills must arrive, which a {@link DeliveryChecker} and the time of the first arrival then prove.
 * Each attempt to connect has a will of its own. Safe for any thread.
 */
final class WillChecker {
    /** How an attempt to connect ended, as far as the client can know. */
    enum End {
        /** The server has read the DISCONNECT: the will must not be published [MQTT-3.1.2-10]. */
        DISCONNECTED,
        /** No DISCONNECT was sent: the will must be published [MQTT-3.1.2-8]. */
        DIED,
        /** A DISCONNECT may have been lost, or the CONNECT was perhaps not read. */
        UNKNOWN,
        /** It has not ended. */
        NONE
    }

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
            for (Will will : wills) {
                Deadline deadline = circumstances.deadline(will.gateway, will.accepted, will.ended);
                if (will.end == End.DIED && deadline.cause == cause && deadline.excused) {
                    excused++;
                } else if (will.end == End.DIED && deadline.cause == cause) {
                    Long first = firstArrivals.get(will.stamp);
                    if (first != null && first - deadline.due > 0) {
                        late++;
                        long millis = TimeUnit.NANOSECONDS.toMillis(deadline.from - circumstances.times.warm);
                        report.note("the connection of a late will ended " + millis + " ms after the warm-up");
                    }
                    took.add(first == null ? NEVER : TimeUnit.NANOSECONDS.toMillis(first - deadline.from));
                }
            }
            RecoveryTimes.Spread spread = RecoveryTimes.Spread.of(took);
            Map<String, Object> row = Report.map("wills", cause.text, "judged_for_time", spread.count());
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

    /** Why a connection ended without DISCONNECT. */
    enum Cause {
        /** The will is due when the lease of the gateway is over. */
        GATEWAY_KILLED("gateway killed"),
        /** The gateway could see the end: the will is due at once. */
        SEEN("connection ended"),
        /** The way to the gateway was silent or slow: the will is due when the keep-alive is over. */
        UNSEEN("connection silent");

        private final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    /**
     * When a will is due, by {@link System#nanoTime()}.
     *
     * @param from what lateness counts from
     * @param excused from being in time, but not from being published once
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
     * @param warm wills from before then are excused, since every process has just started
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

        /** Of a will whose connection was accepted and ended then. */
        Deadline deadline(int gateway, long accepted, long from) {
            for (InjectedFault fault : faults) {
                long noticed = from - fault.begun;
                if (fault.killed(gateway) && fault.begun - accepted > 0 && noticed > 0 && noticed < NOTICE_NANOS) {
                    long due = fault.begun + allowed(Cause.GATEWAY_KILLED);
                    boolean excused = gateways == 1 || othersThan(fault).anyMatch(f -> f.touches(fault.begun, due));
                    return new Deadline(Cause.GATEWAY_KILLED, fault.begun, due, excused);
                }
            }
            InjectedFault own = faults.stream()
                    .filter(fault -> fault.hitClientsOf(gateway) && fault.touches(from, from))
                    .findFirst()
                    .orElse(null);
            Cause cause = own == null || own.fault.kind() == Fault.Kind.CUT ? Cause.SEEN : Cause.UNSEEN;
            long due = from + allowed(cause);
            return new Deadline(cause, from, due, from - times.warm < 0 || isExcused(gateway, own, from, due));
        }

        /** A fault of other gateways excuses only if no watcher was at a gateway without a fault. */
        private boolean isExcused(int gateway, @Nullable InjectedFault own, long from, long due) {
            boolean disturbed = othersThan(own)
                    .filter(fault -> !fault.isOfGateways() || fault.involves(gateway))
                    .anyMatch(fault -> fault.touches(from - calm(fault), due));
            Set<Integer> suffering = new TreeSet<>();
            faults.stream()
                    .filter(fault -> fault.isOfGateways() && fault.touches(from, due))
                    .forEach(fault -> IntStream.rangeClosed(1, gateways)
                            .filter(fault::involves)
                            .forEach(suffering::add));
            return disturbed
                    || stays.stream().noneMatch(stay -> stay.covers(from, due) && !suffering.contains(stay.gateway));
        }

        private static long calm(InjectedFault fault) {
            return fault.fault.family().equals("names") ? Scene.REGISTRATION_NANOS : CALM_NANOS;
        }

        /** Without faults of slaves, which delay nothing. */
        private Stream<InjectedFault> othersThan(@Nullable InjectedFault own) {
            return faults.stream()
                    .filter(fault -> !fault.equals(own) && !fault.fault.family().equals("slave"));
        }

        private long allowed(Cause cause) {
            Duration time = switch (cause) {
                case GATEWAY_KILLED -> times.lease;
                case SEEN -> Duration.ZERO;
                case UNSEEN -> times.silence;
            };
            return time.plus(times.margin).toNanos();
        }
    }
}
