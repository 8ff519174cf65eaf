// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Causes.silence;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLIENTS_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.FRONT_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LINK_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;

/** When a will, or the end of a lease that makes it due, may be late. */
record WillExcuses(Disturbances faults, Causes causes, ConnectionExcuses connections) {

    /** How long a gateway waits for the answer of another. */
    private static final long PEER_SILENCE = SECOND * 3 / 2;

    /** A takeover asks the metadata after a second, and then waits three more for a silent gateway. */
    private static final long TAKEOVER_SILENCE = SECOND * 9 / 2;

    /** The crash of the connection's own gateway is no excuse: the time limit allows for it. */
    Optional<Excuse> lateWill(Connection connection, long due) {
        long from = connection.heard;
        Optional<Disturbance> crash = causes.crashOf(connection, due);
        boolean elsewhere = crash.isPresent()
                || connection.client.willDelaySeconds() > 0
                || (connection.next != null && connection.next.opened < due);
        int gateway = elsewhere ? ANY : connection.gateway;
        return Excuse.NO_METADATA
                .when(faults.hit(gateway, from, due, META_CUT))
                .or(() -> Excuse.BROKER_AWAY.when(faults.hitRocketMq(gateway, from, due)))
                .or(() -> causes.boundaryUnknown(from, due))
                .or(() -> connections.openRequest(connection, due))
                .or(() -> Excuse.GATEWAY_AWAY.when(faults.during(gateway, from, due, GATEWAY_CRASHED, GATEWAY_PAUSED)
                        .anyMatch(fault -> !crash.equals(Optional.of(fault)))))
                .or(() -> Excuse.PLANNED_STOP.when(
                        connection.gateway == ANY && faults.hit(ANY, from, due, GATEWAY_STOPPED)))
                .or(() ->
                        Excuse.PATH_BROKEN.when(faults.hit(connection, from, due, CLIENTS_CUT, FRONT_FAILED, LINK_CUT)))
                .or(() -> connection.client.willDelaySeconds() > 0 ? causes.clocks(from, due) : Optional.empty());
    }

    /** A will follows messages that wait until a gateway knows them, or counts as silent (ADR 022). */
    Optional<Excuse> behindNotices(Connection connection, long due, long stored) {
        return Excuse.PEERS_APART.when(stored <= due + PEER_SILENCE
                && causes.crashOf(connection, due).isEmpty() // then the time limit holds
                && causes.history().messages.stream()
                        .filter(Message::isDirect)
                        .flatMap(message -> message.attempts.stream())
                        .anyMatch(attempt -> attempt.connection() == connection
                                && attempt.at() + PEER_SILENCE + SECOND / 2 > stored
                                && faults.hit(ANY, attempt.at(), stored, GATEWAY_CRASHED, GATEWAY_PAUSED, PEER_CUT)));
    }

    /** A claim that overtakes the end of a connection must ask the old gateway for a DISCONNECT (ADR 014). */
    Optional<Excuse> behindTakeover(Connection connection, long due, long stored) {
        Connection next = connection.next;
        return Excuse.PEERS_APART.when(next != null
                && next.opened < connection.ended + SECOND / 10
                && (connection.gateway == ANY || connection.gateway != next.gateway)
                && stored <= Math.min(next.accepted + SECOND / 10, next.opened + TAKEOVER_SILENCE)
                && causes.crashOf(connection, due).isEmpty() // then the time limit holds
                && faults.hit(connection, next.opened, due, PEER_CUT)
                && faults.hit(next, next.opened, due, PEER_CUT));
    }

    /** A will with RETAIN is a writer of its topic, like the earlier wills of its client. */
    Optional<Excuse> behindOtherWriter(Connection connection, Message will, long due) {
        long stored = will.firstStored();
        return Excuse.AWAITS_OTHER_WRITER.when(will.retain
                && stored < due + 10 * SECOND
                && causes.crashOf(connection, due).isEmpty() // then the time limit holds
                && faults.hit(ANY, due, stored, PEER_CUT)
                && causes.history().messages.stream()
                        .anyMatch(other ->
                                other.retain && other.topic.equals(will.topic) && other.firstStored() < stored));
    }

    /** A fault only postpones the time limit. After it, the cluster must notice the end and wait for the delay. */
    Optional<Excuse> willStillHeld(Connection connection, long stored) {
        long from = stored - connection.client.willDelaySeconds() * SECOND - Checks.PROMPT;
        long silentFrom = from - silence(connection); // the keep-alive does not count while a client is not read
        return Excuse.NO_METADATA
                .when(faults.hit(ANY, from - causes.lease(), stored, META_CUT)) // a new leader extends the leases
                .or(() -> causes.noWorker(from, stored))
                .or(() -> Excuse.PATH_BROKEN.when(faults.hitPath(connection, from - silence(connection), stored)))
                .or(() -> connection.end == Connection.End.SILENT
                        ? connections.notRead(connection, silentFrom, silentFrom)
                        : Optional.empty())
                .or(() -> connection.client.willDelaySeconds() > 0
                        ? causes.clocks(connection.heard, stored)
                        : Optional.empty());
    }

    /**
     * A broker still takes the send of a gateway that has lost its lease.
     */
    Optional<Excuse> afterReturn(Connection earlier, Connection later) {
        return Excuse.LATE_SEND.when(
                faults.during(ANY, earlier.heard, later.accepted, Disturbance.Kind.BROKER_FAILED, GATEWAY_PAUSED)
                        .anyMatch(fault ->
                                fault.gateway() != ANY && faults.hitLease(fault.gateway(), fault.from(), fault.to())));
    }

    /** A new leader starts all leases again. */
    Optional<Excuse> lateLease(LeaseEnd lease) {
        return Excuse.NO_METADATA
                .when(faults.during(ANY, lease.renewed(), lease.ended(), META_CUT)
                        .anyMatch(cut -> cut.gateway() == ANY))
                .or(() -> causes.clocks(lease.renewed(), lease.ended()));
    }
}
