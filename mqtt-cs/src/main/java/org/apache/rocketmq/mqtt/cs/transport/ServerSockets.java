// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;

/** The listening sockets of a gateway or a front. One thread uses it. */
public final class ServerSockets {
    private static final int ACCEPT_BACKLOG = 4_096;

    /** By default the kernel takes megabytes, and the {@link ActivityHandler} would not see a slow client read them. */
    private static final int MAX_UNSENT_BYTES = 16 << 10;

    private final Host host;
    private final Network network;
    private final Map<String, Channel> byName = new LinkedHashMap<>();

    public ServerSockets(Host host, Network network) {
        this.host = host;
        this.network = network;
    }

    /** For clients. */
    public ServerBootstrap bootstrap(EventLoopGroup acceptor, EventLoopGroup workers) {
        return network.limitUnsent(unlimitedBootstrap(acceptor, workers), MAX_UNSENT_BYTES);
    }

    /** Has the options that all listeners share. */
    public ServerBootstrap unlimitedBootstrap(EventLoopGroup acceptor, EventLoopGroup workers) {
        return new ServerBootstrap()
                .group(acceptor, workers)
                .channelFactory(network::newServerSocket)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                // the handlers close the connection when all packets are handled
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    /** @throws GatewayException FATAL if the address cannot be bound */
    public InetSocketAddress bind(Listener listener, ServerBootstrap bootstrap) {
        ChannelFuture bound = Blocking.await(host, bootstrap.bind(listener.host(), listener.port()));
        if (!bound.isSuccess()) {
            throw new GatewayException(
                    Category.FATAL,
                    "cannot listen on " + listener.host() + ":" + listener.port() + " for " + listener.name() + ": "
                            + bound.cause(),
                    bound.cause());
        }
        // after Netty's own handler, which pauses the socket after a failure
        bound.channel().pipeline().addLast(new AcceptFailureLogger(host, listener.name()));
        byName.put(listener.name(), bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    /** By listener name, in the order of binding. */
    public Map<String, InetSocketAddress> addresses() {
        Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
        byName.forEach((name, channel) -> addresses.put(name, (InetSocketAddress) channel.localAddress()));
        return addresses;
    }

    public void close() {
        byName.values().forEach(channel -> host.join(Blocking.endOf(channel.close())));
    }
}
