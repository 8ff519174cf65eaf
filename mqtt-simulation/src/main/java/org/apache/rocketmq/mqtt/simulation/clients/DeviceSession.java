// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.ClientSession;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.FlowPacket;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Request;
import org.apache.rocketmq.mqtt.simulation.history.Session;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;
import org.jspecify.annotations.Nullable;

/** A device's side of a {@link ClientSession}: reads and writes its packets, and records them in the history. */
final class DeviceSession {

    /** The subject of a request. */
    private static final class Asked {
        final boolean needsMetadata;
        /** Sends its first packet with a packet ID. */
        final IntConsumer send;

        final Runnable onAccepted;

        @Nullable
        Request latest;

        Asked(boolean needsMetadata, IntConsumer send, Runnable onAccepted) {
            this.needsMetadata = needsMetadata;
            this.send = send;
            this.onAccepted = onAccepted;
        }
    }

    final Session session;
    final Map<String, Subscription> subscriptions = new HashMap<>();
    private final Environment environment;
    private final Acknowledgements acknowledgements;
    private final ClientSession<Asked> state;
    /** Of the unreleased messages, by packet ID. */
    private final Map<Integer, byte[]> payloads = new HashMap<>();

    private final Map<Integer, Delivery> unreleased = new HashMap<>();
    private int releases;

    private MqttLink link;

    DeviceSession(MqttLink link, Acknowledgements acknowledgements) {
        this.link = link;
        this.environment = link.environment;
        this.acknowledgements = acknowledgements;
        state = new ClientSession<>(link.connection.client.home() % 2 == 0, this::send);
        session = environment.history().newSession(link.connection.client);
        session.attach(link.connection);
    }

    void resume(MqttLink next) {
        link = next;
        session.attach(link.connection);
        state.resume(true, ClientSession.MOST_PACKET_IDS);
        state.repeat(answer -> true);
    }

    boolean isIdle() {
        return state.unfinished() == 0;
    }

    void publish(Message message) {
        boolean needsMetadata = message.retain
                || message.wantsReceipt
                || message.delaySeconds > 0
                || (message.qos == 2 && link.connection.isPersistent());
        if (message.qos == 0) {
            link.publish(message, 0);
        } else {
            Asked asked = new Asked(
                    needsMetadata, id -> link.publish(message, id), () -> message.acknowledged = environment.now());
            state.request(asked, ClientSession.answerTo(message.qos));
        }
    }

    void subscribe(Subscription subscription, int qos, Runnable onGranted) {
        List<ClientPackets.Filter> filters = List.of(new ClientPackets.Filter(subscription.filter, qos));
        IntConsumer send = id -> link.send("SUBSCRIBE id=" + id, link.packets.subscribe(id, subscription.id, filters));
        state.request(new Asked(true, send, onGranted), ServerPacket.SUBACK);
    }

    void unsubscribe(Subscription subscription) {
        subscription.cancelRequested = environment.now();
        IntConsumer send =
                id -> link.send("UNSUBSCRIBE id=" + id, link.packets.unsubscribe(id, List.of(subscription.filter)));
        state.request(new Asked(true, send, () -> subscription.cancelled = environment.now()), ServerPacket.UNSUBACK);
    }

    private void send(Asked asked, int id, int answer, boolean dup) {
        // In the order of MQTT's types, each request but a PUBLISH of QoS 2 stands before its answer.
        int type = answer == ServerPacket.PUBREC ? ServerPacket.PUBLISH : answer - 1;
        asked.latest = link.connection.ask(ServerPacket.name(type), asked.needsMetadata, environment.now());
        if (type == ServerPacket.PUBREL) {
            link.acknowledge(type, id);
        } else {
            asked.send.accept(id);
        }
    }

    void answer(MqttMessage packet) {
        int type = packet.fixedHeader().messageType().value();
        int id = DecodedPackets.packetId(packet);
        Asked asked = state.awaiting(type, id);
        if (asked == null) {
            environment.protocolError(link.connection, "an unexpected " + DecodedPackets.describe(packet));
            return;
        }
        // The answer to a repeated PUBREL may say that the packet ID is unknown.
        int code = type == ServerPacket.PUBCOMP ? 0 : DecodedPackets.reasonCode(packet);
        Request request = Objects.requireNonNull(asked.latest);
        request.answer(environment.now());
        request.refused = code >= ClientSession.FIRST_ERROR;
        if (state.finish(id, code) && !request.refused) {
            asked.onAccepted.run();
        }
    }

    void receive(MqttPublishMessage packet) {
        int qos = packet.fixedHeader().qosLevel().value();
        int id = packet.variableHeader().packetId();
        byte[] payload = ByteBufUtil.getBytes(packet.payload());
        if (qos == 0 && packet.fixedHeader().isDup()) { // [MQTT-3.3.1-2]
            environment.protocolError(link.connection, DecodedPackets.describe(packet));
        }
        boolean isNew = state.receive(qos, id);
        if (isNew && qos == 2) {
            payloads.put(id, payload);
        } else if (!isNew && !Arrays.equals(payloads.get(id), payload)) {
            environment.protocolError(
                    link.connection, DecodedPackets.describe(packet) + " while another message of QoS 2 had this ID");
        }
        Optional<Delivery> delivery = isNew ? record(link.connection, packet, payload) : Optional.empty();
        if (qos == 2) {
            delivery.ifPresent(arrival -> unreleased.put(id, arrival));
        }
        if (qos > 0) {
            link.connection.windowUses.add(environment.now());
            note(qos == 1 ? FlowPacket.Type.PUBLISH_1 : FlowPacket.Type.PUBLISH_2, id);
            acknowledgements.send(id, qos, () -> {
                delivery.ifPresent(arrival -> arrival.acknowledged = environment.now());
                note(qos == 1 ? FlowPacket.Type.PUBACK : FlowPacket.Type.PUBREC, id);
                link.acknowledge(ClientSession.answerTo(qos), id);
            });
        }
    }

    void release(int id) {
        if (state.release(id)) {
            payloads.remove(id);
            Optional.ofNullable(unreleased.remove(id)).ifPresent(arrival -> arrival.released = ++releases);
        }
        link.connection.windowUses.add(environment.now());
        note(FlowPacket.Type.PUBREL, id);
        note(FlowPacket.Type.PUBCOMP, id);
        link.acknowledge(ServerPacket.PUBCOMP, id);
    }

    private void note(FlowPacket.Type type, int id) {
        link.connection.flowPackets.add(new FlowPacket(type, id, environment.now()));
    }

    private Optional<Delivery> record(Connection connection, MqttPublishMessage packet, byte[] payload) {
        if (payload.length == 0 && !packet.fixedHeader().isDup()) {
            connection.cleared.put(packet.variableHeader().topicName(), environment.now());
        }
        return environment
                .identify(connection, packet.variableHeader().topicName(), payload)
                .map(message -> {
                    Delivery delivery = new Delivery(
                            message, connection, packet.fixedHeader().qosLevel().value(), environment.now());
                    delivery.packetId = packet.variableHeader().packetId();
                    delivery.subscriptionId = DecodedPackets.subscriptionId(packet);
                    delivery.dup = packet.fixedHeader().isDup();
                    delivery.retained = packet.fixedHeader().isRetain();
                    session.add(delivery);
                    return delivery;
                });
    }
}
