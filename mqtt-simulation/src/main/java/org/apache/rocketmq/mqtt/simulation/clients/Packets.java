// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Message;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.history.Subscription;

/** Builds the MQTT packets of a client for Netty's encoder, which leaves properties out for MQTT 3.1.1. */
final class Packets {
    private Packets() {}

    static MqttMessage connect(Connection connection) {
        Profile client = connection.client;
        Message will = connection.will;
        MqttProperties properties = number(MqttProperties.SESSION_EXPIRY_INTERVAL, client.sessionSeconds());
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, client.window()));
        MqttMessageBuilders.ConnectBuilder connect = MqttMessageBuilders.connect()
                .protocolVersion(client.isMqtt5() ? MqttVersion.MQTT_5 : MqttVersion.MQTT_3_1_1)
                .clientId(client.name())
                .cleanSession(connection.cleanStart)
                .keepAlive(client.keepAliveSeconds())
                .properties(properties);
        if (will != null) {
            connect.willFlag(true)
                    .willTopic(will.topic)
                    .willRetain(will.retain)
                    .willQoS(MqttQoS.valueOf(will.qos))
                    .willMessage(will.payload())
                    .willProperties(number(MqttProperties.WILL_DELAY_INTERVAL, client.willDelaySeconds()));
        }
        return connect.build();
    }

    static MqttMessage disconnectWithExpiryZero() {
        MqttProperties properties = new MqttProperties();
        properties.add(new MqttProperties.IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, 0));
        return MqttMessageBuilders.disconnect().properties(properties).build();
    }

    static MqttMessage publish(Message message, int packetId) {
        MqttProperties properties = number(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, message.expirySeconds);
        if (message.wantsReceipt) {
            properties.add(new MqttProperties.UserProperty("mqttReceipt", Integer.toString(message.number)));
        }
        String prefix = message.delaySeconds > 0 ? "$delayed/" + message.delaySeconds + "/" : "";
        boolean dup = message.attempts.size() > 1;
        return new MqttPublishMessage(
                new MqttFixedHeader(MqttMessageType.PUBLISH, dup, MqttQoS.valueOf(message.qos), message.retain, 0),
                new MqttPublishVariableHeader(prefix + message.topic, packetId, properties),
                Unpooled.wrappedBuffer(message.payload()));
    }

    static MqttMessage subscribe(Subscription subscription, int qos, int packetId) {
        return MqttMessageBuilders.subscribe()
                .messageId(packetId)
                .properties(number(MqttProperties.SUBSCRIPTION_IDENTIFIER, subscription.id))
                .addSubscription(MqttQoS.valueOf(qos), subscription.filter)
                .build();
    }

    static MqttMessage unsubscribe(Subscription subscription, int packetId) {
        return MqttMessageBuilders.unsubscribe()
                .messageId(packetId)
                .addTopicFilter(subscription.filter)
                .build();
    }
    /** PUBACK, PUBREC, PUBREL or PUBCOMP. */
    static MqttMessage reply(MqttMessageType type, int packetId) {
        MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttMessage(
                new MqttFixedHeader(type, false, flags, false, 0), MqttMessageIdVariableHeader.from(packetId));
    }

    static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    static int reasonCode(MqttMessage packet) {
        if (packet instanceof MqttSubAckMessage answer) {
            return answer.payload().reasonCodes().get(0);
        }
        if (packet instanceof MqttConnAckMessage answer) {
            return answer.variableHeader().connectReturnCode().byteValue() & 0xFF;
        }
        if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header) {
            return header.reasonCode() & 0xFF;
        }
        return packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader header
                ? header.reasonCode() & 0xFF
                : 0;
    }

    static int subscriptionId(MqttPublishMessage packet) {
        return packet.variableHeader().properties().getProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER)
                        instanceof MqttProperties.IntegerProperty id
                ? id.value()
                : 0;
    }

    static String describe(MqttMessage packet) {
        if (packet instanceof MqttPublishMessage publish) {
            ByteBuf payload = publish.payload();
            return "PUBLISH "
                    + payload.toString(
                            payload.readerIndex(), Math.min(6, payload.readableBytes()), StandardCharsets.US_ASCII)
                    + " " + publish.variableHeader().topicName() + " qos="
                    + packet.fixedHeader().qosLevel().value() + " id="
                    + publish.variableHeader().packetId()
                    + " subscription=" + subscriptionId(publish)
                    + (packet.fixedHeader().isDup() ? " DUP" : "")
                    + (packet.fixedHeader().isRetain() ? " RETAIN" : "");
        }
        int code = reasonCode(packet);
        return packet.fixedHeader().messageType()
                + (packet.variableHeader() instanceof MqttMessageIdVariableHeader ? " id=" + packetId(packet) : "")
                + (packet instanceof MqttConnectMessage connect
                                && connect.variableHeader().isCleanSession()
                        ? " clean"
                        : "")
                + (packet instanceof MqttConnAckMessage answer
                                && answer.variableHeader().isSessionPresent()
                        ? " present"
                        : "")
                + (code == 0 ? "" : " code=0x" + Integer.toHexString(code));
    }

    private static MqttProperties number(int property, int value) {
        MqttProperties properties = new MqttProperties();
        if (value != 0) {
            properties.add(new MqttProperties.IntegerProperty(property, value));
        }
        return properties;
    }
}
