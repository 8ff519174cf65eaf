// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import org.jspecify.annotations.Nullable;

/**
 * Decides which bytes share a TLS record. A device must hold a whole record to decrypt it, and many have a few kilobytes
 * for that without telling the server. So packets share a record only up to {@value #SHARED_BYTES} bytes, and a larger
 * packet has its own. Stands after the TLS handler, which encrypts each buffer by itself. That handler only queues a
 * write, so no write begins inside another. Owns one buffer until the next flush. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the promises belong to the callers
final class SmallRecords extends ChannelOutboundHandlerAdapter {

    static final int SHARED_BYTES = 1_024;

    private final Boundaries packets;
    private @Nullable ByteBuf shared;

    SmallRecords(Boundaries packets) {
        this.packets = packets;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        do {
            int length = packets.pass(bytes, bytes.readerIndex());
            if (shared != null && shared.readableBytes() + length > SHARED_BYTES) {
                endRecord(ctx, beforeLast(ctx, promise));
            }
            if (shared == null && length > SHARED_BYTES / 2 && length == bytes.readableBytes()) {
                ctx.write(bytes, promise); // a second packet of this size would not fit, so it is not copied
                return;
            } else if (length > SHARED_BYTES) {
                ctx.write(bytes.readRetainedSlice(length), beforeLast(ctx, promise));
            } else {
                shared = shared == null ? ctx.alloc().ioBuffer(SHARED_BYTES) : shared;
                shared.writeBytes(bytes, length);
            }
        } while (bytes.isReadable());
        bytes.release();
        if (!promise.isVoid()) {
            endRecord(ctx, promise);
        }
    }

    /** A void promise would report a failure as an exception, which a caller with its own promise does not expect. */
    private static ChannelPromise beforeLast(ChannelHandlerContext ctx, ChannelPromise promise) {
        return promise.isVoid() ? promise : ctx.newPromise();
    }

    private void endRecord(ChannelHandlerContext ctx, ChannelPromise promise) {
        ByteBuf full = shared;
        if (full != null) {
            shared = null;
            ctx.write(full, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        endRecord(ctx, ctx.voidPromise());
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        endRecord(ctx, ctx.newPromise());
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (shared != null) {
            shared.release();
            shared = null;
        }
    }
}
