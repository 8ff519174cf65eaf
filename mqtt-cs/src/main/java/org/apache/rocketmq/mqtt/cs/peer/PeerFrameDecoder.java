// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;

/** Splits the bytes of a connection into frames, and limits their length. Event loop only. */
final class PeerFrameDecoder extends ByteToMessageDecoder {

    private static final int LENGTH_BYTES = 4;

    private final Counter bytesIn;
    private int limit = PeerFrame.MAX_HANDSHAKE_BYTES;
    private boolean broken;

    /** @param bytesIn counts the bytes of complete frames */
    PeerFrameDecoder(Counter bytesIn) {
        this.bytesIn = bytesIn;
    }

    /** Called after the handshake. */
    void allowLargeFrames() {
        limit = PeerFrame.MAX_BYTES + PeerFrame.OVERHEAD;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < LENGTH_BYTES) {
            return;
        }
        long length = in.getUnsignedInt(in.readerIndex());
        if (length < 1 || length > limit) {
            broken = true;
            in.skipBytes(in.readableBytes()); // Netty throws if a decoder has a result and has read nothing
            out.add(new PeerFrame.Invalid("frame of " + length + " bytes (expected: 1.." + limit + ")"));
            return;
        }
        if (in.readableBytes() < LENGTH_BYTES + length) {
            return;
        }
        in.skipBytes(LENGTH_BYTES);
        bytesIn.add(LENGTH_BYTES + length);
        PeerFrame frame = PeerFrame.decode(in.readSlice((int) length));
        broken = frame instanceof PeerFrame.Invalid;
        out.add(frame);
    }
}
