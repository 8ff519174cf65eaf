// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BOUNDARY_CHOSEN;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLOCK_SKEW;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.MISSED_WAKE_UPS;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.NAME_SERVER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.rules.WillRules;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** What the faults may have done to a message or a connection. Excuses of several subjects rest on it. */
record Causes(History history, Limits limits, Disturbances faults) {
    private static final long INDEX_STALL = 4 * SECOND;
    /** The time in which a gateway must store again what a broker has lost. */
    static final long RESTORE_TIME = 30 * SECOND;
    /** After this time, gateways do not wait for a slave that copies nothing. */
    private static final long LONGEST_STANDSTILL = 20 * SECOND;

    private static final Disturbance.Kind[] WILL_OBSTACLES = {
        BROKER_FAILED, NAME_SERVER_FAILED, GATEWAY_CRASHED, GATEWAY_PAUSED, META_CUT
    };

    /** A copy that is stored again after the loss must be delivered. */
    Optional<Excuse> destroyed(Message message) {
        return Excuse.BROKER_LOST_MESSAGE.when(message.destroyed
                && lacksSpare(message, message.lastDestroyed)
                && (message.copies() == 0 || message.stored.size() <= Math.max(1, message.storedUntilLoss)));
    }

    /** Whether no gateway could store a message again that a broker had lost by some time. */
    boolean lacksSpare(Message message, long lost) {
        if (message.origin == Message.Origin.SERVICE || message.qos == 0) {
            return true;
        }
        long stored = Math.min(message.firstStored(), lost);
        // A stop waits until the messages are safe, unless their broker has failed by then.
        boolean hasStoppedEarly = faults.during(ANY, stored, lost + RESTORE_TIME, Disturbance.Kind.GATEWAY_ENDED)
                .filter(stop -> stop.kind() != Disturbance.Kind.STEPPED_BACK)
                .filter(stop -> hitPublisher(message, stop.from(), stop.from(), Disturbance.Kind.GATEWAY_ENDED))
                .anyMatch(stop -> faults.hit(stop.gateway(), stop.from(), stop.to(), BROKER_FAILED));
        return hasStoppedEarly
                || hitPublisher(message, stored, lost + RESTORE_TIME, GATEWAY_CRASHED)
                || hasStoppedFollowing(stored, lost);
    }

    /** A slave was away or stood still when a gateway asked for it, and was promoted before it had caught up. */
    private boolean hasStoppedFollowing(long from, long to) {
        return faults.during(ANY, from, to, BROKER_FAILED)
                .anyMatch(failure -> faults.during(
                                ANY, from, failure.from(), Disturbance.Kind.SLAVE_AWAY, Disturbance.Kind.SLAVE_LAGS)
                        .anyMatch(slave -> failure.from() - slave.from()
                                > (slave.kind() == Disturbance.Kind.SLAVE_LAGS ? LONGEST_STANDSTILL : 0)));
    }

    /** A will with RETAIN is given up, also half stored, if its client has retained another one since (ADR 008). */
    boolean mayBeReplaced(Message will) {
        return will.origin == Message.Origin.WILL
                && will.retain
                && history.messages.stream()
                        .anyMatch(later -> later.number > will.number
                                && later.topic.equals(will.topic)
                                && !later.stored.isEmpty());
    }

    /** For a message that may have come into a light queue after its acknowledgement. */
    Optional<Excuse> addedLater(Message message, Subscription subscription) {
        return Excuse.ROUTE_COPY
                .when(mayLackRoute(message, subscription))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER));
    }

    boolean mayBeCopy(Delivery delivery) {
        return Objects.requireNonNull(delivery.connection.session).subscriptions.stream()
                .anyMatch(subscription ->
                        subscription.explains(delivery) && mayLackRoute(delivery.message, subscription));
    }

    /** Whether the publisher's gateway has been without metadata since before the subscription was granted. */
    boolean mayLackRoute(Message message, Subscription subscription) {
        return message.hasRouteRequest
                && hitPublisher(
                        message,
                        Math.min(subscription.requested, message.due()),
                        subscription.granted,
                        META_CUT,
                        GATEWAY_PAUSED);
    }

    /** The messages of a broker that has restarted or changed its master wait for the metadata too. */
    Optional<Excuse> brokerAway(int gateway, long from, long to) {
        long since = faults.during(gateway, from, to, META_CUT)
                .mapToLong(Disturbance::from)
                .reduce(from, Math::min);
        return Excuse.BROKER_AWAY.when(
                faults.hitRocketMq(gateway, from, to) || faults.hit(gateway, since, to, BROKER_FAILED));
    }

    /** Messages wait for about a second when a broker gets its boundary (existing-cluster.md). */
    long pauseForBoundary(long from, long to) {
        return faults.during(ANY, from, to, BOUNDARY_CHOSEN).anyMatch(choice -> choice.to() >= from) ? SECOND : 0;
    }

    /** Messages wait for the lease of a gateway that has died or is cut off while a boundary is announced. */
    Optional<Excuse> boundaryUnknown(long from, long to) {
        return Excuse.BOUNDARY_UNKNOWN.when(faults.during(ANY, from, to, BOUNDARY_CHOSEN)
                .anyMatch(choice -> faults.during(
                                ANY,
                                choice.from(),
                                choice.to(),
                                GATEWAY_CRASHED,
                                GATEWAY_PAUSED,
                                META_CUT,
                                BROKER_FAILED)
                        .filter(fault -> fault.to() >= choice.from()
                                && (fault.kind() != BROKER_FAILED || fault.gateway() != ANY))
                        .anyMatch(fault -> fault.from() <= to
                                && from
                                        <= Math.min(
                                                choice.to(),
                                                fault.from() + limits.lease().toNanos()))));
    }

    /** A gateway that loses the metadata while a boundary is announced holds messages until the metadata answers. */
    Optional<Excuse> lacksBoundary(Connection connection, long from, long to) {
        return Excuse.BOUNDARY_UNKNOWN.when(faults.during(connection, from, to, META_CUT)
                .anyMatch(cut -> faults.during(ANY, cut.from(), Math.min(cut.to(), to), BOUNDARY_CHOSEN)
                        .anyMatch(choice -> choice.to() >= cut.from())));
    }

    /** With several brokers, one whose index stands still counts as failed: its topics move. */
    boolean hasStalledIndex(long from, long to) {
        return limits.brokers() > 1 && standsStill(from, to);
    }

    /** Whether an index has stood still for so long that its broker's messages for subscribers are refused. */
    boolean standsStill(long from, long to) {
        return faults.during(ANY, from, to, INDEX_LAG)
                .anyMatch(lag -> Math.min(to, lag.to()) - lag.from() > INDEX_STALL);
    }

    /** No notice tells the reader of a parent topic that its held pull has missed a message. */
    Optional<Excuse> topicReadLate(long from, long to) {
        return Excuse.PULL_LATE.when(faults.hit(ANY, from, to, MISSED_WAKE_UPS));
    }

    Optional<Excuse> noWorker(long from, long to) {
        return brokerAway(ANY, from, to)
                .or(() -> topicReadLate(from, to))
                .or(() -> Excuse.GATEWAY_AWAY.when(
                        faults.hitLease(ANY, from, to) || faults.hit(ANY, from, to, GATEWAY_STOPPED)));
    }

    /** @param needsCluster whether the packet waits for the metadata and for other gateways, as a SUBSCRIBE does */
    Optional<Excuse> noService(Connection connection, boolean needsCluster, long from, long to) {
        return unreachable(connection, from, to)
                .or(() -> brokerAway(connection.gateway, from, to))
                .or(() -> Excuse.NO_METADATA.when(needsCluster && faults.hitCluster(from, to)))
                .or(() -> Excuse.AWAITS_WILL.when(mayAwaitWill(connection, to)));
    }

    /**
     * The gateway of an earlier will of the client has been without RocketMQ or the metadata since before the client's next
     * connection. After a crash, that can be any gateway.
     */
    boolean mayAwaitWill(Connection connection, long to) {
        return history.connections.stream()
                .filter(earlier -> earlier.will != null && earlier.isFollowedBy(connection))
                .anyMatch(earlier -> {
                    long returned = Math.min(Objects.requireNonNull(earlier.next).accepted, connection.accepted);
                    return (crashOf(earlier, returned).isPresent()
                                    ? faults.during(ANY, to, to, WILL_OBSTACLES)
                                    : faults.during(earlier, to, to, WILL_OBSTACLES))
                            .anyMatch(fault -> fault.from() <= returned);
                });
    }

    Optional<Excuse> unreachable(Connection connection, long from, long to) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, from, to))
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(connection, from, to, GATEWAY_STOPPED)))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(from, to)));
    }

    Optional<Disturbance> crashOf(Connection connection, long until) {
        return faults.during(connection, connection.heard, until, GATEWAY_CRASHED)
                .filter(crash -> crash.from() > connection.heard)
                .findFirst();
    }

    /**
     * Whether the process at the other end has failed before a time, and has never answered again. A host that loses
     * power closes no socket, so the client notices that only when it sends its next packet.
     */
    boolean isHalfOpen(Connection connection, long time) {
        Disturbance.Kind kind = connection.gateway == ANY ? Disturbance.Kind.FRONT_FAILED : GATEWAY_CRASHED;
        return connection.end != null
                && faults.during(connection.gateway, connection.heard, time, kind)
                        .anyMatch(fault -> fault.from() > connection.heard);
    }

    /** Whether a fault has ended the lease of a connection's gateway, which had not joined again before a time. */
    boolean hasLostLease(Connection connection, long from, long to) {
        return history.leaseEnds.stream()
                .filter(end -> end.ended() <= to && history.joinedAfter(end) + SECOND >= from)
                .filter(end -> faults.hitLease(History.indexOf(end.node()), end.renewed(), end.ended())
                        || clocks(end.renewed(), end.ended()).isPresent()
                        || faults.hit(History.indexOf(end.node()), end.renewed(), end.ended(), GATEWAY_STOPPED))
                .map(end -> History.indexOf(end.node()))
                .anyMatch(gateway -> gateway == connection.gateway
                        || (connection.gateway == ANY
                                && (!connection.hasKnownGateways(from, to) || connection.servedBy.contains(gateway))));
    }

    /** A gateway that was suspended for much of its lease delivers nothing until it has renewed it. */
    boolean awaitsRenewal(Connection connection, long from, long to) {
        return faults.during(connection, from, to, META_CUT)
                .anyMatch(cut -> faults.hit(connection, cut.from(), to, GATEWAY_PAUSED));
    }

    /** Whether a gateway may have reached neither the metadata nor any gateway that has it. */
    boolean mayBeIsolated(int gateway, long from, long to) {
        return IntStream.range(0, Cluster.GATEWAYS)
                .filter(each -> gateway == ANY || each == gateway)
                .anyMatch(own -> faults.during(own, from, to, META_CUT)
                        .anyMatch(cut -> IntStream.range(0, Cluster.GATEWAYS)
                                .allMatch(other -> other == own
                                        || faults.during(own, from, to, PEER_CUT)
                                                .anyMatch(link -> link.affects(other))
                                        || faults.hit(other, from, to, GATEWAY_PAUSED)
                                        // It does not learn of a gateway that joins during the cut.
                                        || faults.hit(
                                                other,
                                                Math.min(cut.from(), from),
                                                to,
                                                META_CUT,
                                                GATEWAY_CRASHED,
                                                GATEWAY_STOPPED))));
    }

    Optional<Excuse> clocks(long from, long to) {
        return Excuse.CLOCKS_DIFFER.when(faults.hit(ANY, from, to, CLOCK_SKEW));
    }

    boolean hitPublisher(Message message, long from, long to, Disturbance.Kind... kinds) {
        return message.isDirect()
                ? message.attempts.stream().anyMatch(attempt -> faults.hit(attempt.connection(), from, to, kinds))
                : faults.hit(ANY, from, to, kinds);
    }

    static long storedBy(Message message) {
        long last = message.stored.isEmpty() ? message.due() : message.stored.get(message.stored.size() - 1);
        return message.acknowledged == NEVER ? last + SECOND : Math.max(last, message.acknowledged);
    }

    /** The time without packets after which the server ends a connection [MQTT-3.1.2-24]. */
    static long silence(Connection connection) {
        return WillRules.silence(connection.client.keepAliveSeconds()).toNanos();
    }

    long lease() {
        return limits.lease().toNanos();
    }
}
