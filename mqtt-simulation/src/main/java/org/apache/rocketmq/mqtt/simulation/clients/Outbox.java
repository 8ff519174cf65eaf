// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.NEVER;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.jspecify.annotations.Nullable;

/** The unanswered packets of a session. They are sent again in their order on its next connection [MQTT-4.4.0-1]. */
final class Outbox {
    private static final class Entry {
        final MqttMessageType answer;
        final boolean needsMetadata;
        final Function<Connection, MqttMessage> packet;
        final BiConsumer<MqttLink, Boolean> onAnswer;

        @Nullable
        Request request;

        Entry(
                MqttMessageType answer,
                boolean needsMetadata,
                Function<Connection, MqttMessage> packet,
                BiConsumer<MqttLink, Boolean> onAnswer) {
            this.answer = answer;
            this.needsMetadata = needsMetadata;
            this.packet = packet;
            this.onAnswer = onAnswer;
        }
    }

    private final Environment environment;
    private final Map<Integer, Entry> open = new LinkedHashMap<>();
    private int lastId;

    Outbox(Environment environment) {
        this.environment = environment;
    }

    void publish(MqttLink link, Message message) {
        int id = message.qos == 0 ? 0 : nextId(link);
        Function<Connection, MqttMessage> packet = connection -> {
            message.attempt(connection, environment.now());
            return Packets.publish(message, id);
        };
        boolean needsMetadata = message.retain
                || message.wantsReceipt
                || message.delaySeconds > 0
                || (message.qos == 2 && link.connection.isPersistent());
        BiConsumer<MqttLink, Boolean> finish =
                (current, accepted) -> message.acknowledged = accepted ? environment.now() : NEVER;
        switch (message.qos) {
            case 0 -> link.send(packet.apply(link.connection));
            case 1 -> add(link, id, new Entry(MqttMessageType.PUBACK, needsMetadata, packet, finish));
            default ->
                add(link, id, new Entry(MqttMessageType.PUBREC, needsMetadata, packet, (current, accepted) -> {
                    if (accepted) {
                        add(
                                current,
                                id,
                                new Entry(
                                        MqttMessageType.PUBCOMP,
                                        needsMetadata,
                                        connection -> Packets.reply(MqttMessageType.PUBREL, id),
                                        finish));
                    }
                }));
        }
    }

    void subscribe(MqttLink link, Subscription subscription, int qos, Runnable onGranted) {
        int id = nextId(link);
        add(
                link,
                id,
                new Entry(
                        MqttMessageType.SUBACK,
                        true,
                        connection -> Packets.subscribe(subscription, qos, id),
                        (current, accepted) -> {
                            if (accepted) {
                                onGranted.run();
                            }
                        }));
    }

    void unsubscribe(MqttLink link, Subscription subscription) {
        int id = nextId(link);
        subscription.cancelRequested = environment.now();
        add(
                link,
                id,
                new Entry(
                        MqttMessageType.UNSUBACK,
                        true,
                        connection -> Packets.unsubscribe(subscription, id),
                        (current, accepted) -> subscription.cancelled = environment.now()));
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void resend(MqttLink link) {
        open.values().forEach(entry -> send(link, entry));
    }

    void answer(MqttLink link, MqttMessage packet) {
        Entry entry = open.remove(Packets.packetId(packet));
        if (entry == null || entry.answer != packet.fixedHeader().messageType()) {
            environment.protocolError(link.connection, "an unexpected " + Packets.describe(packet));
            return;
        }
        Request request = Objects.requireNonNull(entry.request);
        request.answer(environment.now());
        // The answer to a repeated PUBREL may say that the packet ID is unknown.
        request.refused = Packets.reasonCode(packet) >= 0x80 && entry.answer != MqttMessageType.PUBCOMP;
        entry.onAnswer.accept(link, !request.refused);
    }

    private void add(MqttLink link, int id, Entry entry) {
        open.put(id, entry);
        send(link, entry);
    }

    private void send(MqttLink link, Entry entry) {
        MqttMessage packet = entry.packet.apply(link.connection);
        entry.request =
                link.connection.ask(packet.fixedHeader().messageType().name(), entry.needsMetadata, environment.now());
        link.send(packet);
    }
    /** Half of the clients take the lowest free ID, which shows whether the server has forgotten its last use. */
    private int nextId(MqttLink link) {
        lastId = link.connection.client.home() % 2 == 0 ? 1 : lastId + 1;
        while (open.containsKey(lastId)) {
            lastId++;
        }
        return lastId;
    }
}
