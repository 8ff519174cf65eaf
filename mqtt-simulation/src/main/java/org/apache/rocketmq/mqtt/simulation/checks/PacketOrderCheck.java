// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Change;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** The packets of a connection take effect in their order. {@link LossCheck} and {@link SubscriptionCheck} tell which messages a subscription gets. */
record PacketOrderCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        for (Session session : history.sessions) {
            List<Subscription> plain = session.subscriptions.stream()
                    .filter(subscription -> subscription.type == Subscription.Type.PLAIN)
                    .toList();
            for (Connection connection : session.connections) {
                List<Message> own = history.messages.stream()
                        .filter(message ->
                                message.isDirect() && message.isSentOnlyOn(connection) && !message.stored.isEmpty())
                        .toList();
                storedInOrder(own);
                groupInOrder(own);
                willLast(connection, own);
                earlierWillsFirst(connection, own);
                plain.forEach(subscription -> ownMessagesFirst(subscription, own));
                backlogFirst(session, connection);
            }
            plain.forEach(this::subscribedAtEnd);
            plain.forEach(this::unsubscribedAtEnd);
        }
    }

    private void storedInOrder(List<Message> own) {
        Map<String, Message> previous = new HashMap<>();
        for (Message message : own) {
            Message earlier = previous.put(message.topic, message);
            if (earlier != null && (earlier.qos == 2 || earlier.qos == message.qos)) {
                verdict.check(
                        "stored-out-of-order",
                        earlier.firstStored() < message.firstStored(),
                        () -> excuses.order().storedLater(earlier, message),
                        () -> earlier + " was stored after " + message);
            }
        }
    }

    /** With {@code queueBy=publisher}, consumers of RocketMQ have the order of a client across its topics and QoS. */
    private void groupInOrder(List<Message> own) {
        Map<List<String>, Message> previous = new HashMap<>();
        for (Message message : own) {
            Message.Queue queue = message.queueOfGroup;
            Message earlier = queue == null
                    ? null
                    : previous.put(List.of(queue.topic(), OrderCheck.scope(message, excuses.limits())), message);
            if (earlier != null) {
                verdict.check(
                        "message-group-in-two-queues",
                        Objects.equals(earlier.queueOfGroup, queue),
                        () -> earlier + " is in another queue than " + message);
                verdict.check(
                        "message-group-out-of-order",
                        earlier.firstStored() < message.firstStored(),
                        () -> excuses.order().storedLater(earlier, message),
                        () -> earlier + " was stored after " + message);
            }
        }
    }

    private void willLast(Connection connection, List<Message> own) {
        Message will = connection.will;
        if (will != null && connection.end == Connection.End.CLOSED && !connection.mayBeOvertaken()) {
            for (Message message : own) {
                verdict.check(
                        "will-overtakes",
                        message.firstStored() < will.firstStored(),
                        () -> excuses.order()
                                .storedLater(message, will)
                                .or(() -> excuses.connections().endUnseen(connection)),
                        () -> message + " was stored after the " + will);
            }
        }
    }

    private void earlierWillsFirst(Connection connection, List<Message> own) {
        if (own.isEmpty()) {
            return;
        }
        Message first =
                own.stream().min(Comparator.comparingLong(Message::firstStored)).orElseThrow();
        for (Connection earlier : history.connections) {
            Message will = earlier.will;
            if (will != null
                    && will.firstStored() != NEVER
                    && earlier.client.equals(connection.client)
                    && earlier.accepted < connection.opened) {
                verdict.check(
                        "will-follows-return",
                        will.firstStored() < first.firstStored(),
                        () -> excuses.wills().afterReturn(earlier, connection),
                        () -> "The " + will + " was stored after " + first + " of a later connection");
            }
        }
    }

    private void ownMessagesFirst(Subscription subscription, List<Message> own) {
        for (Message message : own) {
            if (message.expirySeconds == 0 && LossCheck.isOwed(message, subscription)) {
                arrivesBefore(message, subscription, subscription.cancelRequested, subscription.cancelled);
                int qos = subscription.qos;
                for (Change change : subscription.changes) {
                    if (change.qos != qos) {
                        arrivesBefore(message, subscription, change.requested, change.granted);
                    }
                    qos = change.qos;
                }
            }
        }
    }

    private void arrivesBefore(Message message, Subscription subscription, long requested, long answered) {
        Connection connection = message.attempts.get(0).connection();
        if (message.sent < requested && answered < connection.ended) {
            verdict.check(
                    "answer-overtakes",
                    LossCheck.arrival(message, subscription) < answered,
                    () -> excuses.losses()
                            .loss(message, subscription)
                            .or(() -> excuses.order().notAwaited(connection, requested, answered))
                            .or(() -> excuses.losses().refused(message, answered)),
                    () -> message + " had not arrived when " + subscription + " was changed or ended at "
                            + Times.text(answered));
        }
    }

    private void backlogFirst(Session session, Connection connection) {
        Optional<Delivery> retained = session.deliveries.stream()
                .filter(delivery -> delivery.retained
                        && delivery.connection == connection
                        && session.subscriptions.stream()
                                .noneMatch(older -> older.requested < connection.opened && older.explains(delivery)))
                .findFirst();
        if (retained.isEmpty()) {
            return;
        }
        for (Subscription subscription : session.subscriptions) {
            for (Message message : history.messages) {
                if (subscription.type == Subscription.Type.PLAIN
                        && message.isDirect()
                        && message.acknowledged < connection.opened
                        && LossCheck.isOwed(message, subscription)) {
                    long arrived = LossCheck.arrival(message, subscription);
                    // A message that was not kept for the session can come as a retained one.
                    boolean hasWaited = message.deliveries.stream()
                            .anyMatch(each -> each.at == arrived && !each.retained && subscription.explains(each));
                    if (hasWaited && arrived > connection.opened && arrived < connection.ended) {
                        verdict.check(
                                "retained-overtakes",
                                arrived < retained.get().at,
                                () -> excuses.causes()
                                        .addedLater(message, subscription)
                                        .or(() -> excuses.order()
                                                .notAwaited(connection, connection.accepted, retained.get().at)),
                                () -> retained.get() + " as retained, before the waiting " + message);
                    }
                }
            }
        }
    }

    /** A SUBSCRIBE takes effect although its client leaves without the SUBACK. */
    private void subscribedAtEnd(Subscription subscription) {
        Connection connection = subscription.connection;
        if (connection.end != Connection.End.DISCONNECTED || subscription.until() != NEVER) {
            return;
        }
        long begun = connection.ended + SECOND;
        for (Message message : history.messages) {
            if (message.isDirect()
                    && message.sent > begun
                    && message.acknowledged < subscription.granted
                    && !message.empty
                    && message.expirySeconds == 0
                    && subscription.matches(message)
                    && subscription.keeps(message)) {
                verdict.await(
                        "subscribe-ignored",
                        LossCheck.arrival(message, subscription) != NEVER,
                        () -> excuses.losses()
                                .loss(message, subscription)
                                .or(() -> excuses.causes().noService(connection, true, subscription.requested, begun))
                                .or(() -> stillWaits(connection, message.sent)),
                        () -> message + " never reached " + subscription + ", whose SUBSCRIBE preceded a DISCONNECT");
            }
        }
    }

    /** A SUBSCRIBE waits behind earlier packets, but not beyond the client's next CONNACK. */
    private Optional<Excuse> stillWaits(Connection connection, long time) {
        return connection.next != null && connection.next.accepted < time
                ? Optional.empty()
                : excuses.connections().openRequest(connection, time);
    }

    /** The same for an UNSUBSCRIBE. */
    private void unsubscribedAtEnd(Subscription subscription) {
        Session session = subscription.session;
        for (Connection connection : history.connections) {
            if (!connection.client.equals(session.client)
                    || connection.end != Connection.End.DISCONNECTED
                    || subscription.cancelRequested < connection.opened
                    || subscription.cancelRequested > connection.ended
                    || subscription.cancelled < connection.ended) {
                continue;
            }
            long ended = connection.ended + SECOND;
            Optional<Delivery> unwanted = session.deliveries.stream()
                    .filter(delivery -> delivery.message.isDirect()
                            && delivery.message.sent > ended
                            && session.subscriptions.stream()
                                    .allMatch(each -> each.explains(delivery) == (each == subscription)))
                    .findFirst();
            verdict.check(
                    "unsubscribe-ignored",
                    unwanted.isEmpty(),
                    () -> excuses.causes().noService(connection, true, subscription.cancelRequested, ended),
                    () -> unwanted.orElseThrow() + " for " + subscription
                            + ", whose UNSUBSCRIBE preceded a DISCONNECT");
        }
    }
}
