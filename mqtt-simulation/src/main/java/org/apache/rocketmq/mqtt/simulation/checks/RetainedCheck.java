// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** A new subscription gets the retained message of each topic, and none that was replaced or removed before. */
record RetainedCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        Map<String, List<Message>> topics = history.messages.stream()
                .filter(message -> message.retain)
                .collect(Collectors.groupingBy(message -> message.topic, TreeMap::new, Collectors.toList()));
        for (Session session : history.sessions) {
            for (Delivery delivery : session.deliveries) {
                if (delivery.retained) {
                    List<Message> writes = topics.getOrDefault(delivery.message.topic, List.of());
                    verdict.check(
                            "retained-stale",
                            session.subscriptions.stream()
                                    .anyMatch(subscription -> subscription.explains(delivery)
                                            && possible(writes, subscription).contains(delivery.message)),
                            () -> delivery + " as retained, but was not the retained message");
                }
            }
            for (Subscription subscription : session.subscriptions) {
                if (subscription.type == Subscription.Type.PLAIN && subscription.granted != NEVER) {
                    topics.values().forEach(writes -> expect(subscription, writes));
                }
            }
        }
    }

    private void expect(Subscription subscription, List<Message> writes) {
        boolean lasts = subscription.until() == NEVER && (subscription.qos > 0 || subscription.connection.end == null);
        if (!lasts
                || !subscription.matches(writes.get(0))
                || writes.stream().noneMatch(write -> write.acknowledged < subscription.requested)) {
            return;
        }
        List<Message> possible = possible(writes, subscription);
        if (possible.stream().noneMatch(write -> write.empty)) {
            boolean arrived = possible.stream()
                    .flatMap(write -> write.deliveries.stream())
                    .anyMatch(delivery -> delivery.at > subscription.requested && subscription.explains(delivery));
            verdict.await(
                    "retained-missing",
                    arrived,
                    () -> possible.stream()
                            .filter(write -> write.acknowledged > subscription.requested)
                            .flatMap(write -> excuses.destroyed(write).stream())
                            .findFirst(),
                    () -> subscription + " did not get the retained " + possible.get(0));
        }
    }
    /** The writes to a topic that were not certainly replaced before the SUBSCRIBE. */
    private static List<Message> possible(List<Message> writes, Subscription subscription) {
        return writes.stream()
                .filter(write -> writes.stream()
                        .noneMatch(later -> later.acknowledged < subscription.requested
                                && (write.acknowledged < later.sent || OrderCheck.precedes(write, later))))
                .toList();
    }
}
