// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Closes a client after its last bytes. A socket that is closed while bytes arrive resets the connection, which discards
 * them. So this handler, next to the socket, only ends the output, and discards the input until the client closes or the
 * time is over. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure ends with the timer, which closes the channel
final class GracefulClose extends ChannelDuplexHandler {
    private GracefulClose() {}

    static void close(Channel channel, Duration longest) {
        if (!channel.isOpen()) {
            return;
        }
        ChannelHandlerContext first =
                channel.pipeline().addFirst(new GracefulClose()).firstContext();
        Future<?> timer = channel.eventLoop().schedule(() -> first.close(), longest.toNanos(), TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        channel.config().setAutoRead(true);
        channel.close(); // WebSocket and TLS write their last frames
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        DuplexChannel socket = (DuplexChannel) ctx.channel();
        socket.closeFuture().addListener(closed -> promise.trySuccess());
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> {
            if (!written.isSuccess() || socket.isInputShutdown()) {
                ctx.close();
            } else {
                socket.shutdownOutput();
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        ReferenceCountUtil.release(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE && ((DuplexChannel) ctx.channel()).isOutputShutdown()) {
            ctx.close();
        }
    }
}
