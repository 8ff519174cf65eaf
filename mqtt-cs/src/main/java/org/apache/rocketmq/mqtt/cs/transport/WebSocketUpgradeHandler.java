// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.util.ReferenceCountUtil;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.codec.Fault;

/**
 * Answers the HTTP request of a connection, then replaces the HTTP handlers with those for WebSocket frames; if the
 * request is refused, the connection closes. Event loop only.
 */
final class WebSocketUpgradeHandler extends ChannelInboundHandlerAdapter {

    /** Name of the HTTP codec, which stands before this handler. */
    static final String CODEC = "http";

    private static final int MAX_LINE_LENGTH = 16 << 10;
    private static final int MAX_HEADER_SIZE = 64 << 10;

    /** How much larger than a packet a frame may be, since it may contain several packets. */
    private static final int EXTRA_FRAME_SIZE = 1 << 16;

    private final Listener listener;
    private final int maxPacketSize;
    private final Predicate<HttpRequest> admits;
    private State state = State.REQUEST;

    private enum State {
        /** Waits for the request. */
        REQUEST,
        /** The request is accepted; its end has not arrived. */
        ACCEPTED,
        DONE
    }

    /** @param admits sees the request first; if it returns false, it has closed the connection */
    WebSocketUpgradeHandler(Listener listener, int maxPacketSize, Predicate<HttpRequest> admits) {
        this.admits = admits;
        this.listener = listener;
        this.maxPacketSize = maxPacketSize;
    }

    static ChannelHandler newCodec() {
        return new HttpServerCodec(
                new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_LENGTH).setMaxHeaderSize(MAX_HEADER_SIZE));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (state == State.REQUEST && message instanceof HttpRequest request) {
                state = State.DONE;
                if (admits.test(request)) {
                    answer(ctx, request);
                }
            } else if (state == State.ACCEPTED && message instanceof LastHttpContent) {
                state = State.DONE;
                replaceHandlers(ctx.pipeline(), ctx.name());
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void answer(ChannelHandlerContext ctx, HttpRequest request) {
        String foreign = listener.admitsOnlyLocalPages() ? PageOrigin.foreignIn(request) : null;
        FullHttpResponse response = foreign == null
                ? WebSocketHandshake.answer(request, Objects.requireNonNull(listener.webSocketPath()))
                : WebSocketHandshake.refusal(HttpResponseStatus.FORBIDDEN, "expected: " + PageOrigin.EXPECTED);
        HttpResponseStatus status = response.status();
        ctx.writeAndFlush(response);
        if (status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            state = State.ACCEPTED;
        } else {
            String why = foreign == null
                    ? status.toString()
                    : "a page from " + LogText.of(foreign) + " (expected: " + PageOrigin.EXPECTED + ")";
            ctx.fireUserEventTriggered(new Fault(Fault.Kind.WEBSOCKET, "request refused: " + why));
        }
    }

    /** Netty passes the bytes that follow the request from the removed handlers to the new ones. */
    private void replaceHandlers(ChannelPipeline pipeline, String thisHandler) {
        pipeline.addAfter(thisHandler, "ws", new WebSocketFrameHandler());
        pipeline.addAfter(thisHandler, "ws-encoder", new WebSocket13FrameEncoder(false));
        pipeline.addAfter(thisHandler, "ws-decoder", new WebSocketDecoder((long) maxPacketSize + EXTRA_FRAME_SIZE));
        pipeline.remove(thisHandler);
        pipeline.remove(CODEC);
    }
}
