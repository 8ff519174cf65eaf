// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;

/** Finds where the frames of a server end (RFC 6455 section 5.2). Each has one MQTT packet at most. */
final class WebSocketBoundaries implements Boundaries {

    private static final int LENGTH_OF_16_BITS = 126;

    private Part part = Part.TYPE;
    private int missingLengthBytes;
    private long remaining;

    private enum Part {
        TYPE,
        LENGTH,
        LONG_LENGTH,
        PAYLOAD
    }

    @Override
    public int pass(ByteBuf bytes, int from) {
        int next = from;
        while (part != Part.PAYLOAD && next < bytes.writerIndex()) {
            part = after(bytes.getByte(next++));
        }
        if (part == Part.PAYLOAD) {
            int length = (int) Math.min(remaining, bytes.writerIndex() - next);
            next += length;
            remaining -= length;
            part = remaining == 0 ? Part.TYPE : Part.PAYLOAD;
        }
        return next - from;
    }

    private Part after(byte value) {
        if (part == Part.TYPE) { // all frames are final, so ASCII belongs to the HTTP response before them
            return value < 0 ? Part.LENGTH : Part.PAYLOAD;
        } else if (part == Part.LONG_LENGTH) {
            remaining = (remaining << Byte.SIZE) | Byte.toUnsignedInt(value);
            return --missingLengthBytes == 0 ? Part.PAYLOAD : Part.LONG_LENGTH;
        } else if (value < LENGTH_OF_16_BITS) {
            remaining = value;
            return Part.PAYLOAD;
        }
        missingLengthBytes = value == LENGTH_OF_16_BITS ? Short.BYTES : Long.BYTES;
        return Part.LONG_LENGTH;
    }
}
