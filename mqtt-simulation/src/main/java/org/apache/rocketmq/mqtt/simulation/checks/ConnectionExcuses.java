// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LINK_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.STEPPED_BACK;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** When a client may lack answers, lose its connection, or have two. */
record ConnectionExcuses(History history, Limits limits, Disturbances faults, Causes causes) {
    /** Half of {@code maxUnansweredPublishes}: below it, a gateway reads its client again. */
    private static final int FEW_REQUESTS = 32;

    /** For a request that was refused or answered late. It waits behind earlier ones, unless it is a PINGREQ. */
    Optional<Excuse> noAnswer(Request request, long to) {
        Connection connection = request.connection;
        return request.isPing()
                ? causes.unreachable(connection, request.sent, to).or(() -> notRead(connection, request.sent, to))
                : heldBack(connection, request.sent, to);
    }

    /** A gateway that cannot finish packets reads their clients more slowly (docs/reference/limits.md). */
    Optional<Excuse> notRead(Connection connection, long sent, long to) {
        if (connection.requests.stream()
                        .filter(each -> each.sent < sent && each.answered > sent)
                        .count()
                >= FEW_REQUESTS) {
            return Excuse.TOO_MANY_REQUESTS.when(heldBack(connection, sent, to).isPresent());
        }
        boolean publishes = history.messages.stream()
                .filter(message -> message.origin == Message.Origin.CLIENT)
                .flatMap(message -> message.attempts.stream())
                .anyMatch(attempt -> attempt.connection() == connection && attempt.at() < sent);
        return Excuse.PUBLISHER_SLOWED.when(publishes
                && to - sent <= connection.client.keepAliveSeconds() * SECOND / 2
                && causes.brokerAway(connection.gateway, sent, to).isPresent());
    }

    private Optional<Excuse> heldBack(Connection connection, long sent, long to) {
        List<Request> withMetadata = connection.requests.stream()
                .filter(each -> each.needsMetadata && each.sent <= sent && each.answered > sent)
                .toList();
        boolean needsCluster =
                sent < connection.accepted || withMetadata.stream().anyMatch(each -> !each.packet.startsWith("PUB"));
        return causes.noService(connection, needsCluster, sent, to)
                .or(() ->
                        Excuse.NO_METADATA.when(!withMetadata.isEmpty() && faults.hit(connection, sent, to, META_CUT)))
                .or(() -> causes.boundaryUnknown(sent, to))
                .or(() -> causes.lacksBoundary(connection, sent, to))
                .or(() -> earlierAttemptOpen(connection, sent, to))
                .or(() -> newGroupWaits(connection, sent, to))
                .or(() -> withMetadata.stream().anyMatch(each -> each.packet.matches("(queue|exchange)\\..*"))
                        ? holderWaits(connection, sent, to)
                        : Optional.empty());
    }

    /** The holder of an AMQP queue answers its requests (ADR 030), and asks RocketMQ for counts and start points. */
    private Optional<Excuse> holderWaits(Connection connection, long sent, long to) {
        if (!history.parcels.isEmpty()) { // a removal waits for the messages of all gateways, and other changes for it
            return causes.brokerAway(ANY, sent, to);
        }
        return Objects.requireNonNull(connection.session).subscriptions.stream()
                .flatMap(each -> history.holdersOf(each.filter.split("/", 3)[1], sent, to).stream())
                .flatMap(holder -> causes.brokerAway(holder, sent, to).stream())
                .findFirst();
    }

    /** The gateway of another member may read a group (ADR 018), and it asks RocketMQ where a new one starts. */
    private Optional<Excuse> newGroupWaits(Connection connection, long sent, long to) {
        List<Subscription> shared = history.sessions.stream()
                .flatMap(session -> session.subscriptions.stream())
                .filter(each -> each.type == Subscription.Type.SHARED && each.requested <= to)
                .toList();
        return shared.stream()
                .filter(own -> own.connection == connection && own.requested <= sent)
                .filter(own -> shared.stream().noneMatch(any -> any.filter.equals(own.filter) && any.granted < sent))
                .flatMap(own -> shared.stream().filter(member -> member.filter.equals(own.filter)))
                .flatMap(member -> causes.brokerAway(member.connection.gateway, sent, to).stream())
                .findFirst();
    }

    /** A repeated message of QoS 2 waits for the broker that may have it from another gateway, and later packets with it. */
    private Optional<Excuse> earlierAttemptOpen(Connection connection, long sent, long to) {
        return Excuse.QOS2_WAITS.when(history.messages.stream()
                .filter(message -> message.qos == 2
                        && message.isDirect()
                        && message.acknowledged > sent
                        && message.attempts.stream()
                                .anyMatch(each -> each.connection() == connection && each.at() <= sent))
                .flatMap(message -> message.attempts.stream())
                .filter(earlier -> earlier.at() < sent)
                .anyMatch(earlier -> causes.brokerAway(earlier.connection().gateway, sent, to)
                        .isPresent()));
    }

    /** For a connection that the server refused, closed or left without answers. */
    Optional<Excuse> lostConnection(Connection connection) {
        long from = connection.heard;
        long to = connection.ended;
        if (connection.accepted == NEVER) {
            return causes.noService(connection, true, from, to);
        }
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, from, to))
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(connection, from, to, GATEWAY_STOPPED)
                        && (connection.gateway != ANY || cannotMove(from, to))))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(from, to)))
                .or(() -> Excuse.LEASE_LOST.when(causes.hasLostLease(connection, from, to)))
                .or(() -> Excuse.ISOLATED.when(reachesNothing(connection, to)))
                .or(() -> openRequest(connection, to));
    }

    /** Such a gateway closes its clients also if the metadata has no majority to end its lease. */
    private boolean reachesNothing(Connection connection, long to) {
        return LongStream.of(to - causes.lease(), to)
                .allMatch(at -> faults.hit(connection, at, at, META_CUT)
                        && faults.hit(connection, at, at, Disturbance.Kind.BROKER_FAILED)
                        && causes.mayBeIsolated(connection.gateway, at, at));
    }

    /** A packet that cannot be finished closes its connection in the end. The will and a DISCONNECT wait behind it. */
    Optional<Excuse> openRequest(Connection connection, long to) {
        return connection.requests.stream()
                .filter(request -> request.answered == NEVER && !request.isPing())
                .flatMap(request -> noAnswer(request, to).stream())
                .findFirst();
    }

    /** Whether only a step back explains the end of a connection. */
    boolean isSentAway(Connection connection) {
        long from = connection.heard;
        long to = connection.ended;
        return faults.hit(connection, to, to, STEPPED_BACK)
                && !faults.hitPath(connection, from, to)
                && connection.reads(from, to)
                && !causes.hasLostLease(connection, from, to)
                && (connection.isToldOfStop || openRequest(connection, to).isEmpty())
                && lateConnect(connection).isEmpty();
    }

    /** An operator's drain can come at any time, and a new process does not know when clients have moved. */
    Optional<Excuse> restarted(int gateway, long from, long to) {
        return Excuse.PLANNED_STOP.when(faults.during(gateway, from, to, GATEWAY_CRASHED, GATEWAY_STOPPED)
                .anyMatch(fault -> fault.kind() != STEPPED_BACK));
    }

    private boolean cannotMove(long from, long to) {
        return faults.hitRocketMq(ANY, from, to) || faults.hitLease(ANY, from, to);
    }

    /** A CONNECT that its client has given up can still arrive, and take the session over. */
    Optional<Excuse> lateConnect(Connection connection) {
        return Excuse.LATE_CONNECT.when(history.connections.stream()
                .anyMatch(earlier -> earlier.client.equals(connection.client)
                        && earlier.opened < connection.opened
                        && earlier.accepted == NEVER
                        && (faults.hitPath(earlier, connection.heard, connection.ended)
                                || faults.hitLease(earlier.gateway, connection.heard, connection.ended))));
    }

    /** For an older connection that answered a packet which was sent after the takeover. */
    Optional<Excuse> secondConnection(Connection older) {
        return Excuse.GATEWAY_SUSPENDED
                .when(faults.hit(older, older.heard, older.heard, GATEWAY_PAUSED))
                .or(() -> Excuse.ISOLATED.when(faults.hit(older, older.heard, older.heard, META_CUT)
                        && causes.mayBeIsolated(older.gateway, older.ended, older.heard)))
                .or(() -> Excuse.PATH_BROKEN.when(
                        older.gateway == ANY && faults.hit(ANY, older.ended, older.heard, GATEWAY_STOPPED, LINK_CUT)));
    }

    /** The cluster may have taken the connection for broken before its client ended it, or without the last packets. */
    Optional<Excuse> endUnseen(Connection connection) {
        long to = connection.ended + SECOND;
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, connection.heard, to))
                .or(() -> Excuse.NO_METADATA.when(faults.hit(connection, connection.heard, to, META_CUT)))
                .or(() -> Excuse.PLANNED_STOP.when(connection.end != Connection.End.DISCONNECTED
                        && !(connection.isToldOfStop && !limits.drainWillDelay().isZero())
                        && faults.hit(connection, connection.heard, to, GATEWAY_STOPPED)))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(connection.heard, to)))
                .or(() -> mayBeGivenUp(connection) ? notRead(connection, connection.ended, to) : Optional.empty());
    }

    /** A takeover reads a slowed client up to its DISCONNECT. A packet that fails closes the connection without that. */
    private boolean mayBeGivenUp(Connection connection) {
        long takenOver = connection.next == null ? history.now() : Math.min(connection.next.accepted, history.now());
        return connection.requests.stream()
                .anyMatch(request -> request.answered == NEVER && request.sent + Checks.PROMPT < takenOver);
    }
}
