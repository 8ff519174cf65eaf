// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The layers between TCP or UDP and MQTT.
 *
 * @param tls null: not encrypted
 */
public record Transport(@Nullable SslContext tls, boolean webSocket, boolean quic) {
    public static final Transport TCP = new Transport(null, false, false);

    /** @param name tcp, tls, ws, wss or quic */
    public static Transport of(String name) throws SSLException {
        if (name.equals("quic")) {
            return new Transport(QuicStreamHandler.context(), false, true);
        }
        boolean encrypted = name.equals("tls") || name.equals("wss");
        return new Transport(encrypted ? context() : null, name.startsWith("ws"), false);
    }

    /** TLS 1.3 without resumption. The certificate of the server is not checked. */
    private static SslContext context() throws SSLException {
        return SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .protocols("TLSv1.3")
                .build();
    }

    /** @param client gets and writes MQTT; it becomes active when MQTT may begin */
    ChannelHandler below(ChannelHandler client) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (tls != null && quic) {
                    QuicStreamHandler.addTo(channel, tls);
                } else if (tls != null) {
                    SslHandler handshake = tls.newHandler(channel.alloc());
                    handshake.setHandshakeTimeoutMillis(0); // the time-out of the CONNECT includes the handshake
                    channel.pipeline().addLast(handshake);
                }
                if (webSocket) {
                    WebSocketClientProtocolConfig config = WebSocketClientProtocolConfig.newBuilder()
                            .webSocketUri("ws://bench/mqtt")
                            .subprotocol("mqtt")
                            .maxFramePayloadLength(1 << 24)
                            .sendCloseFrame(null)
                            .build();
                    channel.pipeline()
                            .addLast(new HttpClientCodec(), new HttpObjectAggregator(8_192))
                            .addLast(new WebSocketClientProtocolHandler(config), new WebSocketFrameHandler());
                }
                channel.pipeline().addLast(client);
            }
        };
    }

    /** Turns WebSocket frames into bytes and back. */
    private static final class WebSocketFrameHandler extends ChannelDuplexHandler {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            // the client becomes active after the handshake
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                ctx.fireChannelActive();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ctx.fireChannelRead(message instanceof WebSocketFrame frame ? frame.content() : message);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the promise belongs to the caller
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ctx.write(message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message, promise);
        }
    }
}
