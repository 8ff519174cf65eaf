// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;

/** An HTTP server on loopback that takes CloudEvents, in batches or in the binary mode. It has one thread, which ends with it. */
final class EventReceiver implements AutoCloseable {
    /** As the time for a request: it is not answered. */
    static final int NEVER = -1;

    private static final int MOST_BYTES = 64 << 20;

    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final LongAdder requests = new LongAdder();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final int requestMillis;
    private final Consumer<ByteBuf> payloads;
    private final Channel listener;

    /** @param payloads gets the data of each event as soon as its request is there */
    EventReceiver(int requestMillis, Consumer<ByteBuf> payloads) {
        this.requestMillis = requestMillis;
        this.payloads = payloads;
        this.listener = new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(new HttpServerCodec(), new HttpObjectAggregator(MOST_BYTES), new Requests());
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
    }

    String url() {
        return "http://127.0.0.1:" + ((InetSocketAddress) listener.localAddress()).getPort() + "/events";
    }

    /** Those with events. */
    long requests() {
        return requests.sum();
    }

    /** Why requests could not be read. */
    Set<String> failures() {
        return Set.copyOf(failures);
    }

    /** A payload that happens to be UTF-8 is sent as text. */
    private static byte[] dataOf(Map<?, ?> event) {
        return event.get("data_base64") instanceof String encoded
                ? Base64.getDecoder().decode(encoded)
                : String.valueOf(event.get("data")).getBytes(StandardCharsets.UTF_8);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the gateway repeats a request whose answer fails
    private final class Requests extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
            if (!request.content().isReadable()) { // the gateway asks whether it may send
                answer(ctx, HttpResponseStatus.METHOD_NOT_ALLOWED);
                return;
            }
            requests.increment();
            if (requestMillis != NEVER) {
                ctx.executor().schedule(() -> answer(ctx, HttpResponseStatus.OK), requestMillis, TimeUnit.MILLISECONDS);
                if (request.headers().contains("ce-id")) {
                    payloads.accept(request.content());
                    return;
                }
                List<?> events =
                        RemotingSerializable.fromJson(request.content().toString(StandardCharsets.UTF_8), List.class);
                events.forEach(event -> payloads.accept(Unpooled.wrappedBuffer(dataOf((Map<?, ?>) event))));
            }
        }

        private void answer(ChannelHandlerContext ctx, HttpResponseStatus status) {
            FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
            HttpUtil.setContentLength(response, 0);
            ctx.writeAndFlush(response);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            failures.add(cause.toString());
            ctx.close();
        }
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
