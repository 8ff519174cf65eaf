// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** A subscription gets each message that is published after it: in the end if it lasts, and promptly without faults. */
record LossCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        history.messages.stream()
                .filter(message -> message.mustBeDiscarded)
                .forEach(message -> verdict.check(
                        "limit-ignored",
                        message.deliveries.isEmpty(),
                        () -> message.deliveries.get(0) + " despite a limit"));
        for (Session session : history.sessions) {
            for (Subscription subscription : session.subscriptions) {
                for (Message message : history.messages) {
                    if (subscription.type != Subscription.Type.SHARED && isOwed(message, subscription)) {
                        check(message, subscription);
                    }
                }
            }
        }
    }
    /** When the cluster had certainly taken the message. */
    static long published(Message message) {
        return message.origin == Message.Origin.SERVICE || (message.isDirect() && message.qos > 0)
                ? message.acknowledged
                : message.firstStored();
    }

    static boolean isOwed(Message message, Subscription subscription) {
        return message.sent < subscription.until() && follows(message, subscription);
    }
    /** Whether a matching message was published after the subscription began. */
    static boolean follows(Message message, Subscription subscription) {
        if (message.empty
                || message.mustBeDiscarded
                || subscription.granted == NEVER
                || published(message) == NEVER
                || !subscription.matches(message)) {
            return false;
        }
        if (message.origin == Message.Origin.WILL) {
            return Math.min(message.attempts.get(0).connection().heard, message.firstStored()) > subscription.granted;
        }
        boolean pipelined = subscription.session.client.isMqtt()
                && message.isSentOnlyOn(subscription.connection)
                && subscription.granted < subscription.connection.ended;
        return subscription.type == Subscription.Type.REPLAY
                || message.sent > (pipelined ? subscription.requested : subscription.granted);
    }

    private void check(Message message, Subscription subscription) {
        long arrived = arrival(message, subscription);
        boolean kept = subscription.keeps(message);
        // A message of QoS 0 is only for the connection of its time.
        List<Connection> connections = subscription.session.connections.stream()
                .filter(connection -> kept
                        || connection.accepted < message.sent
                        || (message.isDirect() && message.isSentOnlyOn(connection)))
                .toList();
        Supplier<Optional<Excuse>> excuse = () -> excuses.losses().loss(message, subscription);
        if (message.expirySeconds == 0
                && subscription.until() == NEVER
                && (kept || connections.stream().anyMatch(connection -> connection.end == null))) {
            verdict.await(
                    kept ? "lost" : "lost-qos0",
                    arrived != NEVER,
                    excuse,
                    () -> message + " never reached " + subscription);
            if (arrived == NEVER) {
                return;
            }
        } else if (message.expirySeconds == 0 && arrived == NEVER) {
            gap(message, subscription, connections, excuse);
        }
        for (Connection connection : connections) {
            long from = Math.max(Math.max(published(message), subscription.granted), connection.accepted);
            if (isReceiving(message, subscription, connection, from)) {
                checkTime(message, subscription, connection, from, excuse);
                return;
            }
        }
    }

    /** A fault only postpones the limit, to the first time without an excuse. */
    private void checkTime(
            Message message,
            Subscription subscription,
            Connection connection,
            long due,
            Supplier<Optional<Excuse>> loss) {
        long arrived = arrival(message, subscription);
        LongFunction<Optional<Excuse>> delay =
                from -> excuses.forWait(from, from + Checks.PROMPT, waiting(message, List.of(connection)))
                        .delays()
                        .delay(message, subscription, connection, from, from + Checks.PROMPT);
        long postponed = due;
        while (arrived > postponed + Checks.PROMPT
                && isReceiving(message, subscription, connection, postponed)
                && delay.apply(postponed).isPresent()) {
            postponed += SECOND;
        }
        boolean isOverdue =
                arrived > postponed + Checks.PROMPT && isReceiving(message, subscription, connection, postponed);
        verdict.check(
                "delivery-late",
                arrived <= due + Checks.PROMPT,
                () -> loss.get().or(() -> isOverdue ? Optional.empty() : delay.apply(due)),
                () -> message + " was due for " + subscription + " at " + Times.text(due) + ", and came at "
                        + Times.text(arrived));
    }

    /** The connections that have published a message, with those that should get it. */
    static List<Connection> waiting(Message message, List<Connection> receivers) {
        return Stream.concat(
                        message.attempts.stream()
                                .filter(each -> message.isDirect())
                                .map(Message.Attempt::connection),
                        receivers.stream())
                .toList();
    }

    /** Whether a connection could take a message during the whole limit that begins at a time. */
    private boolean isReceiving(Message message, Subscription subscription, Connection connection, long from) {
        long to = from + Checks.PROMPT;
        boolean alive = message.expirySeconds == 0 || to < message.sent + message.expirySeconds * SECOND;
        return alive && to < Math.min(subscription.until(), history.now()) && connection.isReceiving(from, to);
    }
    /** A subscription that has ended may lack its last messages, but none before one that it got. */
    private void gap(
            Message message,
            Subscription subscription,
            List<Connection> connections,
            Supplier<Optional<Excuse>> excuse) {
        Optional<Delivery> later = subscription.session.deliveries.stream()
                .filter(delivery -> !delivery.retained
                        && delivery.at < subscription.until()
                        && delivery.message.topic.equals(message.topic)
                        // A service's messages have an order only within one RocketMQ topic.
                        && delivery.message.isInDefaultTopic == message.isInDefaultTopic
                        && subscription.explains(delivery)
                        && connections.contains(delivery.connection)
                        && OrderCheck.precedes(message, delivery.message))
                .findFirst();
        verdict.check(
                "skipped",
                later.isEmpty(),
                () -> excuse.get()
                        .or(() -> later.flatMap(next -> {
                            Delivery missing = new Delivery(message, next.connection, next.qos, NEVER);
                            missing.subscriptionId = next.subscriptionId;
                            return excuses.order().disorder(missing, next);
                        })),
                () -> message + " never reached " + subscription + ", but " + later.orElseThrow());
    }

    static long arrival(Message message, Subscription subscription) {
        for (Delivery delivery : message.deliveries) {
            if (subscription.explains(delivery)) {
                return delivery.at;
            }
        }
        return NEVER;
    }
}
