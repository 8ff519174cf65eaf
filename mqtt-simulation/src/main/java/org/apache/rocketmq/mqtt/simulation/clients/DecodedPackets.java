// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;

/** Reads the packets of a server. They come from Netty's decoder, which is strict about flags, lengths and codes. */
final class DecodedPackets {

    private DecodedPackets() {}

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

    static String describe(Publication message, int packetId, int subscriptionId, boolean dup) {
        String label =
                new String(message.payload(), 0, Math.min(6, message.payload().length), StandardCharsets.US_ASCII);
        return "PUBLISH " + label + " " + message.topic() + " qos=" + message.qos() + " id=" + packetId
                + " subscription=" + subscriptionId + (dup ? " DUP" : "") + (message.retain() ? " RETAIN" : "");
    }

    static String describe(MqttMessage packet) {
        if (packet instanceof MqttPublishMessage publish) {
            MqttFixedHeader header = packet.fixedHeader();
            byte[] payload = ByteBufUtil.getBytes(publish.payload());
            Publication message = new Publication(
                    publish.variableHeader().topicName(),
                    header.qosLevel().value(),
                    header.isRetain(),
                    new PacketWriter(),
                    payload);
            return describe(message, publish.variableHeader().packetId(), subscriptionId(publish), header.isDup());
        }
        int code = reasonCode(packet);
        return packet.fixedHeader().messageType()
                + (packet.variableHeader() instanceof MqttMessageIdVariableHeader ? " id=" + packetId(packet) : "")
                + (packet instanceof MqttConnAckMessage answer
                                && answer.variableHeader().isSessionPresent()
                        ? " present"
                        : "")
                + (code == 0 ? "" : " code=0x" + Integer.toHexString(code));
    }
}
