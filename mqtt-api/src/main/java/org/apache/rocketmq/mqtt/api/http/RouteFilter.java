// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;

/**
 * Owns the routes of a connection, and lets them decide about each request before its body uses memory. Event loop of the
 * connection only.
 */
final class RouteFilter extends ChannelInboundHandlerAdapter {

    private final List<Routes> all = new ArrayList<>();
    private boolean hasEnded;

    RouteFilter(Routes first) {
        all.add(first);
    }

    void add(Routes routes) {
        all.add(routes);
    }

    /** The routes that were added last also answer unknown paths. */
    Routes routesOf(HttpRequest request) {
        return all.stream()
                .filter(routes -> routes.has(request.uri()))
                .findFirst()
                .orElse(all.get(all.size() - 1));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!hasEnded
                && message instanceof HttpRequest head
                && head.decoderResult().isSuccess()) {
            Routes routes = routesOf(head);
            Response refusal = routes.refusal(head, ctx.channel());
            hasEnded = refusal != null || !routes.keepsConnections();
            if (refusal != null) {
                ctx.writeAndFlush(HttpConnection.encode(refusal, false)).addListener(ChannelFutureListener.CLOSE);
            } else if (hasEnded) {
                ctx.fireChannelRead(lastRequest(head));
            }
        }
        if (hasEnded) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }

    private static FullHttpRequest lastRequest(HttpRequest head) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(head.protocolVersion(), head.method(), head.uri(), Unpooled.EMPTY_BUFFER);
        request.headers().set(head.headers());
        HttpUtil.setKeepAlive(request, false);
        return request;
    }
}
