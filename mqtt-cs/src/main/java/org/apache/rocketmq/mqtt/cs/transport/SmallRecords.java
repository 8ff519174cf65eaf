// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Decides which bytes share a TLS record. A device must hold a whole record to decrypt it, and many have a few kilobytes
 * for that without telling the server. So packets share a record only up to {@value #SHARED_BYTES} bytes, and a larger
 * packet has its own. Stands after the TLS handler, which encrypts each buffer by itself. That handler only queues a
 * write, so no write begins inside another. Owns about 16 kB at most, until the next flush. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the promises belong to the callers
final class SmallRecords extends ChannelOutboundHandlerAdapter {

    static final int SHARED_BYTES = 1_024;

    private final Boundaries packets;
    private boolean isBatching;

    /** The record that can take further packets. */
    private @Nullable ByteBuf shared;

    /** The last complete record, or the batch with the last ones. */
    private @Nullable ByteBuf complete;

    private @Nullable CompositeByteBuf batch;

    SmallRecords(Boundaries packets) {
        this.packets = packets;
    }

    /**
     * Only for BoringSSL, which makes a record of each part of a direct composite buffer. One write for many records
     * needs far less processor time. The JDK would join the parts.
     */
    void useBatches() {
        isBatching = true;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        boolean isVoid = promise.isVoid();
        for (boolean isLast = false; !isLast; ) {
            int length = packets.pass(bytes, bytes.readerIndex());
            isLast = length == bytes.readableBytes();
            if (shared != null && shared.readableBytes() + length > SHARED_BYTES) {
                endShared(ctx, isVoid);
            }
            if (shared == null && length > SHARED_BYTES / 2) { // a second packet of this size would not fit
                add(ctx, isLast ? bytes.retain() : bytes.readRetainedSlice(length), isVoid);
            } else {
                shared = shared == null ? ctx.alloc().ioBuffer(SHARED_BYTES) : shared;
                shared.writeBytes(bytes, length);
            }
        }
        bytes.release();
        if (!isVoid) {
            endShared(ctx, false);
            passOn(ctx, promise);
        } else if (complete != null && complete.readableBytes() >= TlsHello.LARGEST_RECORD) {
            passOn(ctx, promise); // so that it counts for the writability of the channel
        }
    }

    private void endShared(ChannelHandlerContext ctx, boolean isVoid) {
        ByteBuf record = shared;
        if (record != null) {
            shared = null;
            add(ctx, record, isVoid);
        }
    }

    /** @param isVoid whether a failed write is reported as an exception, which a caller with a promise does not expect */
    private void add(ChannelHandlerContext ctx, ByteBuf record, boolean isVoid) {
        ByteBuf before = complete;
        if (before == null) {
            complete = record;
        } else if (isBatching
                && before.readableBytes() + record.readableBytes() <= TlsHello.LARGEST_RECORD
                && record.isDirect()
                && (batch != null || before.isDirect())) {
            if (batch == null) {
                batch = ctx.alloc().compositeDirectBuffer(Integer.MAX_VALUE).addComponent(true, before);
            }
            complete = batch.addComponent(true, record);
        } else {
            passOn(ctx, isVoid ? ctx.voidPromise() : ctx.newPromise());
            complete = record;
        }
    }

    private void passOn(ChannelHandlerContext ctx, ChannelPromise promise) {
        ByteBuf records = complete;
        if (records != null) {
            complete = null;
            batch = null;
            ctx.write(records, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        endShared(ctx, true);
        passOn(ctx, ctx.voidPromise());
        ctx.flush();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        endShared(ctx, false);
        passOn(ctx, ctx.newPromise());
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        ReferenceCountUtil.release(shared);
        ReferenceCountUtil.release(complete);
    }
}
