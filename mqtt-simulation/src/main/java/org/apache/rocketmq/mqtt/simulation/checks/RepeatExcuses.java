// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Causes.storedBy;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** When a message may be stored or delivered twice. */
record RepeatExcuses(Limits limits, Disturbances faults, Causes causes) {
    /** The time for an acknowledgement and a commit to arrive, and for the drift of the commit timer. */
    private static final long WRITE = SECOND / 10;

    /** RocketMQ cannot refuse a send that a gateway's link has held until after the search for it (ADR 010). */
    Optional<Excuse> storedTwice(Message message) {
        long held = message.lateSends.stream()
                .filter(sent -> faults.during(ANY, sent, sent + SECOND, BROKER_FAILED)
                        .anyMatch(fault -> fault.gateway() != ANY))
                .count();
        return Excuse.GATEWAY_SUSPENDED
                .when(causes.hitPublisher(message, message.due(), storedBy(message), GATEWAY_PAUSED))
                .or(() -> Excuse.BROKER_LOST_MESSAGE.when(message.hasReturned || message.destroyed))
                .or(() -> Excuse.LATE_SEND.when(held > 0 && message.copies() - held <= 1));
    }

    /** For a second arrival that is not the resend of an unacknowledged message. */
    Optional<Excuse> repeat(Delivery first, Delivery second, boolean shared) {
        return secondCopy(second)
                .or(() -> Excuse.DELIVERED_BEFORE_STORED.when(wasOfferedAtFault(first)))
                .or(() -> first.qos == 2 && second.qos == 2 ? Optional.empty() : progressLost(first, second, shared));
    }

    /** For a PUBREL that comes again, although a gateway has read its PUBCOMP. */
    Optional<Excuse> completionLost(long completed, long repeated) {
        return Excuse.GATEWAY_AWAY
                .when(faults.hitLease(ANY, completed, repeated))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(ANY, completed, repeated, PEER_CUT)));
    }

    /**
     * For a PUBREL that frees a packet ID which a failed gateway had reserved (ADR 050). A client of MQTT 3.x gets it only
     * if that gateway may have sent it a message with this ID.
     */
    Optional<Excuse> reservedId(Connection connection, long released) {
        Session session = Objects.requireNonNull(connection.session);
        return faults.during(
                        ANY,
                        session.connections.get(0).opened,
                        connection.accepted,
                        GATEWAY_CRASHED,
                        GATEWAY_PAUSED,
                        META_CUT,
                        PEER_CUT)
                .map(Disturbance::from)
                .min(Long::compare)
                .flatMap(failed ->
                        Excuse.GATEWAY_AWAY.when(session.client.isMqtt5() || mayHaveSent(session, failed, released)));
    }

    /**
     * For the PUBREL of a message that an earlier connection may have carried, and that is too old, no longer retained, or lost for good.
     *
     * @param freeSince when the client last completed a message with that ID
     */
    Optional<Excuse> discardedInFlight(Connection connection, long freeSince) {
        List<Subscription> earlier = Objects.requireNonNull(connection.session).subscriptions.stream()
                .filter(subscription -> subscription.requested < connection.opened)
                .toList();
        return Excuse.DISCARDED_IN_FLIGHT.when(causes.history().messages.stream()
                .filter(message -> message.qos == 2)
                .filter(message -> message.mustBeDiscarded
                        || (message.retain && freeSince == 0)
                        || (lostAt(message) != NEVER
                                && lostAt(message) > freeSince
                                && isNotRestored(message, connection.accepted)))
                .filter(message -> message.sent < connection.accepted)
                .anyMatch(message -> earlier.stream().anyMatch(subscription -> subscription.matches(message))));
    }

    private boolean mayHaveSent(Session session, long failed, long until) {
        return session.subscriptions.stream()
                .anyMatch(subscription -> subscription.cancelRequested < until
                        || causes.history().messages.stream()
                                .anyMatch(message -> message.qos == 2
                                        && message.sent > subscription.requested
                                        && message.sent < until
                                        && subscription.matches(message)
                                        && message.deliveries.stream()
                                                .noneMatch(each ->
                                                        each.connection.session == session && each.at < failed)));
    }

    /**
     * A service's message came before its entry was confirmed, and its gateway then lacked the broker or a sure lease.
     * The gateway sends both at once, so the broker can store the entry just before the client has the message.
     */
    private boolean wasOfferedAtFault(Delivery first) {
        Message message = first.message;
        return message.origin == Message.Origin.SERVICE
                && message.qos == 1
                && first.qos == 1
                && message.writes.stream().filter(at -> at < first.at - WRITE).count() <= 1
                && first.at < message.listed + WRITE
                && faults.during(first.connection, first.at, first.at + WRITE, BROKER_FAILED, META_CUT, GATEWAY_PAUSED)
                        .anyMatch(fault -> fault.to() > first.at);
    }

    /** For a message that may be in a queue twice. */
    Optional<Excuse> secondCopy(Delivery second) {
        Message message = second.message;
        if (exceedsCopies(second)) {
            return Optional.empty();
        }
        boolean atLeastOnce = message.qos == 1 && message.origin == Message.Origin.CLIENT;
        boolean mayPrecedeSlave = message.qos < 2
                || !limits.keepsAcknowledged()
                || message.deliveries.stream()
                        .anyMatch(first -> first.at < second.at
                                && first.connection.session == second.connection.session
                                && faults.hit(ANY, first.at, first.at, Disturbance.Kind.SLAVE_AWAY));
        // Sessions skip a restored message, but a replay does not.
        boolean isNotRestored = mayPrecedeSlave
                && (isNotRestored(message, second.at)
                        || Objects.requireNonNull(second.connection.session).hasReplay());
        return Excuse.BROKER_LOST_ENTRY
                .when(isNotRestored && message.entryDestroyed < second.at)
                .or(() -> Excuse.BROKER_LOST_MESSAGE.when(isNotRestored && message.destroyed))
                .or(() -> Excuse.PUBLISHED_TWICE.when(atLeastOnce && message.attempts.size() > 1))
                .or(() -> Excuse.SEND_REPEATED.when(
                        atLeastOnce && causes.hitPublisher(message, message.due(), storedBy(message), BROKER_FAILED)))
                .or(() -> message.stored.size() > 1
                                && Objects.requireNonNull(second.connection.session)
                                        .hasReplay()
                        ? storedTwice(message)
                        : Optional.empty())
                .or(() -> Excuse.ROUTE_COPY.when(!second.connection.client.isMqtt5() && causes.mayBeCopy(second)));
    }

    /** A send that got no answer is not restored, but repeated. */
    private boolean isNotRestored(Message message, long by) {
        return causes.lacksSpare(message, by) || message.acknowledged > lostAt(message);
    }

    private static long lostAt(Message message) {
        return Math.min(message.entryDestroyed, message.destroyed ? message.lastDestroyed : NEVER);
    }

    /** Each write and each restored entry explains one arrival, and so does each attempt that was delivered before it was stored. */
    private static boolean exceedsCopies(Delivery last) {
        Message message = last.message;
        long arrivals = message.deliveries.stream()
                .filter(each -> each.connection == last.connection
                        && each.subscriptionId == last.subscriptionId
                        && each.at <= last.at
                        && !each.dup
                        && !each.retained)
                .count();
        return arrivals
                > message.writes.size() + message.lostEntries + (message.hasReturned ? 1 : 0) + message.attempts.size();
    }

    private Optional<Excuse> progressLost(Delivery first, Delivery second, boolean shared) {
        Connection connection = first.connection;
        if (connection == second.connection && !shared) {
            return Excuse.CLIENT_STALLED
                    .when(!connection.client.isMqtt5() && isOverdue(first, second))
                    .or(() -> Excuse.PATH_BROKEN.when(!connection.client.isMqtt5()
                            && second.dup
                            && faults.hitPath(connection, first.at, second.at)));
        }
        // A client that does not read sees a message long after it was sent.
        long sent = connection.stalls.stream()
                .filter(stall -> !stall.reads() && stall.to() >= first.at)
                .mapToLong(Connection.Stall::from)
                .reduce(first.at, Math::min);
        // Any gateway may read a group, and each connection in between had the progress of a session.
        int gateway = shared || connection.next != second.connection ? ANY : connection.gateway;
        long committed = first.isConfirmed()
                ? Math.min(
                        second.at, first.acknowledged + limits.commitInterval().toNanos() + WRITE)
                : second.at;
        boolean handedOver = !faults.hit(gateway, sent, second.at, GATEWAY_CRASHED, GATEWAY_PAUSED, META_CUT, PEER_CUT);
        // A gateway that only lacks the metadata still tells the next one what its client has acknowledged, unless that
        // one is suspended.
        boolean isReachable = !shared
                && connection.next == second.connection
                && !startedAfterLeaseEnd(second, gateway, connection.accepted)
                && !faults.hit(gateway, sent, second.at, GATEWAY_CRASHED, GATEWAY_PAUSED, GATEWAY_STOPPED, PEER_CUT)
                && !faults.hit(second.connection, second.connection.opened, second.at, GATEWAY_PAUSED);
        boolean passesThroughMetadata = !shared && !faults.hitLease(ANY, sent, second.at);
        return Excuse.GATEWAY_AWAY
                .when(!isReachable && faults.hitLease(gateway, sent, committed))
                .or(() -> Excuse.HOLDER_STEPPED_BACK.when(shared && gaveUpLease(sent - WRITE, committed)))
                .or(() -> Excuse.PEERS_APART.when(
                        !passesThroughMetadata && faults.hit(gateway, sent, committed, PEER_CUT)))
                .or(() ->
                        Excuse.PATH_BROKEN.when((shared || !handedOver) && faults.hitPath(connection, sent, committed)))
                .or(() -> Excuse.CLIENT_STALLED.when(
                        (shared || !connection.client.isMqtt5()) && isOverdue(first, second)));
    }

    /** A gateway that steps back takes a new lease, and its groups end without waiting for acknowledgements. */
    private boolean gaveUpLease(long from, long to) {
        return faults.during(ANY, from, to, Disturbance.Kind.STEPPED_BACK)
                .anyMatch(fault -> causes.history().hasJoined(fault.gateway(), from, to));
    }

    /** The metadata lists no gateway without a lease, so one that starts later cannot reach it. A start waits for RocketMQ. */
    private boolean startedAfterLeaseEnd(Delivery second, int former, long since) {
        return causes.history().leaseEnds.stream()
                .filter(end -> end.node().equals("gateway-" + former) && end.ended() >= since)
                .anyMatch(end -> faults.during(
                                second.connection, end.ended(), second.at, GATEWAY_CRASHED, GATEWAY_STOPPED)
                        .anyMatch(restart -> end.ended() <= second.at
                                && (end.ended() <= restart.to()
                                        || faults.hit(
                                                restart.gateway(),
                                                restart.to(),
                                                end.ended(),
                                                BROKER_FAILED,
                                                INDEX_LAG))));
    }

    private boolean isOverdue(Delivery first, Delivery second) {
        return first.connection.stalls.stream()
                .anyMatch(stall -> stall.from() <= first.at
                        && first.at <= stall.to()
                        && Math.min(second.at, stall.to()) - stall.from()
                                >= limits.retryInterval().toNanos());
    }
}
