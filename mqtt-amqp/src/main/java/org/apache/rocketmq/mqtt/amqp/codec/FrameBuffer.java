// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.codec;

import com.rabbitmq.client.AMQP;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Collects frames in an array. The library writes fields byte by byte, which is slow with a buffer of Netty or a
 * synchronized stream. Event loop only.
 */
final class FrameBuffer extends OutputStream {
    private static final byte[] EMPTY = {};

    /** Enough for most single messages. */
    private static final int FIRST_CAPACITY = 1_024;

    private byte[] bytes = EMPTY;
    private int size;
    private int payloadStart;

    @Override
    public void write(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        reserve(length);
        System.arraycopy(from, offset, bytes, size, length);
        size += length;
    }

    private void reserve(int length) {
        if (length > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * size, size + length + FIRST_CAPACITY));
        }
    }

    void beginFrame(int type, int channel) {
        reserve(FrameDecoder.FRAME_HEADER);
        write(type);
        write(channel >> Byte.SIZE);
        write(channel);
        size += Integer.BYTES;
        payloadStart = size;
    }

    /** Returns the length of the frame's payload. */
    int endFrame() {
        int length = size - payloadStart;
        ByteBuffer.wrap(bytes).putInt(payloadStart - Integer.BYTES, length);
        write(AMQP.FRAME_END);
        return length;
    }

    int size() {
        return size;
    }

    /** Drops what was written since the buffer had this size. */
    void truncate(int earlierSize) {
        size = earlierSize;
    }

    /** Removes all frames. The caller owns the result. */
    ByteBuf take(ByteBufAllocator allocator) {
        ByteBuf frames = allocator.ioBuffer(size).writeBytes(bytes, 0, size);
        size = 0;
        return frames;
    }

    /** Frees the array, which an idle connection does not need. */
    void clear() {
        bytes = EMPTY;
        size = 0;
    }
}
