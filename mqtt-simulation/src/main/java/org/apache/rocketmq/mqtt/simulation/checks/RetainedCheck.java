// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.simulation.history.Change;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** A new subscription gets the retained message of each topic, and none that was replaced or removed before. */
record RetainedCheck(History history, Excuses excuses, Verdict verdict) {
    void run() {
        Map<String, List<Message>> topics = history.messages.stream()
                .filter(message -> message.retain && !message.mustBeDiscarded)
                .collect(Collectors.groupingBy(message -> message.topic, TreeMap::new, Collectors.toList()));
        for (Session session : history.sessions) {
            for (Delivery delivery : session.deliveries) {
                if (delivery.retained) {
                    List<Message> writes = topics.getOrDefault(delivery.message.topic, List.of());
                    verdict.check(
                            "retained-stale",
                            session.subscriptions.stream()
                                    .anyMatch(subscription -> subscription.explains(delivery)
                                            && possible(writes, subscription.requested)
                                                    .contains(delivery.message)),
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
        if (!subscription.matches(writes.get(0))) {
            return;
        }
        Connection connection = subscription.connection;
        if (subscription.cancelled < connection.ended) {
            expect(subscription, writes, subscription.requested, subscription.cancelled);
        } else if (subscription.until() == NEVER) {
            if (connection.end == null
                    || (subscription.qos > 0 && subscription.changes.stream().allMatch(change -> change.qos > 0))) {
                expect(subscription, writes, subscription.requested, NEVER);
            }
            for (Change change : subscription.changes) {
                if (change.connection.end == null) { // [MQTT-3.8.4-3]
                    expect(subscription, writes, change.requested, NEVER);
                }
            }
        }
    }

    /** @param cancelled the time of the UNSUBACK, which the message must precede */
    private void expect(Subscription subscription, List<Message> writes, long requested, long cancelled) {
        List<Message> possible = possible(writes, requested);
        if (possible.stream().anyMatch(write -> write.empty)
                || writes.stream()
                        .noneMatch(write -> isRetainedBy(write, requested)
                                || (write.sent < requested
                                        && write.acknowledged != NEVER
                                        && write.isSentOnlyOn(subscription.connection)))) {
            return;
        }
        boolean arrived = possible.stream()
                .flatMap(write -> write.deliveries.stream())
                .anyMatch(delivery ->
                        delivery.at > requested && delivery.at < cancelled && subscription.explains(delivery));
        verdict.await(
                cancelled == NEVER ? "retained-missing" : "unsuback-overtakes",
                arrived,
                () -> possible.stream()
                        .filter(write -> !isRetainedBy(write, requested))
                        .flatMap(write -> excuses.causes().destroyed(write).stream())
                        .findFirst()
                        .or(() -> cancelled == NEVER
                                ? Optional.empty()
                                : excuses.order().noRoom(subscription.connection, requested, cancelled)),
                () -> subscription + " did not get the retained " + possible.get(0) + " for its SUBSCRIBE of "
                        + Times.text(requested));
    }

    /** The writes to a topic that were not certainly replaced before a time. */
    private List<Message> possible(List<Message> writes, long time) {
        List<Message> done =
                writes.stream().filter(write -> isRetainedBy(write, time)).toList();
        return writes.stream()
                .filter(write -> done.stream().noneMatch(later -> replaces(later, write)))
                .toList();
    }

    /** The message of a service is retained when a gateway reads it; the others before they are stored. */
    private boolean isRetainedBy(Message write, long time) {
        return write.origin == Message.Origin.SERVICE
                ? write.acknowledged + Checks.PROMPT < time
                        && excuses.delays().unread(write, time).isEmpty()
                : LossCheck.published(write) < time;
    }

    private boolean replaces(Message later, Message write) {
        if (write.origin == Message.Origin.SERVICE || later.origin == Message.Origin.SERVICE) {
            if (excuses.limits().isUpgrading()
                    && write.origin == Message.Origin.SERVICE
                    && later.origin != Message.Origin.SERVICE
                    && write.writes.stream().anyMatch(copied -> copied > later.sent)) {
                return false; // subscribers get it after the other
            }
            // Wall clocks decide, in whole milliseconds.
            return write.acknowledged + SECOND / 100 < later.sent
                    && excuses.causes().clocks(write.sent, later.acknowledged).isEmpty();
        }
        // A message of QoS 2 takes effect once, even if its client sends it again [MQTT-4.3.3-2].
        boolean isStoredOnce = write.qos == 2 && write.stored.size() == 1 && write.lostCopies == 0;
        return (isStoredOnce ? write.firstStored() : LossCheck.published(write)) < later.sent
                || OrderCheck.precedes(write, later);
    }
}
