// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import org.apache.rocketmq.mqtt.cs.transport.WebSocketDecoder.Violation;

/**
 * Connects the {@link WebSocketDecoder} with MQTT. The packets of a client are independent of its frames [MQTT-6.0.0-2],
 * so their content is passed on as bytes. Answers pings, and sends a close frame when the connection is closed. Event
 * loop only.
 */
final class WebSocketFrameHandler extends ChannelDuplexHandler {

    private final PacketFramer framer = new PacketFramer();
    private WebSocketCloseStatus closeStatus = WebSocketCloseStatus.NORMAL_CLOSURE;
    private boolean inputEnded;
    private boolean closeFrameSent;
    private boolean unflushed;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (inputEnded) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof PingWebSocketFrame ping) {
            answer(ctx, ping);
        } else if (message instanceof CloseWebSocketFrame close) {
            endInput(ctx, close);
        } else if (message instanceof Violation violation) {
            inputEnded = true;
            closeStatus = violation.status();
            ctx.fireUserEventTriggered(violation.fault());
        } else {
            ctx.fireChannelRead(message);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void answer(ChannelHandlerContext ctx, PingWebSocketFrame ping) {
        if (ctx.channel().isWritable()) {
            ctx.write(new PongWebSocketFrame(ping.content()));
            unflushed = true;
        } else { // the client does not read, and one answer to several pings is enough (RFC 6455 section 5.5.3)
            ping.release();
        }
    }

    /** The next handler closes the connection after it has handled the packets before the close frame. */
    private void endInput(ChannelHandlerContext ctx, CloseWebSocketFrame close) {
        inputEnded = true;
        closeStatus = close.statusCode() < 0
                ? WebSocketCloseStatus.NORMAL_CLOSURE
                : WebSocketCloseStatus.valueOf(close.statusCode());
        close.release();
        ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (unflushed) {
            unflushed = false;
            ctx.flush();
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise is the caller's
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        ctx.write(message instanceof ByteBuf bytes ? framer.frame(bytes, ctx.alloc()) : message, promise);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise is the caller's
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        inputEnded = true;
        if (!closeFrameSent && ctx.channel().isActive()) {
            closeFrameSent = true;
            ctx.writeAndFlush(new CloseWebSocketFrame(closeStatus));
        }
        ctx.close(promise);
    }
}
