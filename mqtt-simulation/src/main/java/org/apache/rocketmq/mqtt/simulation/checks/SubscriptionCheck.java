// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** A client gets only messages that match a subscription of their time, with its QoS, and before they expire. */
record SubscriptionCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        history.sessions.forEach(session -> session.deliveries.forEach(delivery -> check(session, delivery)));
    }

    private void check(Session session, Delivery delivery) {
        Message message = delivery.message;
        List<Subscription> matching = session.subscriptions.stream()
                .filter(subscription -> subscription.explains(delivery)
                        && subscription.requested < delivery.at
                        && !endedBefore(subscription, message))
                .toList();
        verdict.check("not-subscribed", !matching.isEmpty(), () -> delivery + " without a subscription");
        if (matching.isEmpty()) {
            return;
        }
        verdict.check(
                "older-than-subscription",
                message.retain || matching.stream().anyMatch(subscription -> !beganAfter(subscription, message)),
                () -> excuses.order().olderMessage(message, matching.get(0)),
                () -> delivery + ", although it is older than " + matching.get(0));
        verdict.check(
                "wrong-qos",
                matching.stream()
                        .anyMatch(subscription -> subscription.type == Subscription.Type.PRIVATE
                                || !session.client.isMqtt()
                                || subscription
                                        .qosSince(message, delivery.at)
                                        .anyMatch(qos -> delivery.qos == Math.min(message.qos, qos))),
                () -> delivery + " for " + matching.get(0));
        if (message.qos == 0
                && message.isDirect()
                && !delivery.retained
                && message.stored.size() == 1
                && matching.get(0).type == Subscription.Type.PLAIN) {
            verdict.check(
                    "qos0-kept",
                    message.firstStored() + SECOND / 10 > delivery.connection.opened,
                    () -> excuses.order().olderThanConnection(delivery, matching.get(0)),
                    () -> delivery + ", although it is older than this connection");
        }
        if (message.qos > 0
                && message.isDirect()
                && message.stored.size() == 1
                && !delivery.retained
                && !delivery.dup) {
            checkSkipped(session, delivery, matching);
        }
        long expired = LossCheck.published(message) + message.expirySeconds * SECOND + Checks.PROMPT;
        if (message.expirySeconds > 0
                && !delivery.dup
                && message.stored.size() == 1
                && delivery.connection.reads(delivery.at, delivery.at)) {
            verdict.check(
                    "expired",
                    delivery.left < expired,
                    () -> excuses.causes()
                            .clocks(message.sent, delivery.at)
                            .or(() -> excuses.delays().heldUp(delivery)),
                    () -> delivery + ", after its lifetime of " + message.expirySeconds + " s");
        }
    }

    /** A connection skips what was published while a subscription of QoS 0 was away. A higher QoS does not bring it back. */
    private void checkSkipped(Session session, Delivery delivery, List<Subscription> matching) {
        Message message = delivery.message;
        for (Connection earlier : session.connections) {
            long skipped = earlier.accepted + SECOND / 10;
            if (earlier.opened > message.acknowledged
                    && earlier.opened < delivery.connection.opened
                    && earlier.isReceiving(earlier.accepted, skipped)) {
                verdict.check(
                        "skipped-returns",
                        matching.stream()
                                .anyMatch(each -> each.type != Subscription.Type.PLAIN
                                        || each.qosSince(message, skipped).anyMatch(qos -> qos > 0)),
                        () -> excuses.delays()
                                .slow(earlier, message.sent, delivery.at)
                                .or(() -> excuses.order().noRoom(earlier, earlier.accepted, skipped)),
                        () -> delivery + ", although " + earlier + " has skipped it");
            }
        }
    }

    private static boolean endedBefore(Subscription subscription, Message message) {
        return message.sent > subscription.cancelled
                || (message.isDirect()
                        && message.attempts.size() == 1
                        && message.sent > subscription.cancelRequested
                        && subscription.cancelled < message.attempts.get(0).connection().ended
                        && message.attempts.get(0).connection().session == subscription.session);
    }

    private static boolean beganAfter(Subscription subscription, Message message) {
        if (subscription.type != Subscription.Type.PLAIN || !message.isDirect() || message.stored.size() > 1) {
            return false;
        }
        return message.acknowledged < subscription.requested
                || (message.isSentOnlyOn(subscription.connection)
                        && message.sent < subscription.requested
                        && wasFinishedInOrder(message, subscription));
    }

    /**
     * If a connection ends while a PUBLISH and a SUBSCRIBE wait, the subscription is stored at once, and the message
     * enters its queue afterwards. The client learns of that end a moment later.
     */
    private static boolean wasFinishedInOrder(Message message, Subscription subscription) {
        long ended = subscription.connection.ended;
        long published = LossCheck.published(message);
        long listed = message.listed == NEVER ? published : Math.max(published, message.listed);
        return subscription.granted < ended ? published < ended : listed + SECOND / 100 < ended;
    }
}
