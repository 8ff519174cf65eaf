// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import io.netty.buffer.ByteBuf;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;

/** Finds where the frames for one client end. Event loop only. */
public final class FrameBoundaries implements Boundaries {

    /** After the type and the channel. */
    private static final int SIZE_AT = 3;

    private int headerBytes;

    /** The size so far, and after the header the rest of the frame. */
    private long remaining;

    @Override
    public int pass(ByteBuf bytes, int from) {
        int next = from;
        for (; headerBytes < FrameDecoder.FRAME_HEADER; headerBytes++, next++) {
            if (next == bytes.writerIndex()) {
                return next - from;
            } else if (headerBytes >= SIZE_AT) {
                remaining = (remaining << Byte.SIZE) | bytes.getUnsignedByte(next);
            }
        }
        long withEndByte = remaining + 1;
        int length = (int) Math.min(withEndByte, bytes.writerIndex() - next);
        if (length == withEndByte) {
            headerBytes = 0;
            remaining = 0;
        } else {
            remaining -= length;
        }
        return next + length - from;
    }
}
