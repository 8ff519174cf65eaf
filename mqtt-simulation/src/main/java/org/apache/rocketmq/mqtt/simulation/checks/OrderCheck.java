// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;

/** The messages of one publisher and QoS first reach a session in their order, across topics. */
record OrderCheck(History history, Excuses excuses, Verdict verdict) {
    private record Flow(String publisher, int publishedQos, int deliveredQos, String scope) {}

    void run() {
        history.sessions.stream()
                .filter(session -> !GroupCheck.isMember(session))
                .forEach(this::check);
    }
    /** Whether the cluster must keep the order of two messages. */
    static boolean precedes(Message first, Message second) {
        if (first.sent >= second.sent || first.qos != second.qos || !first.publisher.equals(second.publisher)) {
            return false;
        }
        if (first.origin == Message.Origin.SERVICE) {
            return first.acknowledged < second.sent;
        }
        if (!first.isDirect() || !second.isDirect()) {
            return false;
        }
        Connection connection = first.attempts.get(0).connection();
        Connection later = second.attempts.get(0).connection();
        return first.qos == 0 ? connection == later || first.sent < connection.heard : first.acknowledged != NEVER;
    }

    private void check(Session session) {
        boolean replay = session.hasReplay();
        Set<Integer> seen = new HashSet<>();
        Map<Flow, Delivery> newest = new HashMap<>();
        for (Delivery delivery : session.deliveries) {
            Message message = delivery.message;
            if (seen.add(message.number)
                    && !delivery.retained
                    && (message.isDirect() || message.origin == Message.Origin.SERVICE)) {
                Flow flow = new Flow(
                        message.publisher,
                        message.qos,
                        delivery.qos,
                        replay ? message.topic : scope(message, excuses.limits()));
                Delivery before = newest.get(flow);
                if (before != null && precedes(before.message, message)) {
                    verdict.countIfExcusable(
                            "out-of-order", () -> excuses.order().disorder(before, delivery));
                }
                Delivery later = newest.merge(
                        flow, delivery, (one, other) -> one.message.sent > other.message.sent ? one : other);
                verdict.check(
                        "out-of-order",
                        !precedes(message, later.message),
                        () -> excuses.order()
                                .notComparable(session, delivery, later)
                                .or(() -> excuses.order().disorder(delivery, later)),
                        () -> delivery + ", after " + later.message);
            }
        }
    }

    /** Messages keep their order only if this is equal. */
    static String scope(Message message, Limits limits) {
        boolean isOfService = message.origin == Message.Origin.SERVICE;

        String[] levels = message.topic.split("/", -1);
        Set<String> brokerBy = limits.brokers() > 1 ? limits.brokerBy() : Set.of();
        return (isOfService && !message.isInDefaultTopic ? message.parent() : "")
                + (brokerBy.contains("firstLevel") ? "/" + levels[0] : "")
                + (brokerBy.contains("device") ? "/" + levels[message.isPrivate() ? levels.length - 1 : 1] : "");
    }
}
