// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connection of a client that is still sending. A socket that is closed with unread bytes resets the
 * connection, and the client fails to write before it has read the last packets. So the gateway only ends its output,
 * and discards the input until the client closes or the time is over. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure ends with the timer, which closes the channel
final class LingeringClose extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(LingeringClose.class);

    private LingeringClose() {}

    /** To be called after the last packets were flushed. */
    static void close(Channel channel, Duration longest) {
        if (!(channel instanceof DuplexChannel socket) || !socket.isActive() || socket.isInputShutdown()) {
            channel.close();
            return;
        }
        LingeringClose handler = new LingeringClose();
        ChannelHandlerContext first = channel.pipeline().addFirst(handler).context(handler);
        Future<?> timer = channel.eventLoop().schedule(() -> first.close(), longest.toNanos(), TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        first.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> socket.shutdownOutput());
        channel.config().setAutoRead(true);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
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
