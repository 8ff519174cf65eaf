// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Nodes.Node;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of this gateway to the others: it accepts connections on a port, and keeps one {@link PeerLink} to each
 * living gateway for its own requests. The launcher calls {@link #bind}, then {@link #follow}, and finally {@link #close};
 * these methods block. The others are thread-safe.
 *
 * <p>Owns the event loop {@code mqtt-peer} and the thread {@code mqtt-peer-names}, which resolves host names and checks the
 * certificates for changes.
 */
public final class PeerConnections implements Peers, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
    private static final int ACCEPT_BACKLOG = 128;

    private final Host host;
    private final Network network;
    private final PeerSettings settings;
    private final PeerMeters meters;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    /** By name of the gateway. Changed by the event loop only. */
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** The same for gateways without a lease, which may still serve their clients. */
    private final Map<String, PeerLink> retired = new ConcurrentHashMap<>();

    private final ScheduledExecutorService resolver;
    private final @Nullable PeerTls tls;
    private @Nullable Bound bound;
    private volatile @Nullable Nodes followed;

    /** The resources from {@link #bind} to {@link #close}. */
    private record Bound(Channel listener, LinkContext context, PendingPeers incoming) {}

    /** @throws GatewayException FATAL if a certificate is not valid */
    public PeerConnections(Host host, Network network, PeerSettings settings, Meters meters) {
        this.host = host;
        this.network = network;
        this.settings = settings;
        this.resolver = host.newThread("mqtt-peer-names");
        this.meters = new PeerMeters(host, meters);
        this.tls = PeerTls.of(network, settings.secret(), settings.tls(), settings.accepted());
    }

    /**
     * Binds the port. Other gateways can connect when this method returns.
     *
     * @return the address for the other gateways, {@code host:port}
     * @throws GatewayException FATAL if the address cannot be bound; then all resources are released
     */
    public String bind(String self) {
        if (self.isEmpty() || self.getBytes(StandardCharsets.UTF_8).length > PeerFrame.MAX_NAME_BYTES) {
            throw new GatewayException(
                    Category.FATAL, "node name: " + self + " (expected: 1.." + PeerFrame.MAX_NAME_BYTES + " bytes)");
        }
        EventLoop loop = network.newLoops(1, "mqtt-peer").next();
        LinkContext context = new LinkContext(
                self, settings, meters, handlers, host.secrets(), loop, resolver, tls, this::allowsPlain);
        PendingPeers incoming = new PendingPeers(address -> meters.rejected(PeerMeters.Rejection.CROWDED, address, ""));
        ChannelFuture binding = new ServerBootstrap()
                .group(loop)
                .channelFactory(network::newServerSocket)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(context.pipeline(
                        (called, channel) -> called.addToCalled(channel, context.allowsPlain()),
                        (channel, decoder) -> new PeerServerHandler(context, incoming, channel, decoder)))
                .bind(settings.host(), settings.port());
        host.join(Blocking.endOf(binding));
        if (!binding.isSuccess()) {
            Blocking.shutDown(host, loop.parent());
            throw new GatewayException(
                    Category.FATAL,
                    "cannot listen on " + settings.host() + ":" + settings.port() + ": " + binding.cause(),
                    binding.cause());
        }
        InetSocketAddress local = (InetSocketAddress) binding.channel().localAddress();
        PeerAddress advertised = PeerAddress.parse(settings.advertised(), local.getPort());
        bound = new Bound(binding.channel(), context, incoming);
        LOG.info("peer={} listens on {}, address for other gateways: {}", self, local, advertised);
        TlsIdentity files = tls == null ? null : tls.identity;
        if (files != null) {
            long every = files.refreshMillis();
            Future<?> _ = resolver.scheduleWithFixedDelay(files::refresh, every, every, TimeUnit.MILLISECONDS);
        }
        return advertised.toString();
    }

    /**
     * Gateways of 2.2.0 call as soon as this gateway has joined, which is before {@link #follow}. After the upgrade, the
     * metadata refuses them, and no other gateway calls without TLS.
     */
    private boolean allowsPlain() {
        Nodes nodes = followed;
        return nodes == null || !nodes.allSupport(Feature.FORMAT_7);
    }

    /** Keeps a connection to each living gateway from now on. Called once, after {@link #bind}. */
    public void follow(Nodes nodes) {
        Bound current = Objects.requireNonNull(bound, "not bound");
        followed = nodes;
        nodes.listen(() -> PortCall.execute(current.context.loop(), () -> update(current, nodes.living())));
    }

    private void update(Bound current, List<Node> living) {
        // The list of gateways can change while close() runs, after it has closed the listener and the links. Nothing
        // would close a link that we opened then.
        if (!current.listener.isOpen()) {
            return;
        }
        Map<String, PeerAddress> wanted = new HashMap<>();
        for (Node node : living) {
            if (!node.name().equals(current.context.self())
                    && !node.peerAddress().isEmpty()) {
                try {
                    wanted.put(node.name(), PeerAddress.parse(node.peerAddress(), 0));
                } catch (GatewayException e) {
                    LOG.warn("peer={} not connected", node.name(), e);
                }
            }
        }
        // A retired link never connects again, so we drop it once it is broken or silent. If its gateway has a new
        // lease, that gateway gets a new link below. If we kept the retired link too, each CONNECT here would first ask
        // that gateway to release the client.
        // (PeerConnectionsTest#aGatewayWithANewLeaseIsNoLongerListedAsWithoutALease)
        for (PeerLink link : List.copyOf(retired.values())) {
            if (!link.isConnected() || wanted.containsKey(link.name)) {
                retired.remove(link.name);
                link.close();
            }
        }
        for (PeerLink link : List.copyOf(links.values())) {
            // A gateway that is cut off from the metadata loses its lease, but keeps its clients. If we closed its
            // link, a takeover could neither close the old connection of a client nor get its progress. The link is in
            // both maps for a moment, so that a takeover on another thread always finds it.
            // (PeerConnectionsTest#onlyTakeoversReachAGatewayWithoutALease)
            if (link.isConnected()
                    && living.stream().noneMatch(node -> node.name().equals(link.name))) {
                retired.put(link.name, link);
                links.remove(link.name);
                link.retire();
            } else if (link.isRefused || !link.address.equals(wanted.get(link.name))) {
                // A gateway stops, its host refuses our connection, and the gateway starts again at the same address.
                // Until our next attempt, the old link would report it as stopped, and a takeover would not wait for
                // it. So each change of the list replaces a refused link.
                // (PeerConnectionsTest#aGatewayThatStartsAgainAtItsAddressDoesNotCountAsStopped)
                links.remove(link.name);
                link.close();
            }
        }
        wanted.forEach((name, address) -> links.computeIfAbsent(name, added -> open(current, name, address)));
    }

    private PeerLink open(Bound current, String name, PeerAddress address) {
        Bootstrap bootstrap = new Bootstrap()
                .group(current.context.loop())
                .channelFactory(network::newSocket)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int)
                        settings.handshakeTimeout().toMillis());
        InetSocketAddress local = (InetSocketAddress) current.listener.localAddress();
        if (!local.getAddress().isAnyLocalAddress()) {
            bootstrap.localAddress(local.getAddress(), 0); // so that administrators can tell the connections apart
        }
        PeerLink link = new PeerLink(name, address, current.context, bootstrap, this::connected);
        link.open();
        return link;
    }

    private void connected(String name) {
        for (Consumer<String> each : listeners) {
            try {
                each.accept(name);
            } catch (RuntimeException e) {
                // The exception would skip the other listeners, and close the connection.
                // (PeerConnectionsTest#aListenerThatFailsDoesNotAffectTheOthers)
                LOG.error("peer={} connected, but a listener failed", name, e);
            }
        }
    }

    @Override
    public CompletionStage<Payload> ask(String node, Service service, Payload request) {
        meters.requests.increment();
        PeerLink link = links.get(node);
        // A gateway without a lease has lost its groups and its other work, so other requests fail at once. But it may
        // still have the connection of a client, which a takeover must close.
        // (PeerConnectionsTest#onlyTakeoversReachAGatewayWithoutALease)
        if (link == null && service == Service.TAKEOVER) {
            link = retired.get(node);
        }
        return link == null ? PeerLink.unreachable(node, meters) : link.ask(service, request);
    }

    @Override
    public void serve(Service service, Handler handler) {
        handlers.put(service.number(), handler);
    }

    @Override
    public void onLink(Consumer<String> linked) {
        listeners.add(linked);
    }

    @Override
    public boolean isLinked(String node) {
        PeerLink link = links.get(node);
        return link != null && link.isConnected();
    }

    @Override
    public boolean hasStopped(String node) {
        PeerLink link = links.get(node);
        return link != null && link.isRefused;
    }

    /**
     * Each CONNECT asks these gateways before its claim. So a retired link that is broken or silent is left out at
     * once, although it stays in the map until the list of gateways changes.
     * See {@code PeerConnectionsTest#onlyTakeoversReachAGatewayWithoutALease}.
     */
    @Override
    public List<String> withoutLease() {
        return retired.isEmpty()
                ? List.of()
                : retired.values().stream()
                        .filter(PeerLink::isConnected)
                        .map(link -> link.name)
                        .toList();
    }

    /** Closes all connections; pending requests fail. Does nothing if they are closed already. */
    @Override
    public void close() {
        Bound current = bound;
        if (current == null || current.context.loop().isShuttingDown()) {
            return;
        }
        host.join(Blocking.endOf(current.listener.close()));
        host.join(Blocking.endOf(current.context.loop().submit(() -> {
            links.values().forEach(PeerLink::close);
            links.clear();
            retired.values().forEach(PeerLink::close);
            current.incoming.closeAll();
        })));
        Blocking.shutDown(host, current.context.loop().parent());
        resolver.shutdownNow();
    }
}
