// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The nodes of one server or cluster, and the event loop threads of the clients that connect to them. Connection n
 * belongs to loop n modulo their number.
 */
public final class MqttServers implements AutoCloseable {
    /** How long connecting may take, and the server's answer to a CONNECT. */
    public static final int TIMEOUT_MILLIS = 10_000;

    /** One source address has about 28,000 ports. */
    private static final int CONNECTIONS_PER_SOURCE = 20_000;

    /**
     * How clients log in.
     *
     * @param user empty: no user name is sent
     * @param secretKey if not empty, passwords are Base64 of the HMAC-SHA1 of the client id
     */
    public record Login(String user, String password, String secretKey) {
        public static final Login ANONYMOUS = new Login("", "", "");

        private String passwordOf(String clientId) {
            if (secretKey.isEmpty()) {
                return password;
            }
            try {
                Mac mac = Mac.getInstance("HmacSHA1");
                mac.init(new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
                return Base64.getEncoder().encodeToString(mac.doFinal(clientId.getBytes(StandardCharsets.UTF_8)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK has no HmacSHA1", e);
            }
        }
    }

    private final List<InetSocketAddress> nodes;
    private final Login login;
    private final Transport transport;
    private final int timeoutMillis;
    private final boolean mqtt5;
    private final MultiThreadIoEventLoopGroup group;
    private final List<EventLoop> loops = new ArrayList<>();
    private volatile BiConsumer<String, String> losses = (clientId, reason) -> {};

    /** @param mqtt5 whether {@link #connect} is for MQTT 5.0 and not for 3.1.1 */
    public MqttServers(
            List<InetSocketAddress> nodes,
            Login login,
            Transport transport,
            int timeoutMillis,
            int threads,
            boolean mqtt5) {
        this.nodes = nodes;
        this.login = login;
        this.transport = transport;
        this.timeoutMillis = timeoutMillis;
        this.mqtt5 = mqtt5;
        group = new MultiThreadIoEventLoopGroup(
                threads, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        for (EventExecutor loop : group) {
            loops.add((EventLoop) loop);
        }
    }

    /** Their number. */
    public int size() {
        return nodes.size();
    }

    public Connect connect(String clientId, int keepAliveSeconds, boolean clean) {
        Connect connect = new Connect(clientId, login.user, login.passwordOf(clientId), keepAliveSeconds, clean, null);
        return mqtt5 ? connect.mqtt5(ArrivalChecker.UNCHECKED) : connect;
    }

    /** The address of a node; the nodes take turns. */
    public InetSocketAddress node(int index) {
        return nodes.get(index % nodes.size());
    }

    /** The event loop of connection number {@code index}. */
    public EventLoop loop(int index) {
        return loops.get(index % loops.size());
    }

    /**
     * @param observer gets, on an event loop, client id and reason of each connection that a server has refused, has closed
     *     before a DISCONNECT, or has left without PINGRESP
     */
    public void observeLosses(BiConsumer<String, String> observer) {
        losses = observer;
    }

    void lost(String clientId, String reason) {
        losses.accept(clientId, reason);
    }

    int timeoutMillis() {
        return timeoutMillis;
    }

    /** Prepares connection number {@code index}. */
    public Bootstrap bootstrap(int index, int node, ChannelHandler client) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop(index))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .handler(transport.below(client))
                .remoteAddress(node(node));
        if (transport.quic()) {
            bootstrap.channel(Epoll.isAvailable() ? EpollDatagramChannel.class : NioDatagramChannel.class);
        } else {
            bootstrap
                    .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                    .option(ChannelOption.TCP_NODELAY, true);
        }
        int source = index / CONNECTIONS_PER_SOURCE;
        return source == 0 ? bootstrap : from(bootstrap, node, "127.0.0." + (1 + source % 250));
    }

    /** Sets the source address if the server is on this host. */
    Bootstrap from(Bootstrap bootstrap, int node, String source) {
        if (node(node).getHostString().startsWith("127.")) {
            bootstrap.localAddress(new InetSocketAddress(source, 0));
            if (Epoll.isAvailable() && !transport.quic()) {
                bootstrap.option(EpollChannelOption.IP_BIND_ADDRESS_NO_PORT, true);
            }
        }
        return bootstrap;
    }

    @Override
    public void close() {
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
