// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Delivery;
import org.apache.rocketmq.mqtt.simulation.history.Session;

/** Receives the messages of a session. It keeps the packet IDs of QoS 2 until their PUBREL [MQTT-4.3.3-2]. */
final class Inbox {
    private final Environment environment;
    private final Session session;
    private final Acknowledgements acknowledgements;
    private final Map<Integer, byte[]> unreleased = new HashMap<>();

    Inbox(Environment environment, Session session, Acknowledgements acknowledgements) {
        this.environment = environment;
        this.session = session;
        this.acknowledgements = acknowledgements;
    }

    void receive(MqttLink link, MqttPublishMessage packet) {
        int qos = packet.fixedHeader().qosLevel().value();
        int id = packet.variableHeader().packetId();
        byte[] payload = ByteBufUtil.getBytes(packet.payload());
        byte[] earlier = qos == 2 ? unreleased.putIfAbsent(id, payload) : null;
        if (earlier != null && !Arrays.equals(earlier, payload)) {
            environment.protocolError(
                    link.connection, Packets.describe(packet) + " while another message of QoS 2 had this ID");
        }
        Optional<Delivery> delivery = earlier == null ? record(link.connection, packet, payload) : Optional.empty();
        if (qos > 0) {
            link.connection.windowUses.add(environment.now());
            acknowledgements.send(id, qos, () -> {
                delivery.ifPresent(arrival -> arrival.acknowledged = environment.now());
                link.send(Packets.reply(qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC, id));
            });
        }
    }

    void release(MqttLink link, int id) {
        unreleased.remove(id);
        link.connection.windowUses.add(environment.now());
        link.send(Packets.reply(MqttMessageType.PUBCOMP, id));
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
                    delivery.subscriptionId = Packets.subscriptionId(packet);
                    delivery.dup = packet.fixedHeader().isDup();
                    delivery.retained = packet.fixedHeader().isRetain();
                    session.add(delivery);
                    return delivery;
                });
    }
}
