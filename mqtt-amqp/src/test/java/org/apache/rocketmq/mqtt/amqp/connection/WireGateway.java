// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.greeting;
import static org.apache.rocketmq.mqtt.amqp.codec.Frames.startOk;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.rabbitmq.client.impl.AMQImpl.Connection;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.amqp.AmqpProtocol;
import org.apache.rocketmq.mqtt.amqp.AmqpSettings;
import org.apache.rocketmq.mqtt.common.internal.access.MemoryAccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.DenyingAuthorizer;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.LocalClients;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * An AMQP listener with embedded channels and all ports in memory. The test runs its event loop and clock. When it is
 * closed, nothing of its connections may remain, and no error may be in the log.
 */
final class WireGateway implements AutoCloseable {
    static final String ADDRESS = "192.0.2.1";
    static final int CONSUMER_TIMEOUT_SECONDS = 60;

    final FakePorts fakes = new FakePorts();
    final DenyingAuthorizer rules = new DenyingAuthorizer();
    final List<ClientEvent> events = new ArrayList<>();
    final List<RefusalReason> refusals = new ArrayList<>();
    final Tenants tenants = Tenants.of(new MemoryAccessStore().newFeed());
    final NodeServices node;

    private final ManualSocket clock = new ManualSocket();
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
    private final List<WireClient> clients = new ArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final EventLoopServices loop;
    private final AmqpProtocol protocol;

    private final class Recorder implements ClientEvents, TrafficObserver {
        @Override
        public boolean areUsed() {
            return true;
        }

        @Override
        public void add(ClientEvent event) {
            events.add(event);
        }

        @Override
        public void refused(RefusedConnection connection) {
            refusals.add(connection.reason());
        }

        @Override
        public void published(TopicName topic, ClientId publisher) {}
    }

    private static final class EmptyDirectory implements ClientDirectory {
        @Override
        public CompletionStage<Optional<ClientDirectory.Found>> find(ClientId client) {
            return CompletableFuture.completedStage(Optional.empty());
        }

        @Override
        public CompletionStage<ClientDirectory.Page> list(
                ClientDirectory.Selection selection, @Nullable String after, int most) {
            return CompletableFuture.completedStage(new ClientDirectory.Page(List.of(), null));
        }
    }

    WireGateway() {
        this(settings -> {});
    }

    WireGateway(Consumer<TestSettings> settings) {
        fakes.events = new Recorder();
        fakes.authorizer = rules;
        DevicePorts none = DevicePorts.NONE;
        node = NodeServices.of(
                Host.system(),
                TestSettings.defaults()
                        .with(s -> s.eventLoops = 1)
                        .with(settings)
                        .build(),
                fakes.ports(),
                new DevicePorts(
                        none.delays(),
                        none.receipts(),
                        none.replays(),
                        none.replies(),
                        none.quotas(),
                        none.topics(),
                        none.backlogs(),
                        tenants),
                AutoSubscriptions.NONE);
        node.observer().use(new Recorder());
        loop = new EventLoopServices(node, clock.eventLoop());
        protocol = new AmqpProtocol(
                Host.system(),
                new AmqpSettings(100, Duration.ofSeconds(CONSUMER_TIMEOUT_SECONDS), "2.0"),
                fakes.metadata,
                new EmptyDirectory(),
                tenants,
                node.ports());
        log.start();
        root.addAppender(log);
    }

    /** A connection that has sent nothing. */
    WireClient open() {
        ManualSocket socket = new ManualSocket();
        new ConnectionOrigin(ADDRESS, null).put(socket);
        socket.config()
                .setAllocator(allocator)
                .setWriteBufferWaterMark(new WriteBufferWaterMark(
                        node.settings().writeBufferLow(), node.settings().writeBufferHigh()));
        if (node.connectionLimiter().acceptConnection(socket)
                && node.connectionLimiter().acceptAddress(socket, ADDRESS)) {
            protocol.addHandlers(socket, loop, new ConnectMeters(fakes.meters));
        }
        WireClient client = new WireClient(socket, this::run);
        clients.add(client);
        return client;
    }

    WireClient greeted() {
        return open().send(greeting()).expect("connection.start");
    }

    /** Connects without heartbeats, and opens channel 1 with confirms. */
    WireClient connect() {
        return connect(0);
    }

    WireClient connect(int heartbeatSeconds) {
        return greeted().logIn(startOk(), new Connection.TuneOk(0, 0, heartbeatSeconds));
    }

    /** Stores a message of a device in the topic {@code in/1}. */
    void store(String text) {
        fakes.store.append(new Message(
                new TopicName("in/1"), Payload.ofUtf8(text), Qos.AT_LEAST_ONCE, false, new ClientId("pump")));
        run();
    }

    List<String> stored() {
        return fakes.store.appended().stream()
                .map(message -> new String(message.payload().bytes(), UTF_8))
                .toList();
    }

    List<String> disconnects() {
        return events.stream()
                .map(ClientEvent::change)
                .filter(ClientEvent.Disconnected.class::isInstance)
                .map(change -> ((ClientEvent.Disconnected) change).reason())
                .toList();
    }

    long nanoTime() {
        return clock.eventLoop().ticker().nanoTime();
    }

    ConnectedClients operations() {
        return new LocalClients(node, clock.eventLoop());
    }

    /** Runs tasks and reads sockets until nothing is left to do. */
    void run() {
        for (boolean isBusy = true; isBusy; ) {
            isBusy = clock.runTasks();
            for (WireClient client : clients) {
                isBusy |= client.socket.runTasks();
                isBusy |= client.transmit();
            }
        }
    }

    void passSeconds(int seconds) {
        run();
        for (int millis = 0; millis < seconds * 1_000; millis += Heartbeat.TICK_MILLIS) {
            clock.advanceTimeBy(Heartbeat.TICK_MILLIS, TimeUnit.MILLISECONDS);
            clients.forEach(client -> client.socket.advanceTimeBy(Heartbeat.TICK_MILLIS, TimeUnit.MILLISECONDS));
            run();
        }
    }

    @Override
    public void close() {
        clients.forEach(WireClient::drop);
        fakes.appends.open();
        passSeconds(2);
        CompletionStage<Void> closed = node.groups().close();
        run();
        loop.close();
        clients.forEach(client -> client.socket.releaseOutbound());
        root.detachAppender(log);

        assertThat(log.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.ERROR));
        assertThat(closed).isCompleted();
        assertThat(node.registry().size()).as("registered connections").isZero();
        assertThat(node.connectionLimiter().status()).startsWith("connections=0 pending=0 ");
        for (String gauge : List.of(
                "mqtt_connections", "mqtt_amqp_connections", "mqtt_amqp_connections_blocked", "mqtt_amqp_consumers")) {
            assertThat(fakes.meters.gauge(gauge)).as(gauge).isZero();
        }
        assertThat(node.cache().budget().used(Use.TRANSACTIONS))
                .as("bytes in transactions")
                .isZero();
        assertThat(allocator.metric().usedHeapMemory()).as("bytes in buffers").isZero();
    }
}
