// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.jspecify.annotations.Nullable;

/** An acknowledged message does not come again. Any other does, with DUP and its packet ID [MQTT-4.4.0-1]. */
record RepeatCheck(History history, Excuses excuses, Verdict verdict) {
    private record Key(int message, int subscription) {}

    void run() {
        history.sessions.stream()
                .filter(session -> !GroupCheck.isMember(session))
                .forEach(this::check);
    }

    private void check(Session session) {
        Map<Key, Delivery> latest = new LinkedHashMap<>();
        for (Delivery delivery : session.deliveries) {
            if (!delivery.retained && !mayHaveLostItsId(session, delivery)) {
                compare(latest.put(new Key(delivery.message.number, delivery.subscriptionId), delivery), delivery);
            }
        }
        for (Delivery delivery : session.deliveries) {
            if (delivery.qos == 1
                    && !delivery.retained
                    && delivery.acknowledged == NEVER
                    && delivery.connection.end != null
                    && !delivery.message.hasDeadLetter
                    && delivery.message.expirySeconds == 0
                    && session.subscriptions.stream()
                            .filter(subscription -> subscription.explains(delivery))
                            .allMatch(subscription -> subscription.until() == NEVER)) {
                boolean done = delivery.message.deliveries.stream()
                        .anyMatch(other -> other.connection.session == session
                                && (other.at > delivery.at || other.acknowledged != NEVER));
                verdict.await(
                        "not-resent",
                        done,
                        () -> excuses.losses().notResent(delivery.message),
                        () -> delivery + ", was not acknowledged, and did not come again");
            }
        }
    }

    private void compare(@Nullable Delivery first, Delivery second) {
        String kind = second.qos == 2 ? "qos2-twice" : "repeated";
        if (first == null) {
            verdict.pass(kind);
            return;
        }
        Supplier<Optional<Excuse>> excuse = () -> excuses.repeats().repeat(first, second, false);
        String before =
                "it came at " + Times.text(first.at) + " and was acknowledged at " + Times.text(first.acknowledged);
        if (first.qos == 1 && first.connection != second.connection && !first.isConfirmed()) {
            verdict.check(
                    "resend-changed",
                    second.dup && second.packetId == first.packetId,
                    excuse,
                    () -> second + " without DUP or with another packet ID; " + before);
        } else {
            verdict.check(kind, false, excuse, () -> second + ", although " + before);
        }
    }

    /** A resend for a subscription that has ended has no Subscription Identifier, or that of a later subscription. */
    private static boolean mayHaveLostItsId(Session session, Delivery delivery) {
        return session.client.isMqtt5()
                && delivery.dup
                && session.subscriptions.stream()
                        .anyMatch(ended -> ended.id != delivery.subscriptionId
                                && ended.explains(delivery)
                                && delivery.message.sent < ended.cancelled);
    }
}
