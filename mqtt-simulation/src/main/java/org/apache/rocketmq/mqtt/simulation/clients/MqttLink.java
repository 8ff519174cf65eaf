// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttReasonCodes;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.netty.util.AttributeKey;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;
import org.apache.rocketmq.mqtt.common.wire.ServerPacket;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Request;

/** One MQTT connection. It sends CONNECT and PINGREQ, and passes other packets on until its client leaves it. */
final class MqttLink extends Link<MqttMessage> {
    /** Where Netty's decoder looks for the version. */
    private static final AttributeKey<MqttVersion> VERSION = AttributeKey.valueOf("NETTY_CODEC_MQTT_VERSION");

    final ClientPackets packets;
    private final BiConsumer<MqttLink, MqttMessage> onPacket;
    private final Consumer<MqttLink> onConnectSent;
    private final Queue<Request> pings = new ArrayDeque<>();
    boolean awaitsConnAck;
    private long connectSent;

    MqttLink(
            Environment environment,
            Connection connection,
            Consumer<MqttLink> onConnectSent,
            BiConsumer<MqttLink, MqttMessage> onPacket,
            Runnable onLost) {
        super(MqttMessage.class, environment, connection, onLost);
        this.onConnectSent = onConnectSent;
        this.onPacket = onPacket;
        this.packets = new ClientPackets(connection.client.isMqtt5());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().attr(VERSION).set(packets.mqtt5() ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1);
    }

    @Override
    void greet() {
        Profile client = connection.client;
        Message will = connection.will;
        PacketWriter delay = new PacketWriter().seconds(PacketWriter.WILL_DELAY, client.willDelaySeconds());
        Publication last =
                will == null ? null : new Publication(will.topic, will.qos, will.retain, delay, will.payload());
        PacketWriter properties = new PacketWriter().seconds(PacketWriter.SESSION_EXPIRY, client.sessionSeconds());
        properties.u8(PacketWriter.RECEIVE_MAXIMUM).u16(client.window());
        byte[] packet =
                packets.connect(client.name(), connection.cleanStart, client.keepAliveSeconds(), properties, last);
        send(connection.cleanStart ? "CONNECT clean" : "CONNECT", packet);
        awaitsConnAck = true;
        connectSent = environment.now();
        onConnectSent.accept(this);
    }

    @Override
    void keepAlive() {
        long now = environment.now();
        Request oldest = pings.peek();
        if (oldest != null
                && now - oldest.sent > connection.client.keepAliveSeconds() * SECOND * 9 / 10
                && connection.reads(oldest.sent, now)) {
            lose("no PINGRESP");
        } else {
            ping();
        }
    }

    void ping() {
        pings.add(connection.ask("PINGREQ", false, environment.now()));
        write(Unpooled.wrappedBuffer(ClientPackets.ping()));
    }

    @Override
    void disconnect() {
        send("DISCONNECT", connection.endsSession ? packets.disconnect(0, 0) : ClientPackets.disconnect());
    }

    void publish(Message message, int id) {
        message.attempt(connection, environment.now());
        PacketWriter properties = new PacketWriter().seconds(PacketWriter.MESSAGE_EXPIRY, message.expirySeconds);
        if (message.wantsReceipt) {
            properties.u8(PacketWriter.USER_PROPERTY).text("mqttReceipt").text(Integer.toString(message.number));
        }
        String topic = (message.delaySeconds > 0 ? "$delayed/" + message.delaySeconds + "/" : "") + message.topic;
        Publication sent = new Publication(topic, message.qos, message.retain, properties, message.payload());
        boolean dup = message.attempts.size() > 1;
        send(DecodedPackets.describe(sent, id, 0, dup), packets.publish(sent, id, dup));
    }

    void acknowledge(int type, int id) {
        send(ServerPacket.name(type) + " id=" + id, ClientPackets.acknowledgement(type, id));
    }

    void send(String description, byte[] packet) {
        environment.note(connection.client, "sends " + description);
        write(Unpooled.wrappedBuffer(packet));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
        if (packet.decoderResult().isFailure()) {
            throw new IllegalStateException("a malformed packet: " + packet.decoderResult());
        }
        MqttMessageType type = packet.fixedHeader().messageType();
        if (awaitsConnAck != (type == MqttMessageType.CONNACK)) { // [MQTT-3.2.0-1]
            environment.protocolError(connection, "an unexpected " + DecodedPackets.describe(packet));
        }
        if (type == MqttMessageType.DISCONNECT && !packets.mqtt5()) {
            environment.protocolError(connection, "a DISCONNECT, which only servers of MQTT 5.0 send");
        }
        if (awaitsConnAck) {
            connection.heard = Math.max(connection.heard, connectSent);
        }
        awaitsConnAck = false;
        if (type == MqttMessageType.PINGRESP) {
            pings.remove().answer(environment.now());
        } else if (type == MqttMessageType.DISCONNECT
                || (type == MqttMessageType.CONNACK && DecodedPackets.reasonCode(packet) != 0)) {
            connection.gotDisconnect = type == MqttMessageType.DISCONNECT;
            connection.isToldOfStop = connection.gotDisconnect
                    && connection.end == null
                    && (byte) DecodedPackets.reasonCode(packet)
                            == MqttReasonCodes.Disconnect.SERVER_SHUTTING_DOWN.byteValue();
            lose(DecodedPackets.describe(packet));
        } else if (connection.end == null) {
            environment.note(connection.client, "gets " + DecodedPackets.describe(packet));
            onPacket.accept(this, packet);
        }
    }
}
