// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.buffer.CompositeByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.mqtt.api.http.ApiException.Code;
import org.jspecify.annotations.Nullable;

/**
 * Collects the body of each request, while the bodies of all connections together have room. A request without room, or
 * with a body that is too large, fails, but is read to its end: many clients see no response before that. Event loop of
 * the connection only.
 */
final class BodyCollector extends HttpObjectAggregator {

    private final int maxBody;
    private final Semaphore room;
    /** Bytes of the current request. The next handler frees them after the last one. */
    private int held;

    /** @param room free bytes for all connections */
    BodyCollector(int maxBody, Semaphore room) {
        super(Integer.MAX_VALUE, true); // its own answer to a larger body is empty, and closes the connection at once
        this.maxBody = maxBody;
        this.room = room;
    }

    @Override
    protected void aggregate(FullHttpMessage request, HttpContent part) throws Exception {
        super.aggregate(request, part);
        int size = part.content().readableBytes();
        if (request.decoderResult().isSuccess()) {
            ApiException refusal = hold(request, size);
            if (refusal == null) {
                return;
            }
            free();
            request.setDecoderResult(DecoderResult.failure(refusal));
        }
        CompositeByteBuf body = (CompositeByteBuf) request.content();
        body.clear().removeComponents(0, body.numComponents());
    }

    /** Takes memory for a part of a body, or returns why it is refused. */
    private @Nullable ApiException hold(FullHttpMessage request, int size) {
        if (isTooLarge(request) || request.content().readableBytes() > maxBody) {
            return tooLarge();
        }
        if (!room.tryAcquire(size)) {
            return new ApiException(Code.UNAVAILABLE, "body: requests use all memory for bodies (expected: try again)");
        }
        held += size;
        return null;
    }

    private boolean isTooLarge(HttpMessage request) {
        return HttpUtil.getContentLength(request, 0L) > maxBody;
    }

    private ApiException tooLarge() {
        return new ApiException(Code.TOO_LARGE, "body: too large (expected: at most " + maxBody + " bytes)");
    }

    @Override
    protected boolean isContentLengthInvalid(HttpMessage request, int most) {
        return false; // refused after it is read, like a body without a known length
    }

    /** A client that asks before it sends a body is told at once that the body is too large. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage request, int most, ChannelPipeline pipeline) {
        return HttpUtil.is100ContinueExpected(request) && isTooLarge(request)
                ? HttpConnection.encode(Response.of(Problem.of(tooLarge())), false)
                : super.newContinueResponse(request, most, pipeline);
    }

    @Override
    protected void finishAggregation(FullHttpMessage request) throws Exception {
        held = 0;
        super.finishAggregation(request);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) throws Exception {
        free();
        super.handlerRemoved(ctx);
    }

    private void free() {
        room.release(held);
        held = 0;
    }
}
