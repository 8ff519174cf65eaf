// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.access.AccessChanges;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.LocalSubscriptions;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.ConnectedClients;
import org.apache.rocketmq.mqtt.cs.ConnectionLimits.Ban;
import org.apache.rocketmq.mqtt.cs.access.AutoSubscriptions;
import org.apache.rocketmq.mqtt.cs.codec.PacketDecoder;
import org.apache.rocketmq.mqtt.cs.connect.ConnectHandler;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.group.GroupStatus;
import org.apache.rocketmq.mqtt.cs.group.QueueProtocol;
import org.apache.rocketmq.mqtt.cs.guard.OverloadMonitor;
import org.apache.rocketmq.mqtt.cs.queue.QueueMember;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.session.LocalClients;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.apache.rocketmq.mqtt.cs.session.SubscriptionEditor;
import org.apache.rocketmq.mqtt.cs.session.SubscriptionSurvey;
import org.jspecify.annotations.Nullable;

/**
 * A gateway with embedded channels instead of sockets and all ports in memory. The test runs its event loop and clock.
 * Nothing may remain when it is closed.
 */
public final class TestGateway implements AutoCloseable {

    public static final Ban NO_BAN = new Ban(0, Duration.ofMinutes(1), Duration.ofMinutes(1));

    /** All thresholds are off. */
    public static final OverloadSettings NO_OVERLOAD =
            new OverloadSettings(0, 0, Duration.ZERO, Duration.ZERO, Duration.ofSeconds(2));

    private static final Duration LONGEST_EASY_MOVE = Duration.ofMillis(501);
    private static final Duration LAST_ROUND = Duration.ofMillis(50);

    public final FakePorts fakes;
    private final NodeServices node;
    private final EventLoopServices loop;
    private final ConnectMeters connectMeters;
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);
    private final List<TestClient> clients = new ArrayList<>();
    private final @Nullable ConformanceRun remote = ConformanceRun.current();

    public TestGateway() {
        this(new FakePorts(), TestSettings.defaults());
    }

    public TestGateway(TestSettings settings) {
        this(new FakePorts(), settings);
    }

    public TestGateway(FakePorts fakes, TestSettings settings) {
        this(fakes, fakes.ports(), settings);
    }

    /** @param ports those of one gateway among the fakes */
    public TestGateway(FakePorts fakes, Ports ports, TestSettings settings) {
        this.fakes = fakes;
        ConnectSettings built = settings.with(s -> s.eventLoops = 1)
                .with(AlsoWithMoves.Mode::apply)
                .build();
        if (AlsoWithMoves.Mode.isOn()
                || !built.equals(
                        TestSettings.defaults().with(s -> s.eventLoops = 1).build())) {
            ConformanceRun.needsFakes();
        }
        this.node = NodeServices.of(
                new LoopHost(clock.eventLoop(), () -> fakes.laterMillis),
                built,
                ports,
                devices(fakes),
                AutoSubscriptions.NONE);
        this.connectMeters = new ConnectMeters(fakes.meters);
        this.loop = new EventLoopServices(node, clock.eventLoop());
        clock.freezeTime();
    }

    public static DevicePorts devices(FakePorts fakes) {
        DevicePorts none = DevicePorts.NONE;
        return new DevicePorts(
                none.delays(),
                none.receipts(),
                none.replays(),
                none.replies(),
                fakes.quotas,
                none.topics(),
                fakes.backlogs,
                fakes.tenants);
    }

    /** Opens a connection without sending anything. */
    public TestClient open() {
        return open("192.0.2.1");
    }

    /** @param from address of the client */
    public TestClient open(String from) {
        return open(from, (pipeline, mqtt) -> {});
    }

    /** @param below gets the name of the first MQTT handler, and adds handlers before it */
    public TestClient open(BiConsumer<ChannelPipeline, String> below) {
        return open("192.0.2.1", below);
    }

    private TestClient open(String from, BiConsumer<ChannelPipeline, String> below) {
        SocketOfTest channel = AlsoWithMoves.Mode.isOn() ? new StreamOfTest(null) : new SocketOfTest();
        TestClient client = new TestClient(this, channel);
        accept(client, from);
        below.accept(channel.pipeline(), "decoder");
        return client;
    }

    /** Opens a connection that can {@linkplain TestClient#move move}. */
    public TestClient openAtFront() {
        TestClient client = new TestClient(this, new StreamOfTest(null));
        accept(client, "192.0.2.1");
        return client;
    }

    void accept(TestClient client, String from) {
        EmbeddedChannel channel = client.channel();
        channel.freezeTime();
        if (remote != null) {
            remote.connect(channel);
            clients.add(client);
            return;
        }
        new ConnectionOrigin(from, null).put(channel);
        channel.config().setAllocator(allocator);
        channel.config()
                .setWriteBufferWaterMark(new WriteBufferWaterMark(
                        node.settings().writeBufferLow(), node.settings().writeBufferHigh()));
        if (node.connectionLimiter().acceptConnection(channel)) {
            node.connectionLimiter().acceptAddress(channel, from);
        }
        PacketDecoder decoder =
                new PacketDecoder(Host.system(), channel, node.settings().maxPacketSize(), loop.incompletePackets());
        channel.pipeline().addLast("decoder", decoder);
        channel.pipeline().addLast(new ConnectHandler(loop, connectMeters, channel, decoder));
        if (!clients.contains(client)) {
            clients.add(client);
        }
    }

    /** Breaks the connection of a client, unless it is closed, and removes the client. */
    public void forget(TestClient client) {
        client.drop();
        client.channel().releaseOutbound();
        clients.remove(client);
    }

    /** Bytes in unreleased buffers, including those for clients that do not read. */
    public long memory() {
        return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
    }

    /** Connects a client. */
    public TestClient connect(String clientId) {
        return connect(Bytes.connect(clientId));
    }

    public TestClient connect(byte[] connect) {
        TestClient client = open();
        client.send(connect);
        assertThat(client.received()).containsExactly("CONNACK 0");
        return client;
    }

    /** Stores a message like another gateway. */
    public void store(String topic, String payload, int qos) {
        store(new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.of(qos), false, null));
    }

    public void store(Message message) {
        if (remote == null) {
            fakes.store.append(message);
        } else {
            remote.gateway.store(message);
        }
        run();
    }

    /** Runs the tasks that are due. */
    public void run() {
        do {
            runTasks();
            if (AlsoWithMoves.Mode.isOn() && !groups().isEmpty()) { // a member looks regularly whether it may move
                clock.advanceTimeBy(5, TimeUnit.MILLISECONDS);
                runTasks();
            }
        } while (AlsoWithMoves.Mode.isOn()
                && (clients.stream().anyMatch(TestClient::returnIfParked) || endsBlockedMoves()));
    }

    /** A session cannot move while the test holds its request at a port. It stays after a moment. */
    private boolean endsBlockedMoves() {
        List<TestClient> blocked =
                clients.stream().filter(TestClient::isDeparting).toList();
        if (blocked.isEmpty()) {
            return false;
        }
        int before = blocked.stream().mapToInt(TestClient::stays).sum();
        clock.advanceTimeBy(LONGEST_EASY_MOVE.toNanos(), TimeUnit.NANOSECONDS);
        clock.runScheduledPendingTasks();
        return blocked.stream().mapToInt(TestClient::stays).sum() > before;
    }

    private void runTasks() {
        for (int i = 0; i < 10; i++) {
            clock.runPendingTasks();
            clients.forEach(client -> client.channel().runPendingTasks());
        }
        if (!fakes.allowsEverything()) {
            ConformanceRun.needsFakes();
        }
        if (remote != null) {
            remote.exchange(fakes);
        }
    }

    /** Advances the clock and runs the tasks that become due. */
    public void pass(Duration time) {
        ConformanceRun.needsFakes();
        if (time.compareTo(LAST_ROUND.multipliedBy(2)) > 0) {
            comeRoundAfter(time.minus(LAST_ROUND));
            comeRoundAfter(LAST_ROUND);
        } else {
            comeRoundAfter(time);
        }
    }

    private void comeRoundAfter(Duration time) {
        clock.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        clock.runScheduledPendingTasks();
        for (TestClient client : clients) { // time-outs of TLS run on the loop of the channel
            client.channel().advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        }
        run();
    }

    public void observe(TrafficObserver observer) {
        node.observer().use(observer);
    }

    /** What operators use. */
    public ConnectedClients operations() {
        return new LocalClients(node, clock.eventLoop());
    }

    public AccessChanges accessChanges() {
        return node.rechecks();
    }

    public SubscriptionEditor subscriptionEditor() {
        return new SubscriptionEditor(node, clock.eventLoop());
    }

    public ConnectedClients.Details describe(String clientId) {
        CompletionStage<Optional<ConnectedClients.Details>> details =
                operations().describe(new ClientId(clientId));
        run();
        return details.toCompletableFuture().join().orElseThrow();
    }

    /** Asks the event loop, and waits for the answer. */
    public <T> T survey(Function<LocalSubscriptions, CompletionStage<T>> question) {
        CompletableFuture<T> answer =
                question.apply(new SubscriptionSurvey(node)).toCompletableFuture();
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            run();
            return answer.isDone();
        });
        return answer.join();
    }

    public long count(String name, String... tags) {
        ConformanceRun.needsFakes();
        return fakes.meters.count(name, tags);
    }

    public long gauge(String name) {
        ConformanceRun.needsFakes();
        return fakes.meters.gauge(name);
    }

    /** Starts to publish each will when its delay is over. */
    public void publishDueWills() {
        node.wills().listen(clock.eventLoop());
    }

    /** A line for each group that this gateway reads. */
    public List<String> groups() {
        return node.groups().status().stream().map(GroupStatus::text).toList();
    }

    public void serveQueues(QueueProtocol protocol) {
        node.groups().serveQueues(protocol, node.groups().queueCounter());
    }

    public QueueMember joinQueue(String queue, QueueMember.Role role) {
        return new QueueMember(node.groups(), loop.forGroups(), queue, role);
    }

    /** Slows publishers. */
    public OverloadMonitor overload() {
        return node.overload();
    }

    /** The number of registered connections. */
    public int present() {
        return node.registry().size();
    }

    /** Simulates a killed process: nothing that it does has an effect afterwards. */
    public void abandon() {
        endClients();
        clients.clear();
    }

    private void endClients() {
        clients.forEach(TestClient::drop);
        run();
        clients.forEach(client -> client.channel().releaseOutbound());
    }

    /** Gives up the shared groups, like a gateway that stops. */
    public CompletionStage<Void> closeGroups() {
        CompletionStage<Void> closed = node.groups().close();
        run();
        return closed;
    }

    @Override
    public void close() {
        endClients();
        assertThat(closeGroups()).isCompleted();
        loop.close();
        run();
        clients.forEach(client -> client.channel().releaseOutbound());
        fakes.metadata.expireAll();
        assertThat(fakes.routes.isEmpty()).as("routes are gone").isTrue();
        assertThat(fakes.store.watchedQueues()).as("watched queues").isZero();
        assertThat(fakes.metadata.size()).as("claims").isZero();
        assertThat(present()).as("registered connections").isZero();
        assertThat(node.connectionLimiter().status()).startsWith("connections=0 pending=0 ");
        for (String gauge : List.of("mqtt_connections", "mqtt_subscriptions", "mqtt_inflight", "mqtt_cursors_behind")) {
            assertThat(fakes.meters.gauge(gauge)).as(gauge).isZero();
        }
        assertThat(fakes.memory.used()).as("bytes in the memory budget").isZero();
        assertThat(allocator.metric().usedDirectMemory())
                .as("direct memory in use")
                .isZero();
        assertThat(allocator.metric().usedHeapMemory()).as("heap memory in use").isZero();
    }
}
