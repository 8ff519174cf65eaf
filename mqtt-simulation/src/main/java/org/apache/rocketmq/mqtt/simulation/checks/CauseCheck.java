// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;
import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** The rules that hold between clients, on a healthy system and for what one broker stores. {@link OrderCheck} has that of services. */
record CauseCheck(History history, Excuses excuses, Verdict verdict) {
    /** The latest deliveries before a message are the likeliest to be overtaken. */
    private static final int CAUSES = 8;

    /** The time in which a gateway learns that its write is stored. */
    private static final long ANSWER = SECOND / 10;

    void run() {
        for (Session session : history.sessions) {
            if (session.client.isMqtt() && !GroupCheck.isMember(session) && !session.hasReplay()) {
                causesFirst(session);
                session.connections.forEach(connection -> backlogFirst(session, connection));
                session.subscriptions.forEach(this::retainedFirst);
            }
        }
        byTopic(message -> message.retain).values().forEach(this::oneValue);
        byTopic(message -> message.topic.endsWith(Message.JOB_FOR_EACH_MEMBER))
                .values()
                .forEach(this::idleMembersFirst);
    }

    private Map<String, List<Message>> byTopic(Predicate<Message> test) {
        return history.messages.stream()
                .filter(test)
                .collect(Collectors.groupingBy(message -> message.topic, TreeMap::new, Collectors.toList()));
    }

    private boolean isHealthy(long from, long to) {
        return excuses.causes().faults().isHealthy(from, to);
    }

    private static boolean shareBroker(Message one, Message other) {
        return one.brokers.size() == 1 && one.brokers.equals(other.brokers) && !one.namesQueues && !other.namesQueues;
    }

    private void causesFirst(Session recorder) {
        Map<Message, Delivery> first = new LinkedHashMap<>();
        recorder.deliveries.stream()
                .filter(each -> !each.retained)
                .forEach(each -> first.putIfAbsent(each.message, each));
        first.forEach((effect, arrival) -> {
            for (Message cause : causesOf(effect)) {
                Delivery other = first.get(cause);
                if (other != null
                        && other.qos == arrival.qos
                        && isHealthy(cause.sent, Math.max(other.at, arrival.at))) {
                    verdict.check(
                            "effect-before-cause",
                            other.at < arrival.at,
                            () -> excuses.order().notComparable(recorder, other, arrival),
                            () -> arrival + ", before its cause " + cause);
                }
            }
        });
    }

    private static List<Message> causesOf(Message effect) {
        Connection connection = effect.isDirect() && !effect.attempts.isEmpty()
                ? effect.attempts.get(0).connection()
                : null;
        if (connection == null
                || connection.session == null
                || !connection.client.isMqtt()
                || connection.session.hasReplay()) {
            return List.of();
        }
        List<Message> causes = new ArrayList<>();
        List<Delivery> got = connection.session.deliveries;
        for (int i = got.size() - 1; i >= 0 && causes.size() < CAUSES; i--) {
            Delivery each = got.get(i);
            if (each.at < effect.sent
                    && !each.retained
                    && each.message.qos == effect.qos
                    && shareBroker(each.message, effect)) {
                causes.add(each.message);
            }
        }
        return Collections.unmodifiableList(causes);
    }

    private void backlogFirst(Session session, Connection connection) {
        long answered = connection.requests.stream()
                .filter(request -> !request.packet.equals("CONNECT") && !request.isPing())
                .mapToLong(request -> request.answered)
                .min()
                .orElse(NEVER);
        if (!connection.sessionPresent || answered == NEVER) {
            return;
        }
        for (Delivery delivery : session.deliveries) {
            Message message = delivery.message;
            if (delivery.connection == connection
                    && !delivery.retained
                    && !delivery.dup
                    && waitsSince(message) < connection.opened
                    && isHealthy(message.sent, answered)) {
                verdict.check(
                        "answer-before-backlog",
                        delivery.at < answered,
                        () -> excuses.order().noRoom(connection, connection.accepted, answered),
                        () -> delivery + ", after the first answer");
            }
        }
    }

    private static long waitsSince(Message message) {
        if (message.origin == Message.Origin.SERVICE && message.listed != NEVER) {
            return message.listed + ANSWER;
        }
        return message.isDirect() ? message.acknowledged : NEVER;
    }

    /** Only MQTT 5.0 tells the subscription of a message. */
    private void retainedFirst(Subscription subscription) {
        if (!subscription.session.client.isMqtt5() || !subscription.changes.isEmpty()) {
            return;
        }
        boolean hasLive = false;
        for (Delivery delivery : subscription.session.deliveries) {
            if (delivery.connection == subscription.connection && !delivery.dup && subscription.explains(delivery)) {
                hasLive |= !delivery.retained;
                if (delivery.retained && isHealthy(subscription.requested, delivery.at)) {
                    verdict.check(
                            "live-before-retained", !hasLive, () -> delivery + " as retained, after a live message");
                }
            }
        }
    }

    /** Compares what the first newcomer got after the last write with what the earlier subscribers had then. */
    private void oneValue(List<Message> writes) {
        long from = writes.stream().mapToLong(write -> write.sent).min().orElseThrow();
        long quiet = writes.stream().mapToLong(CauseCheck::finished).max().orElseThrow();
        Delivery kept = writes.stream()
                .flatMap(write -> write.deliveries.stream())
                .filter(each -> each.retained && !each.dup && isNewcomer(each.connection, quiet))
                .min(Comparator.comparingLong(each -> each.at))
                .orElse(null);
        long to = kept != null ? kept.at : foundCleared(writes, quiet);
        if (to == NEVER || !isHealthy(from, to) || !writes.stream().allMatch(write -> isOrdered(write, writes))) {
            return;
        }
        Map<Connection, Delivery> last = new LinkedHashMap<>();
        writes.stream()
                .flatMap(write -> write.deliveries.stream())
                .filter(each -> !each.dup)
                .sorted(Comparator.comparingLong(each -> each.at))
                .forEach(each -> last.put(each.connection, each));
        last.forEach((connection, delivery) -> {
            if (connection.isReceiving(from, to)
                    && Objects.requireNonNull(connection.session).subscriptions.stream()
                            .anyMatch(each -> each.type == Subscription.Type.PLAIN
                                    && each.explains(delivery)
                                    && each.granted < from
                                    && each.until() > to)) {
                boolean isCleared = connection.cleared.getOrDefault(delivery.message.topic, 0L) > delivery.at;
                verdict.check(
                        "retained-differs",
                        kept == null ? isCleared : !isCleared && delivery.message == kept.message,
                        () -> delivery + (isCleared ? " before an empty message" : " last") + ", but "
                                + (kept == null ? "nothing" : kept.message) + " is retained");
            }
        });
    }

    /** An empty message has no number, so its writes are unknown. */
    private static long finished(Message write) {
        if (!write.empty) {
            return write.writes.isEmpty() ? NEVER : Collections.max(write.writes);
        }
        return write.acknowledged == NEVER || write.origin != Message.Origin.SERVICE
                ? write.acknowledged
                : write.acknowledged + Checks.PROMPT;
    }

    private static boolean isNewcomer(Connection connection, long quiet) {
        return connection.opened - SECOND > quiet && !connection.sessionPresent;
    }

    /** When the first newcomer that has stayed for a second found the topic empty. */
    private long foundCleared(List<Message> writes, long quiet) {
        return writes.stream().noneMatch(write -> write.empty)
                ? NEVER
                : history.sessions.stream()
                        .filter(session -> session.client.isMqtt())
                        .flatMap(session -> session.subscriptions.stream())
                        .filter(each -> each.type == Subscription.Type.PLAIN
                                && each.matches(writes.get(0))
                                && isNewcomer(each.connection, quiet)
                                && each.granted < Math.min(each.until(), history.now()) - SECOND
                                && each.connection.isReceiving(each.granted, each.granted + SECOND))
                        .mapToLong(each -> each.granted + SECOND)
                        .min()
                        .orElse(NEVER);
    }

    private boolean isOrdered(Message write, List<Message> all) {
        return !write.mustBeDiscarded
                && (write.empty
                        ? excuses.limits().brokers() == 1 && !write.namesQueues
                        : all.stream().allMatch(other -> other.empty || shareBroker(write, other)));
    }

    private void idleMembersFirst(List<Message> jobs) {
        if (jobs.get(jobs.size() - 1).sent - jobs.get(0).sent <= SECOND / 2) {
            return; // the publisher was away, and has sent its batches together
        }
        Map<Connection, Delivery> last = new HashMap<>();
        for (Message job : jobs) {
            for (Delivery delivery : job.deliveries) {
                if (Objects.requireNonNull(delivery.connection.session).subscriptions.stream()
                                .anyMatch(each -> each.filter.endsWith(job.topic))
                        && isHealthy(jobs.get(0).sent - SECOND, delivery.at)) {
                    Delivery before = last.put(delivery.connection, delivery);
                    verdict.check(
                            "idle-member-passed",
                            before == null || job.sent - before.message.sent > SECOND / 2,
                            () -> delivery + ", although another member was idle");
                }
            }
        }
    }
}
