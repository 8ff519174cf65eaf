// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Opens a QUIC connection with one stream on a UDP socket. The next handlers see that stream as they would see TCP. */
@SuppressWarnings("FutureReturnValueIgnored") // each failure closes the socket
final class QuicStreamHandler extends ChannelDuplexHandler {
    private static final int WINDOW_BYTES = 1 << 20;

    private @Nullable QuicStreamChannel stream;
    private @Nullable CoalescingBufferQueue unflushed;

    private QuicStreamHandler() {}

    /** No resumption. The certificate of the server is not checked. */
    static SslContext context() {
        return QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .applicationProtocols("mqtt")
                .build();
    }

    static void addTo(Channel socket, SslContext tls) {
        ChannelHandler codec = new QuicClientCodecBuilder()
                .sslContext((QuicSslContext) tls)
                .initialMaxData(WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(WINDOW_BYTES)
                .build();
        socket.pipeline().addLast(codec, new QuicStreamHandler());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        Future<QuicChannel> connecting = QuicChannel.newBootstrap(ctx.channel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, MqttServers.TIMEOUT_MILLIS)
                .handler(new ChannelInboundHandlerAdapter())
                .remoteAddress(ctx.channel().remoteAddress())
                .connect();
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                connecting
                        .getNow()
                        .closeFuture()
                        .addListener(closed -> ctx.executor().execute(ctx::close));
                connecting.getNow().createStream(QuicStreamType.BIDIRECTIONAL, new Reader(ctx));
            } else {
                ctx.close();
            }
        });
    }

    /** The datagrams of the connection pass here too. */
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes && unflushed != null) {
            unflushed.add(bytes, promise);
        } else {
            ctx.write(message, promise);
        }
    }

    /** The connection flushes its socket too, and would not send what the stream gets during that call. */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (unflushed != null && !unflushed.isEmpty()) {
            ctx.executor().execute(this::writeToStream);
        }
        ctx.flush();
    }

    private void writeToStream() {
        if (stream != null && unflushed != null && !unflushed.isEmpty()) {
            ChannelPromise written = stream.newPromise();
            stream.writeAndFlush(unflushed.remove(unflushed.readableBytes(), written), written);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (stream == null) {
            ctx.close(promise);
        } else {
            writeToStream();
            stream.parent().close().addListener(closed -> ctx.executor().execute(() -> ctx.close(promise)));
        }
    }

    private final class Reader extends ChannelInboundHandlerAdapter {
        private final ChannelHandlerContext socket;

        Reader(ChannelHandlerContext socket) {
            this.socket = socket;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            stream = (QuicStreamChannel) ctx.channel();
            unflushed = new CoalescingBufferQueue(ctx.channel());
            socket.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            socket.fireChannelRead(bytes);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            socket.fireChannelReadComplete();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event == ChannelInputShutdownEvent.INSTANCE) {
                socket.executor().execute(socket.channel()::close);
            }
        }
    }
}
