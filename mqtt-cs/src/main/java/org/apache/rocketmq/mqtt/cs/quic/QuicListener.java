// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ChainCheck;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.OpenChannels;

/**
 * Accepts QUIC connections on one UDP port, with a socket for each event loop. Owns the sockets. One thread calls {@link
 * #bind} and {@link #close}; both block.
 */
public final class QuicListener {

    /** Longer than any keep alive allows [MQTT-3.1.2-24]. QUIC uses the shorter time of the two sides. */
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(28);

    /** The first receive window; see {@link ReadPace}. */
    private static final int WINDOW_BYTES = 32 << 10;

    /** By how much the windows of all fast clients may grow together. Only bytes that wait in them take memory. */
    private static final int SPARE_WINDOW_BYTES = 512 << 20;

    /** What fits into an Ethernet frame with IPv6. */
    private static final int MAX_DATAGRAM_BYTES = 1_452;

    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    private final Host host;
    private final Network network;
    private final Meters meters;
    private final Supplier<SslContext> tls;
    private final ChainCheck chains;
    private final ServerBootstrap clients;
    private final RetryTokens tokens;
    private final Meters.Counter addressChanges;
    private final ClosingConnections closing = new ClosingConnections();
    private final Semaphore spareWindows = new Semaphore(SPARE_WINDOW_BYTES);
    private final OpenChannels sockets = new OpenChannels();
    private volatile boolean isAccepting = true;

    /**
     * @param tls the current context, of {@link QuicTls}
     * @param clients has the event loops, the options and the handler for the channels of clients
     */
    public QuicListener(
            Host host,
            Network network,
            Meters meters,
            Supplier<SslContext> tls,
            ChainCheck chains,
            ServerBootstrap clients) {
        this.host = host;
        this.network = network;
        this.meters = meters;
        this.tls = tls;
        this.chains = chains;
        this.clients = clients;
        this.tokens = new RetryTokens(host::nanos, host.secrets(), meters);
        this.addressChanges = meters.counter("mqtt_quic_address_changes");
    }

    /**
     * Returns the bound address. The caller closes the listener after a failure too.
     *
     * @param handshakes runs the expensive steps of the handshakes of an event loop, on that loop
     */
    public InetSocketAddress bind(InetSocketAddress wanted, Function<EventExecutor, Executor> handshakes)
            throws IOException {
        List<EventLoop> loops = new ArrayList<>();
        clients.config().childGroup().forEach(loop -> loops.add((EventLoop) loop));
        List<DatagramRouter> routers = new ArrayList<>();
        loops.forEach(loop -> routers.add(new DatagramRouter(routers, meters)));
        for (int i = 0; i < loops.size(); i++) {
            Channel socket = newSocket();
            ConnectionIds ids = new ConnectionIds(i, loops.size(), host.secrets());
            SentDatagrams sent = new SentDatagrams();
            socket.pipeline().addLast(routers.get(i), sent, codec(ids, sent, handshakes.apply(loops.get(i))));
            await(loops.get(i).register(socket));
            sockets.add(socket);
        }
        InetSocketAddress address = new InetSocketAddress(wanted.getAddress(), freePort(wanted));
        for (Channel socket : sockets.all()) {
            await(socket.bind(address));
        }
        return address;
    }

    /** The shared sockets could also bind the port of another gateway, and would take some of its clients. */
    private static int freePort(InetSocketAddress wanted) throws IOException {
        try (DatagramSocket probe = new DatagramSocket(wanted)) {
            return probe.getLocalPort();
        }
    }

    private void await(ChannelFuture step) throws IOException {
        if (!Blocking.await(host, step).isSuccess()) {
            throw new IOException(step.cause().getMessage(), step.cause());
        }
    }

    private Channel newSocket() {
        Channel socket = network.newSharedUdpSocket();
        socket.config()
                .setAllocator(PooledByteBufAllocator.DEFAULT)
                .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(2_048).maxMessagesPerRead(64))
                .setWriteBufferWaterMark(new WriteBufferWaterMark(SOCKET_BUFFER_BYTES / 2, SOCKET_BUFFER_BYTES))
                .setOptions(Map.of(
                        ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES, ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES));
        return socket;
    }

    private ChannelHandler codec(ConnectionIds ids, SentDatagrams sent, Executor handshakes) {
        return new QuicServerCodecBuilder()
                .sslEngineProvider(connection -> ((QuicSslContext) tls.get()).newEngine(connection.alloc()))
                .sslTaskExecutor(handshakes)
                .tokenHandler(tokens)
                .localConnectionIdLength(ConnectionIds.LENGTH)
                .connectionIdAddressGenerator(ids)
                .activeMigration(true)
                .activeConnectionIdLimit(ClientPaths.MAX_ADDRESSES)
                .maxIdleTimeout(IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .maxRecvUdpPayloadSize(MAX_DATAGRAM_BYTES)
                .initialMaxStreamsBidirectional(1)
                .initialMaxStreamsUnidirectional(0)
                .initialMaxStreamDataBidirectionalRemote(WINDOW_BYTES)
                .initialMaxData(2L * WINDOW_BYTES)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .streamOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .streamOption(ChannelOption.AUTO_READ, false)
                .streamOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .streamOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 1_024, ReadPace.MAX_READ_BYTES))
                .handler(new ChannelInitializer<QuicChannel>() {
                    @Override
                    protected void initChannel(QuicChannel connection) {
                        accept(connection, sent);
                    }
                })
                .streamHandler(new ChannelInitializer<QuicStreamChannel>() {
                    @Override
                    protected void initChannel(QuicStreamChannel stream) {
                        ConnectionHandler handler = stream.parent().pipeline().get(ConnectionHandler.class);
                        if (handler != null) { // null if the connection is refused
                            handler.attach(stream);
                        }
                    }
                })
                .build();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Netty closes a channel that it cannot register
    private void accept(QuicChannel connection, SentDatagrams sent) {
        if (!isAccepting) {
            closing.close(connection);
            return;
        }
        ClientChannel client = new ClientChannel(connection, closing, spareWindows);
        client.config().setOptions(clients.config().childOptions()); // skips those of TCP
        client.pipeline().addLast(clients.config().childHandler());
        connection.eventLoop().register(client);
        connection
                .pipeline()
                .addLast(
                        new ClientPaths(connection, sent, closing, addressChanges),
                        new ConnectionHandler(connection, client, chains));
    }

    /** Refuses new connections. The present ones still need the sockets. */
    public void stopAccepting() {
        isAccepting = false;
    }

    /** To be called when the channels of all clients are closed. Waits until the clients have their last packets. */
    public void close() {
        closing.await(host);
        host.join(sockets.close(socket -> true));
    }
}
