// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connection of a client that is still sending. A socket that is closed with unread bytes resets the
 * connection, and the client fails to write before it has read the last packets. So the gateway only ends its output,
 * and discards the input until the client closes, is silent for a period, or the time is over. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure ends with the timer, which closes the channel
public final class LingeringClose extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(LingeringClose.class);

    /** A slow client needs several periods to answer the thousands of packets before the last one. */
    private static final int MOST_PERIODS = 6;

    private @Nullable Future<?> timer;
    private boolean hasRead;

    private LingeringClose() {}

    /** To be called after the last packets were flushed. */
    public static void close(Channel channel, Duration period) {
        if (!(channel instanceof DuplexChannel socket) || !socket.isActive() || socket.isInputShutdown()) {
            channel.close();
            return;
        }
        LingeringClose handler = new LingeringClose();
        ChannelHandlerContext first = channel.pipeline().addFirst(handler).context(handler);
        handler.closeUnlessRead(first, period, MOST_PERIODS);
        channel.closeFuture()
                .addListener(closed -> Objects.requireNonNull(handler.timer).cancel(false));
        first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> socket.shutdownOutput());
        channel.config().setAutoRead(true);
    }

    private void closeUnlessRead(ChannelHandlerContext ctx, Duration period, int periodsLeft) {
        hasRead = false;
        Runnable check = () -> {
            if (hasRead && periodsLeft > 1) {
                closeUnlessRead(ctx, period, periodsLeft - 1);
            } else {
                ctx.close();
            }
        };
        timer = ctx.executor().schedule(check, period.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        hasRead = true;
        ReferenceCountUtil.release(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE || event == EndRequest.STOP) {
            ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.debug("remote={} connection broken: {}", ctx.channel().remoteAddress(), fault.toString());
        ctx.close();
    }
}
