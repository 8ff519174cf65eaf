// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.api.http.Rejections.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection in its budget. It starts in that of the monitoring pages, with a short life. Its first request for
 * the API moves it to the other budget, so that clients of the API cannot block probes. Event loop of the server only.
 */
final class Admission extends ChannelInboundHandlerAdapter {

    private final Limits limits;
    private final Predicate<HttpRequest> isForApi;
    private ConnectionBudget budget;
    private @Nullable Future<?> end;

    /**
     * Shared by all connections.
     *
     * @param life longest time from the opening of a connection to a page, or to its first request for the API
     */
    record Limits(ConnectionBudget pages, ConnectionBudget api, Duration life, Rejections rejections) {}

    Admission(Limits limits, Predicate<HttpRequest> isForApi) {
        this.limits = limits;
        this.isForApi = isForApi;
        this.budget = limits.pages;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        end = ctx.executor()
                .schedule(() -> reject(Reason.SLOW, ctx.channel()), limits.life.toMillis(), TimeUnit.MILLISECONDS);
        budget.add(ctx.channel());
        ctx.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request && ctx.channel().isOpen()) { // a closing decoder reports the rest
            if (request.decoderResult().isFailure()) {
                limits.rejections.add(Reason.ILLEGIBLE, ctx.channel());
            } else if (budget.equals(limits.pages) && isForApi.test(request)) {
                leaveBudget(ctx.channel());
                budget = limits.api;
                budget.add(ctx.channel());
            }
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        leaveBudget(ctx.channel());
        ctx.fireChannelInactive();
    }

    private void leaveBudget(Channel channel) {
        budget.remove(channel);
        if (end != null) {
            end.cancel(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        if (fault instanceof SSLException || fault.getCause() instanceof SSLException) {
            reject(Reason.ILLEGIBLE, ctx.channel()); // the client does not use TLS, or did not accept the certificate
        } else {
            ctx.fireExceptionCaught(fault);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result is not needed
    private void reject(Reason reason, Channel channel) {
        limits.rejections.add(reason, channel);
        channel.close();
    }
}
