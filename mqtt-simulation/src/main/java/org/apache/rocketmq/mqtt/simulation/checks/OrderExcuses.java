// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.checks.Causes.storedBy;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.ANY;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.BROKER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.GATEWAY_PAUSED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.LAYOUT_CHANGED;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.META_CUT;
import static org.apache.rocketmq.mqtt.simulation.checks.Disturbance.Kind.NAME_SERVER_FAILED;
import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** When messages and packets may overtake each other, and a subscription may get an older message. */
record OrderExcuses(Limits limits, Disturbances faults, Causes causes) {

    private static final long LONGEST_RESTART = 120 * SECOND;

    /** For a message that arrived after a later one of its publisher. */
    Optional<Excuse> disorder(Delivery overtaken, Delivery later) {
        Message message = overtaken.message;
        long to = Math.max(storedBy(message), storedBy(later.message));
        boolean moved = !message.attempts.isEmpty()
                && !later.message.isSentOnlyOn(message.attempts.get(0).connection());
        // Unless a topic has moved, the messages behind one that has failed must wait for it [MQTT-4.6.0-5].
        boolean hasOneLog = message.brokers.size() <= 1 && message.brokers.equals(later.message.brokers);
        boolean mustWait = hasOneLog && message.lostCopies == 0 && !message.destroyed;
        boolean areBacklog = areBacklog(message, later);
        // Topics return to a broker that has failed only when their gateway has the metadata.
        long since = faults.during(ANY, message.sent, to, META_CUT)
                .filter(cut -> limits.brokers() > 1)
                .mapToLong(Disturbance::from)
                .reduce(message.sent, Math::min);
        return Excuse.BROKER_AWAY
                .when(!mustWait
                        && !areBacklog
                        && !awaitsRestart(message, later)
                        && faults.hit(ANY, since, to, BROKER_FAILED))
                // Sessions merge their queues when they read, so the broker can also fail then.
                .or(() -> Excuse.BROKER_UNREADABLE.when(!message.topic.equals(later.message.topic)
                        && !awaitsRestart(message, later)
                        && faults.hit(later.connection, later.at, later.at, BROKER_FAILED)
                        && (!hasOneLog
                                || faults.hit(ANY, later.at, later.at + SECOND / 10, Disturbance.Kind.ORDER_GIVEN_UP))))
                .or(() -> Excuse.LAYOUT_UNKNOWN.when(!hasOneLog && mayMissLayout(message.sent, later.at)))
                .or(() -> Excuse.INDEX_STALLED.when(
                        !hasOneLog && !areBacklog && causes.hasStalledIndex(message.sent, to)))
                .or(() -> Excuse.BROKER_LOST_ENTRY.when(message.entryDestroyed < overtaken.at))
                .or(() -> Excuse.ROUTE_COPY.when(causes.mayBeCopy(overtaken)))
                .or(() -> Excuse.STORED_AFTER_RECONNECT.when(moved && message.qos == 0 && wasHeldByLink(message)))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(moved && message.qos == 0 && mayBeUnchecked(message, to)));
    }

    /** The message had left its gateway before the client connected again, and a gateway cannot take a send back. */
    private boolean wasHeldByLink(Message message) {
        Connection next = message.attempts.get(0).connection().next;
        return next != null
                && message.leftGateway < next.opened
                && next.opened + SECOND < message.firstStored()
                && causes.hitPublisher(message, message.leftGateway, message.leftGateway + SECOND, BROKER_FAILED);
    }

    /**
     * Whether a session had to wait for the broker of the first message. That message was stored once, and in time for each
     * gateway to hear of it. Only one broker has failed since then, and no message would have expired meanwhile.
     */
    private boolean awaitsRestart(Message first, Delivery later) {
        List<Disturbance> failures =
                faults.during(ANY, first.sent, later.at, BROKER_FAILED).toList();
        return failures.size() == 1
                && first.writes.size() == 1
                && first.attempts.size() <= 1
                && first.origin == Message.Origin.CLIENT
                && !first.destroyed
                && first.entryDestroyed == NEVER
                && first.acknowledged
                        < Math.min(later.message.sent, failures.getFirst().from() - SECOND / 10)
                && later.at - failures.getFirst().from() < LONGEST_RESTART
                && later.qos > 0
                && !faults.hitCluster(first.sent, later.at)
                && !faults.hit(ANY, 0, later.at, LAYOUT_CHANGED)
                && Objects.requireNonNull(later.connection.session).deliveries.stream()
                        .noneMatch(each -> each.message.expirySeconds > 0
                                && each.at >= later.at
                                && each.at <= failures.getFirst().to());
    }

    /** Whether both were stored once and in their order, have waited for the client, and could be read. */
    private boolean areBacklog(Message first, Delivery later) {
        Message second = later.message;
        long since = later.connection.opened;
        long readSince = later.dup ? second.sent : since; // an earlier connection has chosen the order
        return Stream.of(first, second)
                        .allMatch(each -> !each.writes.isEmpty()
                                && each.attempts.size() <= 1
                                && !each.destroyed
                                && Collections.max(each.writes) < since - SECOND)
                && Collections.max(first.writes) + SECOND / 500 < Collections.max(second.writes)
                && second.stored.size() == 1
                && !faults.hitRocketMq(ANY, readSince, later.at)
                && causes.clocks(first.sent, later.at).isEmpty();
    }

    /** A gateway holds messages for six seconds without the metadata, and no change passes it by within its lease. */
    private boolean mayMissLayout(long from, long to) {
        long shortest = Math.min(limits.lease().toNanos(), 6 * SECOND) / 2;
        return faults.during(ANY, from, to, META_CUT, GATEWAY_PAUSED)
                .anyMatch(fault ->
                        fault.to() - fault.from() > shortest && faults.hit(ANY, 0, fault.to(), LAYOUT_CHANGED));
    }

    /** A gateway checks a message that it reads after a suspension, if it has the metadata. */
    private boolean mayBeUnchecked(Message message, long to) {
        boolean lacksMetadata = causes.hitPublisher(message, message.sent, to, META_CUT);
        return faults.during(message.attempts.get(0).connection(), message.sent, to, GATEWAY_PAUSED)
                .anyMatch(pause -> lacksMetadata || pause.from() > message.sent);
    }

    /** For a delivery that has left the flow of its publisher and QoS without any fault. */
    Optional<Excuse> notComparable(Session session, Delivery overtaken, Delivery later) {
        Message message = overtaken.message;
        // A subscription that began between two attempts gets only the second copy. At QoS 0, so does a connection.
        // So does any subscriber after the first copy has expired.
        return Excuse.ONLY_SECOND_COPY
                .when(message.stored.size() > 1
                        && ((overtaken.qos == 0 && message.firstStored() < overtaken.connection.accepted)
                                || mayHaveExpired(message, later.at)
                                || session.subscriptions.stream()
                                        .noneMatch(subscription -> isOwedFirstCopy(subscription, overtaken))))
                .or(() -> Excuse.READ_AGAIN.when(message.origin == Message.Origin.SERVICE
                        && session.subscriptions.stream()
                                .filter(each -> each.explains(overtaken))
                                .allMatch(each -> each.granted > message.sent)
                        && (faults.hitLease(ANY, message.sent, overtaken.at)
                                || faults.hit(ANY, message.sent, overtaken.at, BROKER_FAILED))))
                .or(() -> Excuse.QOS_CHANGED.when(
                        !message.topic.equals(later.message.topic) && hasWaitedWithAnotherQos(session, overtaken)));
    }

    /** The lifetime begins anew when the client sends the message again. */
    private static boolean mayHaveExpired(Message message, long at) {
        return message.expirySeconds > 0
                && message.attempts.size() > 1
                && message.sent + message.expirySeconds * SECOND < at;
    }

    /**
     * A subscription with only QoS 0 keeps no message for the next connection. An UNSUBSCRIBE drops what still waits, also if its
     * UNSUBACK is lost.
     */
    private static boolean isOwedFirstCopy(Subscription subscription, Delivery delivery) {
        Message message = delivery.message;
        return LossCheck.isOwed(message, subscription)
                && subscription.cancelRequested > delivery.at
                && (message.firstStored() > delivery.connection.accepted
                        || subscription.qosSince(message, delivery.at).anyMatch(qos -> qos > 0));
    }

    /** Messages of different QoS can overtake each other, also if a SUBSCRIBE makes their QoS equal afterwards. */
    private static boolean hasWaitedWithAnotherQos(Session session, Delivery delivery) {
        return session.subscriptions.stream()
                .filter(subscription -> subscription.explains(delivery))
                .anyMatch(subscription -> subscription
                                .qosSince(delivery.message, delivery.at)
                                .distinct()
                                .count()
                        > 1);
    }

    /** For a message that a broker stored after a later one of its connection. */
    Optional<Excuse> storedLater(Message message, Message later) {
        long to = message.firstStored();
        Connection own = message.attempts.get(0).connection();
        Connection next = own.next;
        return Excuse.BROKER_AWAY
                .when(causes.hitPublisher(message, message.sent, to, BROKER_FAILED)
                        || causes.hasStalledIndex(message.sent, to))
                .or(() -> Excuse.STORED_AFTER_RECONNECT.when(later.origin == Message.Origin.WILL
                        && next != null
                        && next.opened < to
                        && (causes.hitPublisher(message, message.sent, to, NAME_SERVER_FAILED)
                                || (next.opened + SECOND < to && causes.mayAwaitWill(own, to)))))
                .or(() -> Excuse.NO_METADATA.when(
                        message.qos == 2 && later.qos < 2 && causes.hitPublisher(message, message.sent, to, META_CUT)));
    }

    /** For a packet that did not wait for earlier messages. */
    Optional<Excuse> notAwaited(Connection connection, long from, long to) {
        return noRoom(connection, from, to)
                .or(() -> Excuse.BROKER_AWAY.when(
                        faults.hit(connection, from, to, BROKER_FAILED) || causes.hasStalledIndex(from, to)));
    }

    /** The gateway may have found the client's window or socket full. */
    Optional<Excuse> noRoom(Connection connection, long from, long to) {
        long since = from - SECOND / 10; // acknowledgements that were on their way
        int window = limits.window(connection.client);
        return Excuse.CLIENT_STALLED
                .when(connection.isStalled(since, to))
                .or(() -> Excuse.PATH_BROKEN.when(faults.hitPath(connection, from, to)))
                .or(() -> Excuse.WINDOW_FULL.when(pausedForFirstAnswer(connection, since, to)))
                .or(() -> Excuse.WINDOW_FULL.when(connection.windowUses.stream()
                                        .filter(at -> at > since && at < to)
                                        .count()
                                >= window
                        || Objects.requireNonNull(connection.session).deliveries.stream()
                                .anyMatch(large -> large.message.padding > 0 && large.at > since && large.at < to)));
    }

    /** Whether the client had exactly the messages of {@code maxMessagesBeforeFirstAnswer} at some time in a period. */
    private boolean pausedForFirstAnswer(Connection connection, long from, long to) {
        int most = connection.client.isMqtt5() ? 0 : limits.maxBeforeFirstAnswer();
        List<Long> uses = connection.windowUses;
        return most > 0
                && uses.size() >= most
                && uses.get(most - 1) < to
                && (uses.size() == most || uses.get(most) > from);
    }

    /** For a message that is older than the subscription that got it. */
    Optional<Excuse> olderMessage(Message message, Subscription subscription) {
        return Excuse.ROUTE_COPY
                .when(causes.hitPublisher(message, message.sent, storedBy(message), META_CUT))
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
        return causes.addedLater(delivery.message, subscription)
                .or(() -> causes.brokerAway(ANY, delivery.connection.opened, delivery.connection.accepted))
                .or(() -> Excuse.GATEWAY_SUSPENDED.when(causes.hitPublisher(
                        delivery.message, delivery.message.sent, delivery.connection.opened, GATEWAY_PAUSED)));
    }
}
