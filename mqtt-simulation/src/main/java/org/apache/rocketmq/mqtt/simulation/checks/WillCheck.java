// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.rules.WillRules.End;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** A will is published in time if its connection ends without DISCONNECT [MQTT-3.1.2-8], and otherwise never. */
record WillCheck(History history, Excuses excuses, Verdict verdict) {
    /** The manual's second until wills begin, and the time to store one. */
    private static final long MARGIN = SECOND * 3 / 2;

    void run() {
        history.leaseEnds.forEach(this::checkLease);
        for (Connection connection : history.connections) {
            if (connection.will != null && connection.accepted != NEVER) {
                check(connection, connection.will);
            }
        }
    }

    /** A gateway can crash just after a renewal. The other half of the manual's second is for assigning its wills. */
    private void checkLease(LeaseEnd lease) {
        verdict.check(
                "lease-late",
                lease.ended() < lease.renewed() + excuses.causes().lease() + SECOND / 2,
                () -> excuses.wills().lateLease(lease),
                () -> "The lease of " + lease.node() + " was renewed at " + Times.text(lease.renewed())
                        + ", and ended at " + Times.text(lease.ended()));
    }

    private void check(Connection connection, Message will) {
        long stored = will.firstStored();
        Supplier<String> published = () -> "The " + will + " was published at " + Times.text(stored) + "; " + connection
                + (connection.end == null
                        ? " is alive"
                        : " ended (" + connection.end + ") at " + Times.text(connection.ended));
        End end = connection.end == null
                ? End.NONE
                : End.of(true, connection.end == Connection.End.DISCONNECTED, !connection.mayBeOvertaken());
        if (end == End.NONE) {
            verdict.await("false-will", stored == NEVER, Optional::empty, published);
        } else if (end.forbidsWill()) {
            verdict.check(
                    "false-will", stored == NEVER, () -> excuses.connections().endUnseen(connection), published);
        }
        if (end != End.DIED) {
            return;
        }
        if (isOutdated(connection, will)) {
            verdict.check("will-replaces-newer", stored == NEVER, published);
            return;
        }
        long delay = Math.min(connection.client.willDelaySeconds(), connection.client.sessionSeconds()) * SECOND;
        long ended = connection.end == Connection.End.CLOSED
                ? connection.ended
                : Math.min(connection.heard, connection.ended);
        // The end of the session ends the delay [MQTT5-3.1.2-8].
        long earliest = Math.min(ended + delay, cleanStart(connection)) - SECOND / 2;
        long returned = returned(connection);
        boolean isSessionEnded =
                connection.next != null && connection.next.cleanStart && connection.next.accepted != NEVER;
        Supplier<Optional<Excuse>> early = () -> excuses.connections()
                .endUnseen(connection)
                .or(() -> delay > 0 ? excuses.causes().clocks(connection.heard, stored) : Optional.empty());
        verdict.check("will-early", stored > earliest, early, published);
        long noticed = noticed(connection, returned);
        long due = Math.min(noticed + delay, isSessionEnded ? Math.max(noticed, returned) : NEVER) + MARGIN;
        if (mayBeDrained(connection, due)) {
            long held = excuses.limits().drainWillDelay().toNanos();
            verdict.await(
                    "will-missing",
                    stored != NEVER || returned < due + held,
                    () -> excuses.wills().lateWill(connection, due + held),
                    published);
            if (connection.isToldOfStop && returned < ended + held) {
                verdict.check("false-will", stored == NEVER, early, published);
            }
        } else if (delay > 0 && returned < earliest) {
            verdict.check(
                    "false-will", stored == NEVER, early, () -> published.get() + ", and was back within the delay");
        } else if (delay == 0 || isSessionEnded || connection.next == null || connection.next.opened > due) {
            // A delayed will that a fault holds up is cancelled when its client returns.
            verdict.await(
                    "will-missing",
                    stored != NEVER,
                    () -> (delay == 0 || isSessionEnded) && !excuses.causes().mayBeReplaced(will)
                            ? Optional.empty()
                            : excuses.wills().lateWill(connection, due),
                    published);
            if (stored != NEVER) {
                verdict.check(
                        "will-late",
                        stored <= due,
                        () -> excuses.wills()
                                .lateWill(connection, due)
                                .flatMap(reason -> excuses.forWait(due - delay, stored - delay, List.of())
                                        .wills()
                                        .willStillHeld(connection, stored))
                                .or(() -> excuses.wills().behindNotices(connection, due, stored))
                                .or(() -> excuses.wills().behindTakeover(connection, due, stored))
                                .or(() -> excuses.wills().behindOtherWriter(connection, will, due)),
                        () -> published.get() + ", so it was due at " + Times.text(due));
            }
        }
    }
    /** Whether another writer has retained a message while the will waited for a drain, or for the lease of a dead gateway. */
    private boolean isOutdated(Connection connection, Message will) {
        long held = connection.isToldOfStop
                ? excuses.limits().drainWillDelay().toNanos()
                : excuses.causes().lease() / 2;
        long from = connection.isToldOfStop
                ? connection.ended
                : excuses.causes()
                        .crashOf(connection, connection.ended + SECOND)
                        .map(Disturbance::from)
                        .orElse(NEVER);
        return will.retain
                && from != NEVER
                && history.messages.stream()
                        .anyMatch(newer -> newer.retain
                                && newer.topic.equals(will.topic)
                                && !newer.publisher.equals(will.publisher)
                                && newer.sent > from
                                && newer.acknowledged < Math.min(from + held, returned(connection)));
    }

    /** Whether its will may wait for {@code drainWillDelaySeconds}. */
    private boolean mayBeDrained(Connection connection, long until) {
        return !excuses.limits().drainWillDelay().isZero()
                && excuses.causes()
                        .faults()
                        .during(
                                connection,
                                // A drained connection stays open until its requests are answered.
                                mayBeSentAway(connection) ? connection.opened : connection.heard,
                                until,
                                Disturbance.Kind.GATEWAY_STOPPED,
                                Disturbance.Kind.FRONT_FAILED)
                        .anyMatch(stop -> stop.to() >= connection.opened);
    }

    /** A server of MQTT 3.1.1 sends no DISCONNECT, so its client does not learn why the gateway has closed it. */
    private static boolean mayBeSentAway(Connection connection) {
        return connection.isToldOfStop
                || (!connection.client.isMqtt5() && connection.gateway != ANY && connection.end == Connection.End.LOST);
    }

    /** The latest time at which the cluster knows that the connection has ended. */
    private long noticed(Connection connection, long returned) {
        long seen = switch (Objects.requireNonNull(connection.end)) {
            case SILENT ->
                Math.min(returned, Math.max(connection.ended, connection.moved) + Causes.silence(connection));
            case REPLACED -> returned;
            default -> connection.ended;
        };
        return excuses.causes()
                .crashOf(connection, seen + MARGIN)
                .map(crash -> Math.max(
                        connection.gateway == ANY ? seen : 0,
                        crash.from() + excuses.causes().lease()))
                .orElse(seen);
    }

    private static long returned(Connection connection) {
        Connection next = connection.next;
        while (next != null && next.accepted == NEVER) {
            next = next.next;
        }
        return next == null ? NEVER : next.accepted;
    }

    /** When the client asked for a new session, unless it resumed the old one first. */
    private static long cleanStart(Connection connection) {
        Connection next = connection.next;
        while (next != null && next.accepted == NEVER && !next.cleanStart) {
            next = next.next;
        }
        return next != null && next.cleanStart ? next.opened : NEVER;
    }
}
