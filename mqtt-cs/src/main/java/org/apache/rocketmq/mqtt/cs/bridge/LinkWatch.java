// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a slow link from a dead one: a link lives while bytes arrive, or while a full socket takes further bytes. It is the
 * first handler of its socket, so it also sees those of TLS. The connection's thread owns it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the last piece fails too
final class LinkWatch extends ChannelDuplexHandler {
    static final int PIECE_BYTES = 16 << 10;

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long SILENCE_SECONDS = 45;

    /** A proxy can take a whole message at once, and pass it on slowly. */
    private static final long SLOWEST_BYTES_PER_SECOND = 2 << 10;

    private static final long LONGEST_MESSAGE_SECONDS = 600;

    private final LongSupplier nanos;
    private final AtomicLong received;
    private @Nullable ChannelHandlerContext context;
    private long movedAt;

    /** @param received counts the bytes that arrive */
    LinkWatch(LongSupplier nanos, AtomicLong received) {
        this.received = received;
        this.nanos = nanos;
        this.movedAt = nanos.getAsLong();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        moved();
        received.addAndGet(((ByteBuf) bytes).readableBytes());
        ctx.fireChannelRead(bytes);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        long since = nanos.getAsLong();
        ChannelFutureListener progress = written -> {
            if (nanos.getAsLong() - since > SECOND) { // a socket with room takes bytes also on a dead link
                moved();
            }
        };
        while (bytes.readableBytes() > PIECE_BYTES) {
            ctx.write(bytes.readRetainedSlice(PIECE_BYTES)).addListener(progress);
        }
        ctx.write(bytes, promise.unvoid()).addListener(progress);
    }

    void moved() {
        movedAt = nanos.getAsLong();
    }

    /** @param oldestBytes the size of the first message that has no answer */
    boolean isDead(long oldestBytes) {
        long seconds = SILENCE_SECONDS + Math.min(oldestBytes / SLOWEST_BYTES_PER_SECOND, LONGEST_MESSAGE_SECONDS);
        return context != null
                && context.channel().config().isAutoRead()
                && nanos.getAsLong() - movedAt > seconds * SECOND;
    }

    /** The system would go on sending the unsent bytes for minutes, after their messages have expired or were sent again. */
    void discardUnsentAtClose() {
        if (context != null && context.channel().isOpen()) {
            context.channel().config().setOption(ChannelOption.SO_LINGER, 0);
        }
    }

    /** Without the farewell of TLS, which a dead link does not take. */
    void close() {
        if (context != null) {
            context.close();
        }
    }
}
