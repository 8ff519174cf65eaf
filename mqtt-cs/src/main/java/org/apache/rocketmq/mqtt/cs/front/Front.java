// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks.FrontProcess;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.link.BufferLimit;
import org.apache.rocketmq.mqtt.cs.link.LinkSide;
import org.apache.rocketmq.mqtt.cs.transport.ServerSockets;
import org.apache.rocketmq.mqtt.cs.transport.Transports;

/**
 * Accepts MQTT clients, and keeps them connected while gateways come and go. One thread calls {@link #start} and {@link
 * #close}; both block. Owns the threads {@code front-acceptor} and {@code front-loop}, and all connections.
 */
public final class Front implements AutoCloseable {
    /** A stream can exceed its credit by one read. */
    private static final int MAX_READ_BYTES = 16 << 10;

    private final Host host;
    private final Network network;
    private final ConnectSettings settings;
    private final long bufferBytes;
    private final FrontMeters meters;
    private final ConnectionLimiter limiter;
    private final ConnectOrder order = new ConnectOrder();
    private final GatewayAddresses gateways;
    private final GatewayStates states;
    private final LinkSide side;
    private final Transports transports;
    private final EventLoopGroup acceptor;
    final EventLoopGroup workers;
    private final Map<EventExecutor, Router> routers = new LinkedHashMap<>();
    private final ServerSockets listening;

    /** @throws GatewayException FATAL if the address of a gateway or a TLS file is invalid */
    public Front(Host host, Network network, FrontSettings settings, Meters meters) {
        this(host, network, settings, meters, Runtime.getRuntime().maxMemory() / 4);
    }

    Front(Host host, Network network, FrontSettings front, Meters meters, long bufferBytes) {
        this.host = host;
        this.network = network;
        this.listening = new ServerSockets(host, network);
        this.settings = front.clients();
        this.bufferBytes = bufferBytes;
        this.meters = new FrontMeters(host, meters);
        this.limiter = new ConnectionLimiter(host, settings, meters, () -> false, TrafficObserver.NONE);
        this.gateways = new GatewayAddresses(host, front.gateways());
        this.states = new GatewayStates(settings.eventLoops());
        this.side = LinkSide.ofFront(host, network, front.security(), meters);
        this.transports = new Transports(host, settings.listeners(), settings.maxPacketSize(), meters);
        this.acceptor = network.newLoops(1, "front-acceptor");
        this.workers = network.newLoops(settings.eventLoops(), "front-loop");
        meters.gauge("mqtt_front_gateways", states::ready);
    }

    /**
     * Binds all listeners, and does not wait for gateways.
     *
     * @throws GatewayException FATAL if an address cannot be bound; then the front is closed
     */
    public void start() {
        gateways.start();
        workers.forEach(loop -> startLoop((EventLoop) loop));
        ServerBootstrap bootstrap = listening
                .bootstrap(acceptor, workers)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2_048, MAX_READ_BYTES).maxMessagesPerRead(4))
                // after a failed write, the socket may still have packets to read
                .childOption(ChannelOption.AUTO_CLOSE, false);
        try {
            for (Listener each : settings.listeners()) {
                listening.bind(
                        transports.of(each),
                        bootstrap.clone().childHandler(new ClientPipeline(transports.of(each), routers)),
                        loop -> Objects.requireNonNull(routers.get(loop)).loop.handshakes());
            }
        } catch (GatewayException e) {
            close();
            throw e;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the timer ends with its event loop
    private void startLoop(EventLoop executor) {
        BufferLimit budget = new BufferLimit(bufferBytes / settings.eventLoops());
        FrontLoop loop = new FrontLoop(
                host,
                network,
                executor,
                new DefaultChannelGroup(executor, true),
                settings.connectTimeout(),
                limiter,
                order,
                budget,
                new ConnectQueue(executor, change -> {}),
                meters);
        Router router = new Router(loop, settings.eventLoops());
        LinkConnector connector = new LinkConnector(side, router, states);
        routers.put(executor, router);

        Runnable tick = () -> {
            if (!router.isStopping()) {
                gateways.current().forEach(connector::connect);
            }
            router.tick();
        };
        // as a task of its own, an exception is logged and does not cancel the timer
        executor.scheduleWithFixedDelay(() -> executor.execute(tick), 0, Router.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Tells the gateways who this front is; from then on they miss it if it is lost. To be called when its whole start
     * has succeeded, so that a failed start does not count as the return and planned stop of a lost front.
     */
    public void introduce(String name, String version) {
        FrontProcess run = new FrontProcess(name, version, host.millis());
        routers.forEach((loop, router) -> host.join(CompletableFuture.runAsync(() -> router.introduce(run), loop)));
    }

    /** Address and port of each listener by name, in the order of the settings. */
    public Map<String, InetSocketAddress> addresses() {
        return listening.addresses();
    }

    /** The number of gateways that take connections. Thread-safe. */
    public int readyGateways() {
        return states.ready();
    }

    /** A line for the front and one for each gateway. Thread-safe. */
    public List<String> status() {
        String own = "connections=" + meters.connections.value() + " waiting=" + meters.waiting.value();
        List<String> lines = new ArrayList<>(List.of(own));
        lines.addAll(states.lines(gateways.current()));
        if (states.ready() < gateways.current().size() && !side.lastFailure().isEmpty()) {
            lines.add("last failure of a link: " + LogText.of(side.lastFailure()));
        }
        return lines;
    }

    /** Closes all clients and links, within the close time-out. Does nothing if the front is closed already. */
    @Override
    public void close() {
        if (acceptor.isShuttingDown()) {
            return;
        }
        listening.close();
        gateways.close();
        stopLinks();
        transports.close();
        Blocking.shutDown(host, acceptor);
        routers.forEach((loop, router) -> host.join(CompletableFuture.runAsync(router::close, loop)));
        listening.closeUdp();
        Blocking.shutDown(host, workers);
    }

    private void stopLinks() {
        long deadline = host.nanos() + settings.closeTimeout().toNanos();
        List<ChannelFuture> ends = new ArrayList<>();
        int perSecond = settings.drainPerSecond() / settings.eventLoops();
        routers.forEach((loop, router) -> ends.addAll(
                host.join(CompletableFuture.supplyAsync(() -> router.stop(perSecond, settings.closeTimeout()), loop))));
        Blocking.await(
                host,
                Stages.all(ends.stream().map(Blocking::endOf).toList()),
                Duration.ofNanos(deadline - host.nanos()));
    }
}
