// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.FlowPacket;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.apache.rocketmq.mqtt.simulation.history.Times;
import org.jspecify.annotations.Nullable;

/**
 * A device gets nothing at which a library of firmware closes its connection, hangs, or loses or repeats a message,
 * unless MQTT demands it (docs/guides/devices.md). The devices themselves report answers that they have not asked for.
 */
record FirmwareCheck(History history, Excuses excuses, Verdict verdict) {
    /** The time after its CONNACK in which a client that subscribes at once has done so. */
    private static final long AT_ONCE = Times.SECOND / 100;

    private record Completion(Connection connection, long at) {}

    void run() {
        for (Session session : history.sessions) {
            if (session.client.isMqtt()) {
                knownPacketIds(session);
                subAckFirst(session);
                for (Connection connection : session.connections) {
                    qos2Once(connection);
                    freshPacketIds(connection);
                    window(connection);
                    firstAnswer(connection);
                    pubAckFirst(session, connection);
                }
            }
        }
    }

    /** coreMQTT and MQTT-C close at a PUBREL without a message, and coreMQTT at a packet ID that changes its QoS. */
    private void knownPacketIds(Session session) {
        Set<Integer> unreleased = new HashSet<>();
        Map<Integer, Completion> completed = new HashMap<>();
        for (Connection connection : session.connections) {
            for (FlowPacket packet : connection.flowPackets) {
                int id = packet.packetId();
                switch (packet.type()) {
                    case PUBLISH_1 ->
                        verdict.check(
                                "packet-id-in-use",
                                !unreleased.contains(id),
                                () -> describe(connection, packet) + ", before the PUBREL of that ID");
                    case PUBLISH_2 -> unreleased.add(id);
                    case PUBREL -> {
                        if (unreleased.remove(id)) {
                            verdict.pass("pubrel-unknown");
                        } else {
                            unknownRelease(connection, packet, completed.get(id));
                        }
                    }
                    case PUBCOMP -> completed.put(id, new Completion(connection, packet.at()));
                    case PUBACK, PUBREC -> {}
                }
            }
        }
    }

    /** A new connection must repeat a PUBREL whose PUBCOMP the server has not read [MQTT-4.4.0-1]. */
    private void unknownRelease(Connection connection, FlowPacket release, @Nullable Completion last) {
        if (last == null) {
            verdict.check(
                    "pubrel-unknown",
                    false,
                    () -> excuses.repeats()
                            .reservedId(connection, release.at())
                            .or(() -> excuses.repeats().discardedInFlight(connection, 0)),
                    () -> describe(connection, release) + ", which it never had");
            return;
        }
        boolean isEarlier = last.connection() != connection;
        verdict.check(
                "pubrel-unknown",
                isEarlier && last.at() >= last.connection().heardByGateway,
                // A later connection may have given the ID to a message that it never sent.
                () -> excuses.repeats()
                        .completionLost(last.at(), release.at())
                        .or(() -> excuses.repeats().discardedInFlight(connection, last.at()))
                        .filter(excuse -> isEarlier),
                () -> describe(connection, release) + ", which it had completed at " + Times.text(last.at()));
    }

    /** lwmqtt, Paho Embedded C and wolfMQTT hand each PUBLISH to the application, also a repeat of QoS 2. */
    private void qos2Once(Connection connection) {
        Set<Integer> unreleased = new HashSet<>();
        for (FlowPacket packet : connection.flowPackets) {
            if (packet.type() == FlowPacket.Type.PUBLISH_2) {
                verdict.check(
                        "qos2-resent-on-connection",
                        unreleased.add(packet.packetId()),
                        () -> describe(connection, packet) + " for the second time");
            } else if (packet.type() == FlowPacket.Type.PUBREL) {
                unreleased.remove(packet.packetId());
            }
        }
    }

    /** MQTT-C ignores a message of QoS 2 while its buffer has an earlier PUBREC with that ID. No run uses up all IDs. */
    private void freshPacketIds(Connection connection) {
        Set<Integer> received = new HashSet<>();
        Set<Integer> completed = new HashSet<>();
        for (FlowPacket packet : connection.flowPackets) {
            int id = packet.packetId();
            if (packet.type() == FlowPacket.Type.PUBLISH_2) {
                received.add(id);
                verdict.check(
                        "packet-id-reused",
                        !completed.contains(id),
                        () -> describe(connection, packet) + ", which it had completed on this connection");
            } else if (packet.type() == FlowPacket.Type.PUBCOMP && received.contains(id)) {
                completed.add(id);
            }
        }
    }

    /**
     * coreMQTT and MQTT-C have room for a fixed number of unfinished messages [MQTT5-3.3.4-9]. MQTT 3.x has no such
     * rule, and a message that the client ignores stops counting (docs/guides/messages.md).
     */
    private void window(Connection connection) {
        int window = excuses.limits().window(connection.client);
        long countsFor = connection.client.isMqtt5()
                ? NEVER
                : excuses.limits().retryInterval().toNanos();
        Map<Integer, Long> open = new HashMap<>();
        for (FlowPacket packet : connection.flowPackets) {
            switch (packet.type()) {
                case PUBLISH_1, PUBLISH_2 -> {
                    open.putIfAbsent(packet.packetId(), packet.at());
                    long counted = open.values().stream()
                            .filter(since -> packet.at() - since < countsFor)
                            .count();
                    verdict.check(
                            "window-exceeded",
                            counted <= window,
                            () -> describe(connection, packet) + ", beyond its window of " + window);
                }
                case PUBACK, PUBCOMP -> open.remove(packet.packetId());
                case PUBREC, PUBREL -> {}
            }
        }
    }

    /** lwmqtt and Paho Embedded C handle all messages before a SUBACK within its time-out. */
    private void firstAnswer(Connection connection) {
        int most = excuses.limits().maxBeforeFirstAnswer();
        if (most == 0 || connection.client.isMqtt5() || !connection.sessionPresent || connection.requests.isEmpty()) {
            return;
        }
        long answered = connection.requests.stream()
                .mapToLong(each -> each.answered)
                .min()
                .orElseThrow();
        long asked = connection.requests.get(0).sent;
        // A client that has acknowledged a message before it asks gets its whole window: see FirstRequest.
        boolean beginsWithRequest = connection.flowPackets.stream()
                .noneMatch(each -> each.at() < asked
                        && (each.type() == FlowPacket.Type.PUBACK || each.type() == FlowPacket.Type.PUBREC));
        if (beginsWithRequest
                && asked - connection.accepted < AT_ONCE
                && answered - connection.opened < Checks.PROMPT) {
            long before = connection.flowPackets.stream()
                    .filter(each ->
                            each.type() == FlowPacket.Type.PUBLISH_1 || each.type() == FlowPacket.Type.PUBLISH_2)
                    .filter(each -> each.at() < answered)
                    .count();
            verdict.check(
                    "first-answer-buried",
                    before <= most,
                    () -> connection + " got " + before + " messages before its first answer");
        }
    }

    /** Paho Embedded C sets the handler of a filter at the SUBACK, and drops the messages before it. */
    private void subAckFirst(Session session) {
        for (Delivery delivery : session.deliveries) {
            List<Subscription> possible = session.subscriptions.stream()
                    .filter(each -> each.requested < delivery.at && each.explains(delivery))
                    .toList();
            verdict.check(
                    "message-before-suback",
                    possible.isEmpty()
                            || possible.stream()
                                    .anyMatch(each -> each.granted < delivery.at
                                            || each.connection != delivery.connection
                                            || each.type == Subscription.Type.PRIVATE),
                    () -> delivery + ", before the SUBACK of " + possible.get(0));
        }
    }

    /** umqtt.simple hangs if a handler publishes while the library waits for a PUBACK. */
    private void pubAckFirst(Session session, Connection connection) {
        long earlierAnswered = 0;
        for (Message own : history.messages) {
            if (own.qos == 0
                    || own.origin != Message.Origin.CLIENT
                    || own.attempts.stream().noneMatch(attempt -> attempt.connection() == connection)) {
                continue;
            }
            if (own.qos == 1
                    && own.attempts.size() == 1
                    && earlierAnswered < own.sent
                    && own.acknowledged != NEVER
                    && awaitsPubAck(connection, own)
                    && !own.deliveries.isEmpty()
                    && excuses.causes().faults().isHealthy(own.sent, own.acknowledged)) {
                Optional<Delivery> early = session.deliveries.stream()
                        .filter(each ->
                                each.at > own.sent && each.at < own.acknowledged && mayAnswer(each.message, own))
                        .findFirst();
                verdict.check(
                        "answer-before-puback",
                        early.isEmpty(),
                        () -> early.orElseThrow() + ", before the PUBACK of " + own);
            }
            earlierAnswered = Math.max(earlierAnswered, own.acknowledged);
        }
    }

    /** A client that publishes on does not block, and the gateway does not slow it (order.md). */
    private boolean awaitsPubAck(Connection connection, Message own) {
        return history.messages.stream()
                .noneMatch(later -> later.number > own.number
                        && later.qos == 1
                        && later.origin == Message.Origin.CLIENT
                        && later.sent < own.acknowledged
                        && later.attempts.stream().anyMatch(attempt -> attempt.connection() == connection));
    }

    /** Any message may be an answer if it was published after a subscriber had the question. */
    private static boolean mayAnswer(Message message, Message question) {
        return message.origin != Message.Origin.WILL
                && question.deliveries.stream().anyMatch(each -> each.at < message.sent);
    }

    private static String describe(Connection connection, FlowPacket packet) {
        return connection + " got " + packet.type() + " id=" + packet.packetId() + " at " + Times.text(packet.at());
    }
}
