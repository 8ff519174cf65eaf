// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import org.apache.rocketmq.mqtt.cs.codec.PacketBoundaries;

/**
 * Puts the bytes for one client into WebSocket frames, and ends a frame with each MQTT packet. A frame may hold several
 * packets [MQTT-6.0.0-2], but Paho for C reads only one each time that its socket is readable. A front gets the bytes
 * in pieces of any size. Event loop only.
 */
final class PacketFramer {
    private static final int FINAL_BINARY = 0x82;
    private static final int LENGTH_OF_16_BITS = 126;
    private static final int LENGTH_OF_64_BITS = 127;

    private final PacketBoundaries packets = new PacketBoundaries();

    /** Takes the buffer. Returns a frame without copying, or else a buffer with several encoded frames. */
    Object frame(ByteBuf bytes, ByteBufAllocator allocator) {
        int length = packets.pass(bytes, bytes.readerIndex());
        if (length == bytes.readableBytes()) {
            return new BinaryWebSocketFrame(bytes);
        }
        try {
            // a buffer for each frame would cost far more memory than the bytes of a slow client
            ByteBuf frames = allocator.ioBuffer(bytes.readableBytes() + bytes.readableBytes() / 8);
            for (; bytes.isReadable(); length = packets.pass(bytes, bytes.readerIndex())) {
                writeHeader(frames, length).writeBytes(bytes, length);
            }
            return frames;
        } finally {
            bytes.release();
        }
    }

    /** RFC 6455 section 5.2; a server does not mask. */
    private static ByteBuf writeHeader(ByteBuf out, int length) {
        out.writeByte(FINAL_BINARY);
        if (length < LENGTH_OF_16_BITS) {
            return out.writeByte(length);
        }
        return length <= 0xFFFF
                ? out.writeByte(LENGTH_OF_16_BITS).writeShort(length)
                : out.writeByte(LENGTH_OF_64_BITS).writeLong(length);
    }
}
