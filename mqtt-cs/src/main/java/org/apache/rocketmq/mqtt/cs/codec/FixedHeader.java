// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;

/** Writes the fixed header of a packet (MQTT 3.1.1 section 2.2). */
public final class FixedHeader {

    /** The largest packet of MQTT, in bytes. */
    static final int LARGEST_PACKET = 268_435_460;

    private FixedHeader() {}

    static ByteBuf packetOfTwoBytes(ByteBufAllocator allocator, int firstByte, int value) {
        return allocator.directBuffer(4).writeByte(firstByte).writeByte(2).writeShort(value);
    }

    public static void writeText(ByteBuf out, String text) {
        out.writeShort(ByteBufUtil.utf8Bytes(text));
        ByteBufUtil.writeUtf8(out, text);
    }

    static int sizeOfLength(int length) {
        return length < (1 << 7) ? 1 : length < (1 << 14) ? 2 : length < (1 << 21) ? 3 : 4;
    }

    public static void writeLength(ByteBuf out, int length) {
        int rest = length;
        while (rest >= 0x80) {
            out.writeByte((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        out.writeByte(rest);
    }
}
