// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Arrays;

/** Answers PINGREQ among the waiting bytes of a moving client. */
public final class PingFilter {

    /** In a shorter move the next gateway answers, so that PINGRESP keeps its order with other answers. */
    public static final Duration SHORT_MOVE = Duration.ofMillis(300);

    private static final int PINGREQ = 0xC000;
    private static final int PINGRESP = 0xD000;
    private static final int MAX_LENGTH_BYTES = 4;

    /** The bytes before this index are complete packets of other types. */
    private int checked;

    /**
     * Removes each PINGREQ.
     *
     * @param packets begins with a packet, and only grows between calls
     * @return the answers [MQTT-3.12.4-1], which need no release
     */
    public ByteBuf answer(ByteBuf packets) {
        int[] answers = new int[removeFrom(packets)];
        Arrays.fill(answers, PINGRESP);
        return Unpooled.copyShort(answers);
    }

    private int removeFrom(ByteBuf packets) {
        int next = checked;
        for (int size = sizeAt(packets, next); size > 0; size = sizeAt(packets, next)) {
            if (packets.getUnsignedShort(next) != PINGREQ) {
                shift(packets, next, size);
                checked += size;
            }
            next += size;
        }
        int rest = packets.writerIndex() - next;
        shift(packets, next, rest);
        packets.writerIndex(checked + rest);
        return (next - checked) / Short.BYTES;
    }

    private void shift(ByteBuf packets, int from, int length) {
        if (from > checked) {
            packets.setBytes(checked, ByteBufUtil.getBytes(packets, from, length));
        }
    }

    /** Returns 0 if the packet is incomplete or malformed; the next gateway deals with it. */
    public static int sizeAt(ByteBuf packets, int start) {
        int available = packets.writerIndex() - start;
        int length = 0;
        for (int i = 1; i <= MAX_LENGTH_BYTES && i < available; i++) {
            byte digit = packets.getByte(start + i);
            length |= (digit & 0x7F) << (7 * (i - 1));
            if (digit >= 0) {
                int size = 1 + i + length;
                return size <= available ? size : 0;
            }
        }
        return 0;
    }
}
