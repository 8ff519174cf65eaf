// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.remoting;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.remoting.netty.NettyDecoder;
import org.apache.rocketmq.remoting.netty.NettyEncoder;
import org.jspecify.annotations.Nullable;

/** Opens connections that speak RocketMQ's remoting protocol, plain or with TLS. Thread-safe. */
public final class Connector {

    private static final int CONNECT_MILLIS = 3_000;
    private static final NettyEncoder ENCODER = new NettyEncoder();

    private final @Nullable SslContext tls;

    /** @throws GatewayException FATAL, if a file cannot be read */
    public Connector(Credentials settings) {
        this.tls = settings.usesTls() ? contextOf(settings) : null;
    }

    /**
     * Like RocketMQ's own client, it accepts any server of the configured authority. The public authorities of the JVM
     * sign for every domain, so with them the certificate must name the host.
     */
    private static SslContext contextOf(Credentials settings) {
        try {
            SslContextBuilder builder = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .endpointIdentificationAlgorithm(settings.trust().isEmpty() ? "HTTPS" : null);
            if (!settings.trust().isEmpty()) {
                builder.trustManager(new File(settings.trust()));
            }
            if (!settings.certificate().isEmpty()) {
                builder.keyManager(new File(settings.certificate()), new File(settings.key()));
            }
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new GatewayException(
                    Category.FATAL,
                    "TLS to RocketMQ: " + e.getMessage() + " (expected: readable files in " + settings + ")",
                    e);
        }
    }

    /** @param handler gets the decoded commands */
    ChannelFuture connect(EventLoop loop, Supplier<Channel> sockets, SocketAddress server, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .channelFactory((ChannelFactory<Channel>) sockets::get)
                .disableResolver()
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                // A close discards unsent data. The system would send it for minutes, after it was sent again
                // elsewhere.
                .option(ChannelOption.SO_LINGER, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            InetSocketAddress peer = (InetSocketAddress) server;
                            channel.pipeline()
                                    .addLast(tls.newHandler(channel.alloc(), peer.getHostString(), peer.getPort()));
                        }
                        channel.pipeline().addLast(ENCODER, new NettyDecoder(), handler);
                    }
                })
                .connect(server);
    }
}
