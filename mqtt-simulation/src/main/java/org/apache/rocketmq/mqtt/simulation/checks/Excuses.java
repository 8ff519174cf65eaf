// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLIENTS_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.CLOCK_SKEW;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.FRONT_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_CRASHED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_STOPPED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.INDEX_LAG;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LINK_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.MISSED_WAKE_UPS;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.NAME_SERVER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.PEER_CUT;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.LeaseEnd;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** The only place in which a fault excuses a broken rule. Each method follows the manual's words for its rule. */
record Excuses(History history, Limits limits, Disturbances faults) {
    /** The time in which a gateway must restore a light-queue entry that a broker has lost. */
    private static final long RESTORE_TIME = 30 * SECOND;

    private static final long INDEX_STALL = 4 * SECOND;
    /** Half of {@code maxUnansweredPublishes}: below it, a gateway reads its client again. */
    private static final int FEW_REQUESTS = 32;

    /** A copy that is stored again after the loss must be delivered. */
    Optional<Excuse> destroyed(Message message) {
        return Excuse.BROKER_LOST_MESSAGE.when(message.destroyed
                && (message.copies() == 0 || message.stored.size() <= Math.max(1, message.storedUntilLoss)));
    }

    Optional<Excuse> loss(Message message, Subscription subscription) {
        long from = message.due();
        long to = storedBy(message);
        return destroyed(message)
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER
                        && (limits.brokers() > 1
                                || hitPublisher(
                                        message,
                                        from,
                                        message.lastEntryDestroyed + RESTORE_TIME,
                                        GATEWAY_CRASHED,
                                        GATEWAY_STOPPED))))
                .or(() -> unfinished(message))
                .or(() -> mayBeReplaced(message) ? noWorker(message.firstStored(), to) : Optional.empty())
                .or(() -> Excuse.LEASE_LOST.when(mayBeEarlierWill(message, subscription)))
                .or(() -> Excuse.LEASE_LOST.when(!limits.routeRequests() && mayLackRoute(message, subscription)))
                .or(() -> Excuse.LEASE_LOST.when(!subscription.connection.isPersistent()
                        && subscription.type != Subscription.Type.SHARED
                        && subscription.session.ended != NEVER
                        && mayLoseLease(subscription.connection.gateway, from, to)
                        && mayBeIsolated(subscription.connection.gateway, from, to)));
    }

    /** Whether a gateway may have reached neither the metadata nor a gateway that has it. */
    private boolean mayBeIsolated(int gateway, long from, long to) {
        return faults.hit(gateway, from, to, META_CUT)
                && (faults.hit(gateway, from, to, PEER_CUT)
                        || faults.during(ANY, from, to, META_CUT, GATEWAY_CRASHED, GATEWAY_PAUSED, GATEWAY_STOPPED)
                                .anyMatch(fault -> fault.gateway() != gateway || gateway == ANY));
    }

    /** Without an acknowledgement, only a delivery from a light queue shows that a message was stored completely. */
    private Optional<Excuse> unfinished(Message message) {
        return message.qos == 0
                        && message.isDirect()
                        && message.deliveries.stream()
                                .allMatch(delivery -> Objects.requireNonNull(delivery.connection.session)
                                        .hasReplay())
                ? noService(message.attempts.get(0).connection(), true, message.sent, storedBy(message))
                : Optional.empty();
    }

    /** A will with RETAIN is given up, also half stored, if its client has retained another one since (docs/adr/008). */
    boolean mayBeReplaced(Message will) {
        return will.origin == Message.Origin.WILL
                && will.retain
                && history.messages.stream()
                        .anyMatch(later -> later.number > will.number
                                && later.topic.equals(will.topic)
                                && !later.stored.isEmpty());
    }

    /** A will is due at the end of its gateway's lease, even if the client still gets answers there. */
    private boolean mayBeEarlierWill(Message message, Subscription subscription) {
        return message.origin == Message.Origin.WILL
                && mayLoseLease(
                        message.attempts.get(0).connection().gateway, subscription.granted, subscription.granted);
    }

    /** For an acknowledged message that no master has. */
    Optional<Excuse> notStored(Message message) {
        return limits.keepsAcknowledged() ? Optional.empty() : destroyed(message);
    }

    /** For a message in flight that the next connection did not get. */
    Optional<Excuse> notResent(Message message) {
        return destroyed(message).or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER));
    }

    /** A message of QoS 2 ends with the session of the member to which it was sent. */
    Optional<Excuse> groupLoss(Message message, List<Subscription> members) {
        return loss(message, members.get(0))
                .or(() -> Excuse.MEMBER_SESSION_ENDED.when(message.qos == 2
                        && members.stream()
                                .anyMatch(member -> member.qos == 2
                                        && member.session.ended != NEVER
                                        && member.session.ended + silence(member.connection) + lease()
                                                > message.due())));
    }

    /** For a message that a client did not get in a time in which it was receiving. */
    Optional<Excuse> delay(Message message, Subscription subscription, Connection receiver, long from, long to) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(receiver, from, to)
                        || crashOf(receiver, to).isPresent())
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(receiver.gateway, from, to, GATEWAY_STOPPED)))
                .or(() -> brokerAway(ANY, from, to))
                .or(() -> message.origin == Message.Origin.SERVICE || subscription.type == Subscription.Type.REPLAY
                        ? topicReadLate(from, to)
                        : Optional.empty())
                .or(() -> addedLater(message, subscription))
                .or(() -> message.isDirect() ? Optional.empty() : Excuse.GATEWAY_AWAY.when(faults.hitCluster(from, to)))
                .or(() -> Excuse.GATEWAY_AWAY.when(
                        hitPublisher(message, message.due(), from + SECOND, GATEWAY_CRASHED, GATEWAY_PAUSED)))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(receiver.gateway, from, to, PEER_CUT)))
                .or(() -> Excuse.NO_METADATA.when(mayWaitForMetadata(subscription.session, receiver, from, to)))
                .or(() -> message.expirySeconds > 0 ? clocks(message.sent, to) : Optional.empty());
    }

    /** A resumed session waits for its routes like a SUBACK, and a persistent one writes before each delivery of QoS 2. */
    private boolean mayWaitForMetadata(Session session, Connection receiver, long from, long to) {
        boolean getsQos2 = receiver.isPersistent()
                && session.subscriptions.stream()
                        .anyMatch(each -> each.type != Subscription.Type.PRIVATE
                                && (each.qos == 2 || each.changes.stream().anyMatch(change -> change.qos == 2)));
        return (getsQos2 && faults.hit(receiver.gateway, from, to, META_CUT))
                || mayLoseLease(receiver.gateway, from, to)
                || (receiver.sessionPresent
                        && faults.during(ANY, from, to, META_CUT, GATEWAY_CRASHED, GATEWAY_PAUSED)
                                .anyMatch(fault -> fault.from() < receiver.accepted + SECOND
                                        && (fault.kind() == META_CUT || from < fault.from() + lease())));
    }

    /** The messages of a broker that has restarted or changed its master wait for the metadata too. */
    private Optional<Excuse> brokerAway(int gateway, long from, long to) {
        long since = faults.during(gateway, from, to, META_CUT)
                .mapToLong(Disturbance::from)
                .reduce(from, Math::min);
        return Excuse.BROKER_AWAY.when(
                faults.hitRocketMq(gateway, from, to) || faults.hit(gateway, since, to, BROKER_FAILED));
    }

    /** For a message that may have come into a light queue after its acknowledgement. */
    Optional<Excuse> addedLater(Message message, Subscription subscription) {
        return Excuse.ROUTE_COPY
                .when(mayLackRoute(message, subscription))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER));
    }

    /** For the message of a service that no gateway had read at a time. An empty one cannot be traced. */
    Optional<Excuse> unread(Message message, long time) {
        return destroyed(message)
                .or(() -> Excuse.BROKER_LOST_MESSAGE.when(
                        message.empty && faults.hit(ANY, message.sent, time, BROKER_FAILED)))
                .or(() -> noWorker(message.sent, message.acknowledged + Checks.PROMPT)
                        .flatMap(reason -> noWorker(time - Checks.PROMPT, time)));
    }

    /** For a packet that did not wait for earlier messages. */
    Optional<Excuse> notAwaited(Connection connection, long from, long to) {
        return noRoom(connection, from, to)
                .or(() -> Excuse.BROKER_AWAY.when(
                        faults.hit(connection.gateway, from, to, BROKER_FAILED) || hasStalledIndex(from, to)));
    }

    /** The gateway may have found the client's window or socket full. */
    Optional<Excuse> noRoom(Connection connection, long from, long to) {
        long since = from - SECOND / 10; // acknowledgements that were on their way
        int window = connection.client.isMqtt5()
                ? Math.min(connection.client.window(), limits.maxInflight())
                : limits.maxInflight();
        return Excuse.CLIENT_STALLED
                .when(connection.isStalled(since, to))
                .or(() -> Excuse.PATH_BROKEN.when(faults.hitPath(connection, from, to)))
                .or(() -> Excuse.WINDOW_FULL.when(connection.windowUses.stream()
                                        .filter(at -> at > since && at < to)
                                        .count()
                                >= window
                        || Objects.requireNonNull(connection.session).deliveries.stream()
                                .anyMatch(large -> large.message.padding > 0 && large.at > since && large.at < to)));
    }

    /** For a message that a broker stored after a later one of its connection. */
    Optional<Excuse> storedLater(Message message, Message later) {
        long to = message.firstStored();
        return Excuse.BROKER_AWAY
                .when(hitPublisher(message, message.sent, to, BROKER_FAILED) || hasStalledIndex(message.sent, to))
                .or(() -> Excuse.BROKER_AWAY.when(later.origin == Message.Origin.WILL
                        && hitPublisher(message, message.sent, to, NAME_SERVER_FAILED)))
                .or(() -> Excuse.NO_METADATA.when(
                        message.qos == 2 && later.qos < 2 && hitPublisher(message, message.sent, to, META_CUT)));
    }

    /** RocketMQ cannot refuse a send that a gateway's link has held until after the search for it (docs/adr/010). */
    Optional<Excuse> storedTwice(Message message) {
        long held = message.lateSends.stream()
                .filter(sent -> faults.during(ANY, sent, sent + SECOND, BROKER_FAILED)
                        .anyMatch(fault -> fault.gateway() != ANY))
                .count();
        return Excuse.GATEWAY_SUSPENDED
                .when(hitPublisher(message, message.due(), storedBy(message), GATEWAY_PAUSED))
                .or(() -> Excuse.LATE_SEND.when(held > 0 && message.copies() - held <= 1));
    }

    /** For a second arrival that is not the resend of an unacknowledged message. A rejection counts only with its dead letter. */
    Optional<Excuse> repeat(Delivery first, Delivery second, boolean shared) {
        return secondCopy(second)
                .or(() -> first.isRejected()
                        ? brokerAway(first.connection.gateway, first.at, second.at)
                        : Optional.empty())
                .or(() -> first.qos == 2 && second.qos == 2 ? Optional.empty() : progressLost(first, second, shared));
    }

    /** For a message that may be in a queue twice. */
    Optional<Excuse> secondCopy(Delivery second) {
        Message message = second.message;
        boolean atLeastOnce = message.qos < 2 && message.origin == Message.Origin.CLIENT;
        return Excuse.BROKER_LOST_ENTRY
                .when(message.entryDestroyed < second.at)
                .or(() -> Excuse.BROKER_LOST_MESSAGE.when(message.destroyed))
                .or(() -> Excuse.BROKER_AWAY.when(
                        atLeastOnce && message.stored.size() > 1 && hasStalledIndex(message.due(), storedBy(message))))
                .or(() -> Excuse.PUBLISHED_TWICE.when(atLeastOnce && message.attempts.size() > 1))
                .or(() -> Excuse.BROKER_AWAY.when(
                        atLeastOnce && hitPublisher(message, message.due(), storedBy(message), BROKER_FAILED)))
                .or(() -> message.stored.size() > 1
                                && Objects.requireNonNull(second.connection.session)
                                        .hasReplay()
                        ? storedTwice(message)
                        : Optional.empty())
                .or(() -> Excuse.ROUTE_COPY.when(!second.connection.client.isMqtt5() && mayBeCopy(second)));
    }

    /** For a delivery that may have left its gateway long before it arrived. */
    Optional<Excuse> heldUp(Delivery delivery) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(delivery.connection, delivery.at, delivery.at))
                .or(() -> Excuse.CLIENT_STALLED.when(!delivery.connection.reads(delivery.at, delivery.at)));
    }

    /** An acknowledgement that only a failed gateway knew is lost with a session that does not get the message again. */
    Optional<Excuse> lostReceipt(Delivery delivery) {
        return destroyed(delivery.message)
                .or(() -> Excuse.GATEWAY_AWAY.when(Objects.requireNonNull(delivery.connection.session).ended != NEVER
                        && faults.hitLease(delivery.connection.gateway, delivery.at, delivery.acknowledged + SECOND)));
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
                        second.at, first.acknowledged + limits.commitInterval().toNanos() + SECOND)
                : second.at;
        boolean handedOver = !faults.hit(gateway, sent, second.at, GATEWAY_CRASHED, GATEWAY_PAUSED, META_CUT, PEER_CUT);
        // A gateway that only lacks the metadata still tells the next one what its client has acknowledged.
        boolean isReachable = !shared
                && connection.next == second.connection
                && !faults.hit(gateway, sent, second.at, GATEWAY_CRASHED, GATEWAY_PAUSED, GATEWAY_STOPPED, PEER_CUT);
        return Excuse.GATEWAY_AWAY
                .when(!isReachable && faults.hitLease(gateway, sent, committed))
                .or(() -> Excuse.EARLIER_RELEASE.when(!limits.features().contains(Feature.SENT_AHEAD)
                        && connection != second.connection
                        && second.qos == 1))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(gateway, sent, committed, PEER_CUT)))
                .or(() ->
                        Excuse.PATH_BROKEN.when((shared || !handedOver) && faults.hitPath(connection, sent, committed)))
                .or(() -> Excuse.CLIENT_STALLED.when(
                        (shared || !connection.client.isMqtt5()) && isOverdue(first, second)));
    }

    private boolean isOverdue(Delivery first, Delivery second) {
        return first.connection.stalls.stream()
                .anyMatch(stall -> stall.from() <= first.at
                        && first.at <= stall.to()
                        && Math.min(second.at, stall.to()) - stall.from()
                                >= limits.retryInterval().toNanos());
    }

    /** For a message that arrived after a later one of its publisher. */
    Optional<Excuse> disorder(Delivery overtaken, Delivery later) {
        Message message = overtaken.message;
        long to = Math.max(storedBy(message), storedBy(later.message));
        boolean moved = !message.attempts.isEmpty()
                && !later.message.isSentOnlyOn(message.attempts.get(0).connection());
        // With one broker no topic moves, so the messages behind one that has failed must wait for it [MQTT-4.6.0-5].
        boolean mustWait = limits.brokers() == 1
                && message.attempts.size() > 1
                && message.lostCopies == 0
                && !message.destroyed
                && message.topic.equals(later.message.topic);
        return Excuse.BROKER_AWAY
                .when(!mustWait && faults.hit(ANY, message.sent, to, BROKER_FAILED))
                // Sessions merge their queues when they read, so the broker can also fail then.
                .or(() -> Excuse.BROKER_AWAY.when(!message.topic.equals(later.message.topic)
                        && faults.hit(later.connection.gateway, later.at, later.at, BROKER_FAILED)))
                .or(() -> Excuse.BROKER_AWAY.when(hasStalledIndex(message.sent, to)))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed < overtaken.at))
                .or(() -> Excuse.ROUTE_COPY.when(mayBeCopy(overtaken)))
                .or(() -> Excuse.PEERS_APART.when(moved
                        && !message.topic.equals(later.message.topic)
                        && faults.hit(overtaken.connection.gateway, message.sent, to, PEER_CUT)))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(
                        moved && message.qos == 0 && hitPublisher(message, message.sent, to, GATEWAY_PAUSED)));
    }

    /** For a message that is older than the subscription that got it. */
    Optional<Excuse> olderMessage(Message message, Subscription subscription) {
        return Excuse.ROUTE_COPY
                .when(limits.routeRequests() && hitPublisher(message, message.sent, storedBy(message), META_CUT))
                .or(() -> Excuse.BROKER_AWAY.when(faults.hit(
                        subscription.granted < subscription.connection.ended ? subscription.connection.gateway : ANY,
                        subscription.requested,
                        subscription.granted,
                        BROKER_FAILED)))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed != NEVER))
                .or(() -> Excuse.PUBLISHED_TWICE.when(message.qos == 1 && message.attempts.size() > 1));
    }

    /** For a message of QoS 0 from the absence of a session. A broker may add it to the queue much later. */
    Optional<Excuse> olderThanConnection(Delivery delivery, Subscription subscription) {
        return addedLater(delivery.message, subscription)
                .or(() -> brokerAway(ANY, delivery.connection.opened, delivery.connection.accepted))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(hitPublisher(
                        delivery.message, delivery.message.sent, delivery.connection.opened, GATEWAY_PAUSED)));
    }

    /** For a step that takes only milliseconds in a healthy cluster. */
    Optional<Excuse> slow(Connection connection, long from, long to) {
        return noService(connection, true, from, to).or(() -> noWorker(from, to));
    }

    /** For a request that was refused or answered late. It waits behind earlier ones, unless it is a PINGREQ. */
    Optional<Excuse> noAnswer(Request request, long to) {
        Connection connection = request.connection;
        return request.isPing()
                ? unreachable(connection, request.sent, to).or(() -> notRead(connection, request.sent, to))
                : heldBack(connection, request.sent, to);
    }

    /** A gateway that cannot finish packets reads their clients more slowly (docs/limits.md). */
    private Optional<Excuse> notRead(Connection connection, long sent, long to) {
        if (connection.requests.stream()
                        .filter(each -> each.sent < sent && each.answered > sent)
                        .count()
                >= FEW_REQUESTS) {
            return heldBack(connection, sent, to);
        }
        boolean publishes = history.messages.stream()
                .filter(message -> message.origin == Message.Origin.CLIENT)
                .flatMap(message -> message.attempts.stream())
                .anyMatch(attempt -> attempt.connection() == connection && attempt.at() < sent);
        return publishes && to - sent <= connection.client.keepAliveSeconds() * SECOND / 2
                ? brokerAway(connection.gateway, sent, to)
                : Optional.empty();
    }

    private Optional<Excuse> heldBack(Connection connection, long sent, long to) {
        List<Request> withMetadata = connection.requests.stream()
                .filter(each -> each.needsMetadata && each.sent <= sent && each.answered > sent)
                .toList();
        boolean needsCluster =
                sent < connection.accepted || withMetadata.stream().anyMatch(each -> !each.packet.startsWith("PUB"));
        return noService(connection, needsCluster, sent, to)
                .or(() -> Excuse.NO_METADATA.when(
                        !withMetadata.isEmpty() && faults.hit(connection.gateway, sent, to, META_CUT)))
                .or(() -> earlierAttemptOpen(connection, sent, to));
    }

    /** A repeated message of QoS 2 waits for the broker that may have it from another gateway, and later packets with it. */
    private Optional<Excuse> earlierAttemptOpen(Connection connection, long sent, long to) {
        return history.messages.stream()
                .filter(message -> message.qos == 2
                        && message.isDirect()
                        && message.acknowledged > sent
                        && message.attempts.stream()
                                .anyMatch(each -> each.connection() == connection && each.at() <= sent))
                .flatMap(message -> message.attempts.stream())
                .filter(earlier -> earlier.at() < sent)
                .flatMap(earlier -> brokerAway(earlier.connection().gateway, sent, to).stream())
                .findFirst();
    }

    /** @param needsCluster whether the packet waits for the metadata and for other gateways, as a SUBSCRIBE does */
    Optional<Excuse> noService(Connection connection, boolean needsCluster, long from, long to) {
        return unreachable(connection, from, to)
                .or(() -> brokerAway(connection.gateway, from, to))
                .or(() -> Excuse.NO_METADATA.when(needsCluster && faults.hitCluster(from, to)));
    }

    private Optional<Excuse> unreachable(Connection connection, long from, long to) {
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, from, to))
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(connection.gateway, from, to, GATEWAY_STOPPED)))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(from, to)));
    }

    /** For a connection that the server refused, closed or left without answers. */
    Optional<Excuse> lostConnection(Connection connection) {
        long from = connection.heard;
        long to = connection.ended;
        if (connection.accepted == NEVER) {
            return noService(connection, true, from, to).or(() -> lateConnect(connection));
        }
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, from, to))
                .or(() -> Excuse.PLANNED_STOP.when(faults.hit(connection.gateway, from, to, GATEWAY_STOPPED)
                        && (connection.gateway != ANY || cannotMove(from, to))))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(from, to)))
                .or(() -> Excuse.LEASE_LOST.when(mayLoseLease(connection.gateway, from, to)))
                .or(() -> openRequest(connection, to))
                .or(() -> lateConnect(connection));
    }

    /** A packet that cannot be finished closes its connection in the end. The will and a DISCONNECT wait behind it. */
    private Optional<Excuse> openRequest(Connection connection, long to) {
        return connection.requests.stream()
                .filter(request -> request.answered == NEVER && !request.isPing())
                .flatMap(request -> noAnswer(request, to).stream())
                .findFirst();
    }

    /** With several brokers, one whose index stands still counts as failed: its topics move. */
    private boolean hasStalledIndex(long from, long to) {
        return limits.brokers() > 1
                && faults.during(ANY, from, to, INDEX_LAG)
                        .anyMatch(lag -> Math.min(to, lag.to()) - lag.from() > INDEX_STALL);
    }

    private boolean cannotMove(long from, long to) {
        return !limits.features().contains(Feature.PLANNED_RESTARTS)
                || faults.hitRocketMq(ANY, from, to)
                || faults.hitLease(ANY, from, to);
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
                .when(faults.hit(older.gateway, older.heard, older.heard, GATEWAY_PAUSED))
                .or(() -> Excuse.PEERS_APART.when(faults.hit(older.gateway, older.heard, older.heard, META_CUT)
                        && faults.hit(older.gateway, older.ended, older.heard, PEER_CUT)))
                .or(() -> Excuse.PATH_BROKEN.when(
                        older.gateway == ANY && faults.hit(ANY, older.ended, older.heard, GATEWAY_STOPPED, LINK_CUT)));
    }

    /** The cluster may have taken the connection for broken before its client ended it, or without the last packets. */
    Optional<Excuse> endUnseen(Connection connection) {
        long to = connection.ended + SECOND;
        return Excuse.PATH_BROKEN
                .when(faults.hitPath(connection, connection.heard, to))
                .or(() -> Excuse.NO_METADATA.when(faults.hit(connection.gateway, connection.heard, to, META_CUT)))
                .or(() ->
                        Excuse.PLANNED_STOP.when(faults.hit(connection.gateway, connection.heard, to, GATEWAY_STOPPED)))
                .or(() -> Excuse.CLIENT_STALLED.when(!connection.reads(connection.heard, to)))
                .or(() -> notRead(connection, connection.ended, to));
    }

    /** The crash of the connection's own gateway is no excuse: the time limit allows for it. */
    Optional<Excuse> lateWill(Connection connection, long due) {
        long from = connection.heard;
        Optional<Disturbance> crash = crashOf(connection, due);
        boolean elsewhere = crash.isPresent()
                || connection.client.willDelaySeconds() > 0
                || (connection.next != null && connection.next.opened < due);
        int gateway = elsewhere ? ANY : connection.gateway;
        return Excuse.NO_METADATA
                .when(faults.hit(gateway, from, due, META_CUT))
                .or(() -> Excuse.BROKER_AWAY.when(faults.hitRocketMq(gateway, from, due)))
                .or(() -> openRequest(connection, due))
                .or(() -> Excuse.GATEWAY_AWAY.when(faults.during(gateway, from, due, GATEWAY_CRASHED, GATEWAY_PAUSED)
                        .anyMatch(fault -> !crash.equals(Optional.of(fault)))))
                .or(() -> Excuse.PLANNED_STOP.when(
                        connection.gateway == ANY && faults.hit(ANY, from, due, GATEWAY_STOPPED)))
                .or(() -> Excuse.PATH_BROKEN.when(
                        faults.hit(connection.gateway, from, due, CLIENTS_CUT, FRONT_FAILED, LINK_CUT)))
                .or(() -> connection.client.willDelaySeconds() > 0 ? clocks(from, due) : Optional.empty());
    }

    /** A fault only postpones the time limit. After it, the cluster must notice the end and wait for the delay. */
    Optional<Excuse> willStillHeld(Connection connection, long stored) {
        long from = stored - connection.client.willDelaySeconds() * SECOND - Checks.PROMPT;
        return Excuse.NO_METADATA
                .when(faults.hit(ANY, from - lease(), stored, META_CUT)) // a new leader extends the leases
                .or(() -> noWorker(from, stored))
                .or(() -> Excuse.PATH_BROKEN.when(faults.hitPath(connection, from - silence(connection), stored)))
                .or(() ->
                        connection.client.willDelaySeconds() > 0 ? clocks(connection.heard, stored) : Optional.empty());
    }

    /** A new leader starts all leases again. */
    Optional<Excuse> lateLease(LeaseEnd lease) {
        return Excuse.NO_METADATA
                .when(faults.during(ANY, lease.renewed(), lease.ended(), META_CUT)
                        .anyMatch(cut -> cut.gateway() == ANY))
                .or(() -> clocks(lease.renewed(), lease.ended()));
    }

    Optional<Disturbance> crashOf(Connection connection, long until) {
        return faults.during(connection.gateway, connection.heard, until, GATEWAY_CRASHED)
                .filter(crash -> crash.from() > connection.heard)
                .findFirst();
    }

    /** For work that any gateway may have to do at a time of the wall clock. */
    Optional<Excuse> lateTimer(long from, long to) {
        return clocks(from, to).or(() -> noWorker(from, to));
    }

    /** No notice tells the reader of a parent topic that its held pull has missed a message. */
    private Optional<Excuse> topicReadLate(long from, long to) {
        return Excuse.BROKER_AWAY.when(faults.hit(ANY, from, to, MISSED_WAKE_UPS));
    }

    private Optional<Excuse> noWorker(long from, long to) {
        return brokerAway(ANY, from, to)
                .or(() -> topicReadLate(from, to))
                .or(() -> Excuse.GATEWAY_AWAY.when(
                        faults.hitLease(ANY, from, to) || faults.hit(ANY, from, to, GATEWAY_STOPPED)));
    }

    Optional<Excuse> clocks(long from, long to) {
        return Excuse.CLOCKS_DIFFER.when(faults.hit(ANY, from, to, CLOCK_SKEW));
    }

    private boolean mayBeCopy(Delivery delivery) {
        return limits.routeRequests()
                && Objects.requireNonNull(delivery.connection.session).subscriptions.stream()
                        .anyMatch(subscription ->
                                subscription.explains(delivery) && mayLackRoute(delivery.message, subscription));
    }
    /** Whether the publisher's gateway has been without metadata since before the subscription was granted. */
    private boolean mayLackRoute(Message message, Subscription subscription) {
        return hitPublisher(message, message.due(), storedBy(message), META_CUT)
                && hitPublisher(
                        message,
                        Math.min(subscription.requested, message.due()),
                        subscription.granted,
                        META_CUT,
                        GATEWAY_PAUSED);
    }

    private boolean mayLoseLease(int gateway, long from, long to) {
        long without = faults.during(gateway, from - lease(), to, META_CUT, GATEWAY_PAUSED)
                .mapToLong(fault -> fault.to() - fault.from())
                .sum();
        // The last renewal was before the fault, and the next one may have to find the leader.
        return without > lease() / 3 && faults.hit(gateway, from, to, META_CUT, GATEWAY_PAUSED);
    }

    private boolean hitPublisher(Message message, long from, long to, Disturbance.Kind... kinds) {
        return message.isDirect()
                ? message.attempts.stream()
                        .anyMatch(attempt -> faults.hit(attempt.connection().gateway, from, to, kinds))
                : faults.hit(ANY, from, to, kinds);
    }

    private static long storedBy(Message message) {
        long last = message.stored.isEmpty() ? message.due() : message.stored.get(message.stored.size() - 1);
        return message.acknowledged == NEVER ? last + SECOND : Math.max(last, message.acknowledged);
    }
    /** The time without packets after which the server ends a connection [MQTT-3.1.2-24]. */
    static long silence(Connection connection) {
        return connection.client.keepAliveSeconds() * SECOND * 3 / 2;
    }

    long lease() {
        return limits.lease().toNanos();
    }
}
