// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.MESSAGE_EXPIRY;
import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.RECEIVE_MAXIMUM;
import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.SESSION_EXPIRY;
import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.TOPIC_ALIAS;
import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.TOPIC_ALIAS_MAXIMUM;
import static org.apache.rocketmq.mqtt.common.wire.PacketWriter.USER_PROPERTY;

import io.netty.buffer.ByteBuf;

/** Reads the properties of an MQTT 5.0 packet (section 2.2.2). Only numbers are of use here. */
final class PropertyReader {
    static final int SERVER_KEEP_ALIVE = 0x13;

    private PropertyReader() {}

    /** Reads all properties, and returns one of them, or the default if it is absent. */
    static int read(ByteBuf in, int wanted, int preset) {
        int length = variableLength(in);
        int end = in.readerIndex() + length;
        int found = preset;
        while (in.readerIndex() < end) {
            int property = in.readUnsignedByte();
            int value = switch (property) {
                case 0x01, 0x17, 0x19, 0x24, 0x25, 0x28, 0x29, 0x2A -> in.readUnsignedByte();
                case SERVER_KEEP_ALIVE, RECEIVE_MAXIMUM, TOPIC_ALIAS_MAXIMUM, TOPIC_ALIAS -> in.readUnsignedShort();
                case MESSAGE_EXPIRY, SESSION_EXPIRY, 0x18, 0x27 -> in.readInt();
                case 0x0B -> variableLength(in);
                case 0x03, 0x08, 0x09, 0x12, 0x15, 0x16, 0x1A, 0x1C, 0x1F -> skipString(in);
                case USER_PROPERTY -> skipString(in) + skipString(in);
                default -> throw new IllegalStateException("property " + property + " (expected: one of MQTT 5.0)");
            };
            found = property == wanted ? value : found;
        }
        if (in.readerIndex() != end) {
            throw new IllegalStateException("properties longer than their length of " + length + " bytes");
        }
        return found;
    }

    static void skip(ByteBuf in) {
        var _ = read(in, 0, 0);
    }

    private static int variableLength(ByteBuf in) {
        int value = 0;
        for (int shift = 0; shift <= 21; shift += 7) {
            int digit = in.readUnsignedByte();
            value |= (digit & 0x7F) << shift;
            if (digit < 0x80) {
                return value;
            }
        }
        throw new IllegalStateException("a variable byte integer of more than 4 bytes");
    }

    private static int skipString(ByteBuf in) {
        int length = in.readUnsignedShort();
        in.skipBytes(length);
        return length;
    }
}
