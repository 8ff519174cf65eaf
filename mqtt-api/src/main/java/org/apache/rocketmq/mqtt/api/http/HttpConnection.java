// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the server. Answers one request after another and stays open between them. Stops reading while it works
 * on a request. Event loop of the connection only.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** Longest time between a response and the end of the next request. */
    private static final int PATIENCE_SECONDS = 60;

    /** When to try again after a temporary problem. */
    private static final int RETRY_SECONDS = 1;

    private final Function<HttpRequest, Routes> routes;
    /** Requests that were received together with the current one. */
    private final ArrayDeque<FullHttpRequest> waiting = new ArrayDeque<>(0);

    /** Free bytes for the bodies of all connections. */
    private final Semaphore room;
    /** Bytes that the body of the current request takes from them. */
    private int held;

    private boolean isBusy;
    private @Nullable Future<?> deadline;

    HttpConnection(Function<HttpRequest, Routes> routes, Semaphore room) {
        this.routes = routes;
        this.room = room;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        awaitRequest(ctx);
    }

    private void awaitRequest(ChannelHandlerContext ctx) {
        deadline = ctx.executor().schedule(() -> close(ctx), PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result is not needed
    private static void close(ChannelHandlerContext ctx) {
        ctx.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        stopWaiting();
        waiting.forEach(request -> {
            room.release(request.content().readableBytes());
            request.release();
        });
        waiting.clear();
    }

    private void stopWaiting() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (isBusy) {
            waiting.add(request.retain());
        } else {
            answer(ctx, request);
        }
    }

    private void answer(ChannelHandlerContext ctx, FullHttpRequest request) {
        isBusy = true;
        held = request.content().readableBytes();
        stopWaiting();
        ctx.channel().config().setAutoRead(false);
        boolean isLast = !HttpUtil.isKeepAlive(request);
        if (request.decoderResult().isFailure()) {
            Problem problem = request.decoderResult().cause() instanceof ApiException known
                    ? Problem.of(known)
                    : Problem.of(Code.INVALID_REQUEST, "request: not valid HTTP, or too long");
            send(ctx, Response.of(problem), true);
            return;
        }
        routes.apply(request).answer(request, ctx.channel(), response -> {
            boolean closes = isLast || response.status() == Code.UNAUTHORIZED.status;
            ctx.executor().execute(() -> send(ctx, response, closes));
        });
    }

    private void send(ChannelHandlerContext ctx, Response response, boolean isLast) {
        room.release(held); // even if the connection has been closed: the request used the memory until now
        held = 0;
        ChannelFuture sent = ctx.writeAndFlush(encode(response, !isLast));
        if (isLast) {
            sent.addListener(ChannelFutureListener.CLOSE);
            return;
        }
        awaitRequest(ctx); // also limits the time for reading the response
        sent.addListener(done -> answerNext(ctx));
    }

    /** The client has got the last response, so that responses never pile up. */
    private void answerNext(ChannelHandlerContext ctx) {
        if (ctx.isRemoved()) {
            return;
        }
        isBusy = false;
        FullHttpRequest next = waiting.poll();
        if (next == null) {
            ctx.channel().config().setAutoRead(true);
            return;
        }
        try {
            answer(ctx, next);
        } finally {
            next.release();
        }
    }

    static FullHttpResponse encode(Response response, boolean staysOpen) {
        FullHttpResponse encoded = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                Unpooled.wrappedBuffer(response.body()));
        encoded.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, response.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, response.body().length)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.CONNECTION, staysOpen ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
        if (response.status() == Code.UNAUTHORIZED.status) {
            encoded.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        }
        if (response.status() == Code.UNAVAILABLE.status) {
            encoded.headers().set(HttpHeaderNames.RETRY_AFTER, RETRY_SECONDS);
        }
        response.headers().forEach(encoded.headers()::set);
        return encoded;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        if (!(fault instanceof IOException)) {
            LOG.warn("api remote={} failed", ctx.channel().remoteAddress(), fault);
        }
        close(ctx);
    }
}
