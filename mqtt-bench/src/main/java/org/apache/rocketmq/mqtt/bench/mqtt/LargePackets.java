// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;

/**
 * Replaces all but the beginning of a large packet by a checksum while it arrives, so that thousands of slow downloads need no
 * memory. The event loop of the connection owns it.
 */
public final class LargePackets extends ByteToMessageDecoder {
    /** Enough for a topic, properties and a {@link Stamp}. */
    private static final int KEPT_BYTES = 256;

    private final CRC32C checksum = new CRC32C();
    private byte[] beginning = {};
    private int firstByte;
    private int missingBytes;

    LargePackets() {}

    /** Whether a shortened payload was this one. */
    public static boolean matches(ByteBuf shortened, byte[] payload) {
        int kept = shortened.readableBytes() - Long.BYTES;
        if (kept < 0 || kept > payload.length) {
            return false;
        }
        CRC32C rest = new CRC32C();
        rest.update(payload, kept, payload.length - kept);
        return shortened.equals(Unpooled.buffer().writeBytes(payload, 0, kept).writeLong(rest.getValue()));
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (missingBytes == 0) {
            begin(in, out);
            return;
        }
        int count = Math.min(missingBytes, in.readableBytes());
        checksum.update(in.readSlice(count).nioBuffer());
        missingBytes -= count;
        if (missingBytes == 0) {
            ByteBuf packet = ctx.alloc().buffer();
            packet.writeBytes(new PacketWriter()
                    .u8(firstByte)
                    .variable(KEPT_BYTES + Long.BYTES)
                    .bytes());
            out.add(packet.writeBytes(beginning).writeLong(checksum.getValue()));
        }
    }

    private void begin(ByteBuf in, List<Object> out) {
        int start = in.readerIndex();
        int length = Frames.readHeader(in);
        if (length < 0 || in.readableBytes() < Math.min(length, KEPT_BYTES)) {
            in.readerIndex(start);
        } else if (length <= KEPT_BYTES) {
            in.skipBytes(length);
            out.add(in.retainedSlice(start, in.readerIndex() - start));
        } else {
            firstByte = in.getUnsignedByte(start);
            beginning = ByteBufUtil.getBytes(in.readSlice(KEPT_BYTES));
            missingBytes = length - KEPT_BYTES;
            checksum.reset();
        }
    }
}
