// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;

/** Packets in Netty's buffers. */
final class Frames {

    /** Flags of a PUBLISH; the QoS is between them. */
    static final int DUP = 8;

    static final int RETAIN = 1;

    private static final byte[] PAYLOAD_FOLLOWS = {};

    private Frames() {}

    /** @param packetId not written at QoS 0 */
    static void publish(ByteBuf out, boolean mqtt5, Publish message, int packetId, boolean dup) {
        if (!mqtt5 && (!message.receipt().isEmpty() || message.expirySeconds() != 0)) {
            throw new IllegalArgumentException("a receipt or an expiry with MQTT 3.1.1 (expected: 5.0)");
        }
        PacketWriter properties = new PacketWriter();
        if (!message.receipt().isEmpty()) {
            properties.u8(PacketWriter.USER_PROPERTY).text("mqttReceipt").text(message.receipt());
        }
        properties.seconds(PacketWriter.MESSAGE_EXPIRY, message.expirySeconds());
        Publication head =
                new Publication(message.topic(), message.qos(), message.retain(), properties, PAYLOAD_FOLLOWS);
        out.writeBytes(new ClientPackets(mqtt5).publish(head, packetId, dup, message.payloadBytes()));
        message.writePayload(out);
    }

    /** Reads a fixed header, and returns its remaining length; -1 if the header is not complete. */
    static int readHeader(ByteBuf in) {
        in.skipBytes(1);
        int length = 0;
        for (int digits = 0; in.isReadable(); digits++) {
            int digit = in.readUnsignedByte();
            length |= (digit & 0x7F) << (7 * digits);
            if (digit < 0x80) {
                return length;
            }
            if (digits == 3) {
                throw new IllegalStateException("a remaining length of more than 4 bytes");
            }
        }
        return -1;
    }
}
