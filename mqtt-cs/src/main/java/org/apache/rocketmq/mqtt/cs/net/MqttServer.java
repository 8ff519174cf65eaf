// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessChanges;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogCounter;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.FrontLinks;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.ServerSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.internal.queue.NamedQueues;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.internal.state.StoredForwards;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.DrainPace;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.FrontConnection;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.OpenChannels;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.bridge.BridgeServices;
import org.apache.rocketmq.mqtt.cs.bridge.BridgeTarget;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.cs.bridge.SocketClient;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.forward.Forwarders;
import org.apache.rocketmq.mqtt.cs.group.GroupStatus;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;
import org.apache.rocketmq.mqtt.cs.link.LinkAcceptor;
import org.apache.rocketmq.mqtt.cs.link.LinkSecurity;
import org.apache.rocketmq.mqtt.cs.link.LinkedFronts;
import org.apache.rocketmq.mqtt.cs.queue.QueueKeeper;
import org.apache.rocketmq.mqtt.cs.queue.QueueOperations;
import org.apache.rocketmq.mqtt.cs.session.Arrival;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.LocalClients;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.apache.rocketmq.mqtt.cs.session.SubscriptionEditor;
import org.apache.rocketmq.mqtt.cs.session.SubscriptionSurvey;
import org.apache.rocketmq.mqtt.cs.transport.ServerSockets;
import org.apache.rocketmq.mqtt.cs.transport.Transport;
import org.apache.rocketmq.mqtt.cs.transport.Transports;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts MQTT clients on all configured listeners. One thread calls {@link #start} and {@link #close}; both block.
 *
 * <p>Owns the acceptor thread {@code mqtt-acceptor} and all connections, from start to close.
 */
public final class MqttServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MqttServer.class);
    private static final long MIN_WAIT_FOR_FRONTS_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MIN_WAIT_FOR_WRITES_NANOS = Duration.ofSeconds(3).toNanos();

    private final Host host;
    private final Network network;
    private final ConnectSettings settings;
    private final Ports ports;
    private final ClientLoops sharedLoops;
    final NodeServices node;
    private final LocalSubscriptions subscriptions;
    private final CompletableFuture<Void> writesGivenUp = new CompletableFuture<>();

    final OpenChannels connections = new OpenChannels();
    private final Map<EventExecutor, EventLoopServices> loops = new LinkedHashMap<>();
    private final Map<Listener, Protocol> protocols = new LinkedHashMap<>();

    private final ServerSockets listening;
    private final LinkedFronts linkedFronts;
    private final ConnectMeters connectMeters;

    private @Nullable Resources resources;
    private @Nullable Fronts fronts;
    private volatile @Nullable Forwarders forwarders;
    private volatile @Nullable QueueKeeper queueKeeper;

    /** What {@link #start} creates and {@link #close} releases. */
    private record Resources(Transports transports, EventLoopGroup acceptor) {}

    private record Fronts(LinkAcceptor links, StreamPipeline streams) {}

    /** @param sharedLoops serve others too, so they keep running when the server is closed */
    public MqttServer(
            ConnectSettings settings,
            Ports ports,
            ClientLoops sharedLoops,
            DevicePorts devices,
            AutoSubscriptions autoSubscriptions) {
        this.host = sharedLoops.host();
        this.network = sharedLoops.network();
        this.listening = new ServerSockets(host, network);
        this.linkedFronts = new LinkedFronts(host, !settings.listeners().isEmpty());
        this.sharedLoops = sharedLoops;
        this.settings = settings;
        this.ports = ports;
        this.connectMeters = new ConnectMeters(ports.meters());
        this.node = NodeServices.of(host, settings, ports, devices, autoSubscriptions);
        this.subscriptions = new SubscriptionSurvey(node);
        serve(settings.listeners(), ListenerPipeline::addMqtt);
    }

    /** Adds listeners that share the event loops, limits and groups with the others. To be called before {@link #start}. */
    public void serve(List<Listener> listeners, Protocol protocol) {
        listeners.forEach(each -> protocols.put(each, protocol));
    }

    /** Leaves a listener closed. To be called before {@link #start}. */
    public void omit(Listener listener) {
        protocols.remove(listener);
    }

    /**
     * Binds all listeners. Connections are accepted when it returns.
     *
     * @throws GatewayException FATAL if an address or a TLS file is invalid; then all resources are released
     */
    public void start() {
        Transports transports = new Transports(host, protocols.keySet(), settings.maxPacketSize(), ports.meters());
        EventLoopGroup acceptor = network.newLoops(1, "mqtt-acceptor");
        resources = new Resources(transports, acceptor);
        EventLoopGroup workers = sharedLoops.group();
        workers.forEach(loop -> loops.put(loop, new EventLoopServices(node, loop)));
        ServerBootstrap bootstrap = bootstrap(acceptor, workers);
        protocols.forEach((each, protocol) -> {
            ListenerPipeline pipeline =
                    new ListenerPipeline(transports.of(each), protocol, loops, connections, connectMeters);
            bind(transports.of(each), bootstrap.clone().childHandler(pipeline));
        });
        tick(acceptor.next());
        node.overload().start(acceptor.next(), loops.keySet());
        node.wills().listen(loops.keySet().iterator().next());
        LOG.debug("MQTT on {} io={} loops={}", addresses(), network, settings.eventLoops());
    }

    private void bind(Transport transport, ServerBootstrap bootstrap) {
        try {
            listening.bind(
                    transport,
                    bootstrap,
                    loop -> Objects.requireNonNull(loops.get(loop)).connects());
        } catch (GatewayException e) {
            close();
            throw e;
        }
    }

    /**
     * Accepts the links of fronts, and returns the bound address. To be called once, after {@link #start}.
     *
     * @param isReady whether the gateway can serve sessions; event loops call it often
     * @throws GatewayException FATAL if the address or a TLS file is invalid; then the server is closed
     */
    public InetSocketAddress acceptFronts(InetSocketAddress address, LinkSecurity security, BooleanSupplier isReady) {
        Resources started = Objects.requireNonNull(resources);
        StreamPipeline streams = new StreamPipeline(node, isReady, stream -> {
            connections.add(stream);
            ListenerPipeline.addMqtt(stream, Objects.requireNonNull(loops.get(stream.eventLoop())), connectMeters);
        });
        try {
            Arrival.prepare(host);
            fronts = new Fronts(
                    new LinkAcceptor(
                            host, network, security, streams, linkedFronts, sharedLoops.group(), ports.meters()),
                    streams);
            return fronts.links.bind(address, started.acceptor);
        } catch (GatewayException e) {
            close();
            throw e;
        }
    }

    /** The acceptor thread is mostly idle; on a busy thread, a delay would look like a pause of the process. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void tick(EventExecutor acceptorThread) {
        acceptorThread.scheduleAtFixedRate(ports.pauses()::tick, 0, PauseDetector.TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private ServerBootstrap bootstrap(EventLoopGroup acceptor, EventLoopGroup workers) {
        return listening
                .bootstrap(acceptor, workers)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(settings.writeBufferLow(), settings.writeBufferHigh()));
    }

    /** Address and port of the first listener. */
    public InetSocketAddress address() {
        return addresses().values().iterator().next();
    }

    /** Address and port of each listener by name, in the order of the settings. */
    public Map<String, InetSocketAddress> addresses() {
        return listening.addresses();
    }

    /** One line with the state of the connection limits and the overload protection. Thread-safe. */
    public String guardStatus() {
        return node.connectionLimiter().status() + " overload="
                + node.overload().status();
    }

    /** The connected clients, for operators. To be called after {@link #start}. */
    public ConnectedClients clients() {
        return new LocalClients(node, loops.keySet().iterator().next());
    }

    /** The fronts of this gateway, for operators. */
    public FrontLinks frontLinks() {
        return linkedFronts;
    }

    public AccessChanges accessChanges() {
        return node.rechecks();
    }

    /** Their subscriptions, for operators. */
    public LocalSubscriptions subscriptions() {
        return subscriptions;
    }

    /** To be called after {@link #start}. */
    public ServerSubscriptions serverSubscriptions() {
        return new SubscriptionEditor(node, loops.keySet().iterator().next());
    }

    /** To be called after {@link #start}. */
    public NamedQueues namedQueues() {
        return new QueueOperations(
                node.groups(), loops.values().iterator().next().forGroups());
    }

    /** Takes part in the forwards from their next reload until the server is closed. To be called once, after {@link #start}. */
    public Forwarding forward(StoredForwards stored, Duties duties, Function<Forward, ForwardTarget> targets) {
        Forwarders started = new Forwarders(
                stored,
                node.devices().tenants(),
                duties,
                targets,
                loops.values().stream().map(EventLoopServices::forGroups).toList());
        forwarders = started;
        return started;
    }

    /** To be called before {@link #start}, also without listeners for AMQP: any gateway may come to hold a queue. */
    public void serveQueues(QueueProtocol protocol, BacklogCounter counter) {
        node.groups().serveQueues(protocol, counter);
    }

    /** Takes over the queues that work without consumers, until the server is closed. To be called once, after {@link #start}. */
    public void keepQueues(ClientDirectory sessions) {
        queueKeeper = new QueueKeeper(
                node.groups(),
                sessions,
                loops.values().stream().map(EventLoopServices::forGroups).toList(),
                node.connectionLimiter()::isDraining);
    }

    /** For how many further connections this gateway has room. */
    public int room() {
        return node.connectionLimiter().room();
    }

    /** See {@link LocalClients#countStaying}. */
    public long stayingClients() {
        return new LocalClients(node, loops.keySet().iterator().next()).countStaying();
    }

    /** Makes the targets of forwards to other MQTT servers. To be called once, after {@link #start}. */
    public Function<Forward, ForwardTarget> bridges(RemoteClient remote, ClientDirectory clients) {
        BridgeServices services = new BridgeServices(
                host,
                ports,
                node.store(),
                settings.clientLimits(),
                clients,
                remote,
                new BridgeServices.Counters(ports.meters()));
        List<EventExecutor> all = List.copyOf(loops.keySet());
        return forward -> new BridgeTarget(
                forward, services, all.get(Math.floorMod(forward.name().hashCode(), all.size())));
    }

    /** Counts a message of the API for the rates of its tenant. Returns false if one is used up. */
    public boolean takeRates(Message message) {
        return node.rates().tryTake(message);
    }

    public RemoteClient remoteClient() {
        return new SocketClient(host, network, settings.maxPacketSize());
    }

    /** To be called before {@link #start}. */
    public void observe(TrafficObserver observer) {
        node.observer().use(observer);
    }

    /** A line for each shared subscription that this gateway reads for its members. Thread-safe. */
    public List<String> groupStatus() {
        return node.groups().status().stream().map(GroupStatus::text).toList();
    }

    /**
     * Stops accepting connections, closes the existing ones in batches and waits until their data is stored. A
     * connection closes when the client's messages are stored and acknowledged; its session state is stored when its
     * claim ends. Wills are published, because the clients did not send DISCONNECT [MQTT-3.1.2-8].
     *
     * <p>Connections of fronts are handed over instead, and get {@linkplain LastStreams more time}.
     *
     * <p>Takes slightly longer than the close time-out at most; the remaining connections are then closed at once. Does
     * nothing if the server is closed already.
     */
    @Override
    public void close() {
        Resources current = resources;
        if (current == null || current.acceptor.isShuttingDown()) {
            return;
        }

        listening.close();
        if (fronts != null) {
            fronts.links.stopListening();
            fronts.streams.stop();
            LastStreams.extendStop(host, settings, connections);
        }
        long deadline = host.nanos() + settings.closeTimeout().toNanos();
        QueueKeeper keeper = queueKeeper;
        if (keeper != null) {
            keeper.close();
        }
        Forwarders forwards = forwarders;
        CompletionStage<Void> forwarded = forwards == null ? CompletableFuture.completedStage(null) : forwards.close();
        current.transports.close();
        drain();
        if (!Blocking.await(host, connections.closed(), Duration.ofNanos(remaining(deadline)))) {
            closeUnanswered();
        }
        if (fronts != null) {
            LastStreams.finish(host, connections, fronts.streams::hurry, node::isParking);
            fronts.links.close(Duration.ofNanos(Math.max(remaining(deadline), MIN_WAIT_FOR_FRONTS_NANOS)));
        }
        host.join(node.groups().close());
        await(forwarded, deadline, "the receiver of a forward has not answered");
        // after the last session has ended
        loops.forEach((executor, loop) -> host.join(Blocking.endOf(executor.submit(loop::close))));
        await(
                writesGivenUp.acceptEither(node.pendingWrites().finished(), done -> {}),
                Math.max(deadline, host.nanos() + MIN_WAIT_FOR_WRITES_NANOS),
                "some sessions or wills were not stored");
        listening.closeUdp();
        Blocking.shutDown(host, current.acceptor);
    }

    /** The metadata can store nothing more, so {@link #close} does not wait for its writes. Any thread may call it. */
    public void giveUpWrites() {
        writesGivenUp.complete(null);
    }

    private void closeUnanswered() {
        long count = directConnections().count();
        if (count > 0) {
            LOG.warn("{} connections closed with requests unanswered", count);
            host.join(connections.close(channel -> !(channel instanceof FrontConnection)));
        }
    }

    private void drain() {
        // a connection closed by its client stays in the group for a moment
        List<Channel> all = directConnections().filter(Channel::isActive).toList();
        int batch = DrainPace.batch(all.size(), settings.drainPerSecond(), settings.closeTimeout());
        if (!all.isEmpty()) {
            LOG.info("gateway stops, closing {} connections in batches of {}", all.size(), batch);
        }
        CompletionStage<Void> closed = connections.closed();
        for (int from = 0; from < all.size(); from += batch) {
            if (from > 0) { // ends early if all connections are closed
                Blocking.await(host, closed, Duration.ofMillis(DrainPace.PAUSE_MILLIS));
            }
            all.subList(from, Math.min(from + batch, all.size())).forEach(MqttServer::sendStop);
        }
        directConnections().forEach(MqttServer::sendStop); // connections accepted in the meantime
    }

    private Stream<Channel> directConnections() {
        return connections.all().stream().filter(channel -> !(channel instanceof FrontConnection));
    }

    private static void sendStop(Channel channel) {
        channel.pipeline().fireUserEventTriggered(EndRequest.STOP);
    }

    private void await(CompletionStage<Void> work, long deadline, String otherwise) {
        try {
            host.await(work, Duration.ofNanos(remaining(deadline)));
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("gateway stops, but {} in time", otherwise, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long remaining(long deadline) {
        return Math.max(0, deadline - host.nanos());
    }
}
