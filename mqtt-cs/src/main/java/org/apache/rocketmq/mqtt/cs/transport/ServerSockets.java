// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.quic.QuicListener;

/** The listening sockets of a gateway or a front. One thread uses it. */
public final class ServerSockets {
    private static final int ACCEPT_BACKLOG = 4_096;

    /** By default the kernel takes megabytes, and the {@link ActivityHandler} would not see a slow client read them. */
    private static final int MAX_UNSENT_BYTES = 16 << 10;

    /** Steps of QUIC stay in the queue when their connection closes. Further ones run without waiting. */
    private static final int MAX_QUIC_STEPS = 10_000;

    private final Host host;
    private final Network network;
    private final Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    private final List<Channel> tcp = new ArrayList<>();
    private final List<QuicListener> quic = new ArrayList<>();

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

    /**
     * Binds a listener for clients.
     *
     * @param queues the queue of each event loop
     * @throws GatewayException FATAL if the address cannot be bound
     */
    public void bind(Transport transport, ServerBootstrap bootstrap, Function<EventExecutor, ConnectQueue> queues) {
        Listener listener = transport.listener();
        if (!listener.isQuic()) {
            bind(listener, bootstrap);
            return;
        }
        QuicListener sockets = transport.newQuicListener(host, network, bootstrap);
        quic.add(sockets);
        try {
            InetSocketAddress wanted = new InetSocketAddress(listener.host(), listener.port());
            addresses.put(listener.name(), sockets.bind(wanted, loop -> quicSteps(loop, queues.apply(loop))));
        } catch (IOException e) {
            throw unbound(listener, e);
        }
    }

    /** @throws GatewayException FATAL if the TCP address cannot be bound */
    public InetSocketAddress bind(Listener listener, ServerBootstrap bootstrap) {
        ChannelFuture bound = Blocking.await(host, bootstrap.bind(listener.host(), listener.port()));
        if (!bound.isSuccess()) {
            throw unbound(listener, bound.cause());
        }
        // after Netty's own handler, which pauses the socket after a failure
        bound.channel().pipeline().addLast(new AcceptFailureLogger(host, listener.name()));
        tcp.add(bound.channel());
        InetSocketAddress address = (InetSocketAddress) bound.channel().localAddress();
        addresses.put(listener.name(), address);
        return address;
    }

    /** Queues each step of a handshake after the current task, so that a refused connection is closed before it. */
    private static Executor quicSteps(EventExecutor loop, ConnectQueue queue) {
        return step -> PortCall.execute(
                loop,
                queue.waitingHandshakes() < MAX_QUIC_STEPS
                        ? () -> queue.newTicket(() -> false).await(ConnectQueue.Step.HANDSHAKE, step)
                        : step);
    }

    private static GatewayException unbound(Listener listener, Throwable cause) {
        return new GatewayException(
                Category.FATAL,
                "cannot listen on " + listener.host() + ":" + listener.port() + " for " + listener.name() + ": "
                        + cause,
                cause);
    }

    /** By listener name, in the order of binding. */
    public Map<String, InetSocketAddress> addresses() {
        return new LinkedHashMap<>(addresses);
    }

    /** Accepts no further connections. */
    public void close() {
        tcp.forEach(channel -> host.join(Blocking.endOf(channel.close())));
        for (QuicListener each : quic) { // a method reference would load the classes of QUIC
            each.stopAccepting();
        }
    }

    /** To be called when all clients are closed, because those of QUIC use the sockets of their listener. */
    public void closeUdp() {
        for (QuicListener each : quic) {
            each.close();
        }
    }
}
