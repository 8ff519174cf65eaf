// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.rules.GroupRules;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;

/** A shared group, an AMQP queue or a forward gets each message, and gives none out again that is acknowledged. */
record GroupCheck(History history, Excuses excuses, Verdict verdict) {
    static boolean isMember(Session session) {
        return session.subscriptions.stream().anyMatch(subscription -> subscription.type == Subscription.Type.SHARED);
    }

    /** The members of each group, the earliest first. */
    static Collection<List<Subscription>> groups(History history) {
        return history.sessions.stream()
                .flatMap(session -> session.subscriptions.stream())
                .filter(subscription -> subscription.type == Subscription.Type.SHARED)
                .sorted(Comparator.comparingLong(subscription -> subscription.granted))
                .collect(Collectors.groupingBy(subscription -> subscription.filter, TreeMap::new, Collectors.toList()))
                .values();
    }

    static String subject(Subscription member) {
        return switch (member.session.client.protocol()) {
            case AMQP -> "queue";
            case HTTP -> "forward";
            case MQTT3, MQTT5 -> "group";
        };
    }

    void run() {
        groups(history).forEach(this::check);
    }

    private void check(List<Subscription> members) {
        Subscription founder = members.get(0);
        String subject = subject(founder);
        boolean consumed = members.stream().anyMatch(member -> member.granted != NEVER && member.until() == NEVER);
        Map<String, Delivery> previous = new HashMap<>();
        for (Message message : history.messages) {
            List<Delivery> deliveries = message.deliveries.stream()
                    .filter(delivery -> members.stream().anyMatch(member -> member.explains(delivery)))
                    .toList();
            if (consumed
                    && (message.qos > 0 || subject.equals("queue"))
                    && message.expirySeconds == 0
                    && !(message.isRefusedByForward && subject.equals("forward"))
                    && LossCheck.follows(message, founder)) {
                verdict.await(
                        subject + "-lost",
                        deliveries.stream()
                                .anyMatch(delivery ->
                                        !GroupRules.givesOutAgain(delivery.qos) || delivery.acknowledged != NEVER),
                        () -> excuses.losses().groupLoss(message, members),
                        () -> "No consumer of " + founder.filter + " could acknowledge " + message);
            }
            for (int i = 1; i < deliveries.size(); i++) {
                repeat(subject, deliveries.get(i - 1), deliveries.get(i));
            }
            Optional<String> flow = deliveries.size() == 1 ? flowOf(founder, deliveries.get(0)) : Optional.empty();
            if (flow.isPresent()) {
                Delivery later = deliveries.get(0);
                Delivery earlier = previous.put(message.publisher + " " + message.qos + " " + flow.get(), later);
                if (earlier != null && OrderCheck.precedes(earlier.message, message)) {
                    verdict.check(
                            subject + "-out-of-order",
                            earlier.at < later.at,
                            () -> excuses.order().disorder(earlier, later),
                            () -> earlier + ", after " + later);
                }
            }
        }
    }

    /** The deliveries of a publisher and QoS that have the same result keep their order. */
    private Optional<String> flowOf(Subscription group, Delivery delivery) {
        String scope = OrderCheck.scope(delivery.message, excuses.limits());
        return switch (group.session.client.protocol()) {
            case AMQP -> delivery.dup ? Optional.empty() : Optional.of(delivery.connection.opened + scope);
            case HTTP ->
                Optional.of(delivery.message.origin == Message.Origin.SERVICE ? delivery.message.topic + scope : scope);
            case MQTT3, MQTT5 ->
                group.filter.startsWith("$oshare/") && delivery.qos == 1
                        ? Optional.of(delivery.message.topic)
                        : Optional.empty();
        };
    }

    private void repeat(String subject, Delivery first, Delivery second) {
        // A member that reads late can see its copy after the member that got the message in its place.
        boolean returned = GroupRules.givesOutAgain(first.qos)
                && Stream.of(first, second)
                        .anyMatch(delivery ->
                                delivery.isRequeued() || (!delivery.isConfirmed() && delivery.connection.end != null));
        verdict.check(
                subject + (first.qos == 2 ? "-qos2-twice" : "-repeated"),
                returned,
                () -> excuses.repeats()
                        .repeat(first, second, true)
                        .or(() -> first.qos == 2
                                ? Optional.empty()
                                : excuses.delays().heldUp(second)),
                () -> second + ", although " + first.connection + " got it at " + Times.text(first.at));
        if (subject.equals("queue") && first.message.stored.size() == 1) {
            verdict.check(
                    "queue-repeat-unmarked",
                    first.dup || second.dup,
                    () -> excuses.repeats().secondCopy(second),
                    () -> second + " a second time, without `redelivered`");
        }
    }
}
