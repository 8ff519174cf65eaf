// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import static org.apache.rocketmq.mqtt.simulation.history.Times.SECOND;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttReasonCodes;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Request;

/** One MQTT connection. It sends CONNECT and PINGREQ, and passes other packets on until its client leaves it. */
final class MqttLink extends Link<MqttMessage> {
    private final BiConsumer<MqttLink, MqttMessage> onPacket;
    private final Consumer<MqttLink> onConnectSent;
    private final Queue<Request> pings = new ArrayDeque<>();
    boolean awaitsConnAck;

    MqttLink(
            Environment environment,
            Connection connection,
            Consumer<MqttLink> onConnectSent,
            BiConsumer<MqttLink, MqttMessage> onPacket,
            Runnable onLost) {
        super(MqttMessage.class, environment, connection, onLost);
        this.onConnectSent = onConnectSent;
        this.onPacket = onPacket;
    }

    @Override
    void greet() {
        send(Packets.connect(connection));
        awaitsConnAck = true;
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
        write(MqttMessage.PINGREQ);
    }

    @Override
    void disconnect() {
        send(connection.endsSession ? Packets.disconnectWithExpiryZero() : MqttMessage.DISCONNECT);
    }

    void send(MqttMessage packet) {
        environment.note(connection.client, "sends " + Packets.describe(packet));
        write(packet);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
        if (packet.decoderResult().isFailure()) {
            throw new IllegalStateException("a malformed packet: " + packet.decoderResult());
        }
        MqttMessageType type = packet.fixedHeader().messageType();
        if (awaitsConnAck != (type == MqttMessageType.CONNACK)) { // [MQTT-3.2.0-1]
            environment.protocolError(connection, "an unexpected " + Packets.describe(packet));
        }
        awaitsConnAck = false;
        if (type == MqttMessageType.PINGRESP) {
            pings.remove().answer(environment.now());
        } else if (type == MqttMessageType.DISCONNECT
                || (type == MqttMessageType.CONNACK && Packets.reasonCode(packet) != 0)) {
            connection.gotDisconnect = type == MqttMessageType.DISCONNECT;
            connection.isToldOfStop = connection.gotDisconnect
                    && connection.end == null
                    && (byte) Packets.reasonCode(packet) == MqttReasonCodes.Disconnect.SERVER_SHUTTING_DOWN.byteValue();
            lose(Packets.describe(packet));
        } else if (connection.end == null) {
            environment.note(connection.client, "gets " + Packets.describe(packet));
            onPacket.accept(this, packet);
        }
    }
}
