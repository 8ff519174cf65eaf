// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.store.FirstWillAttempt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.send.FailoverTest.OfConnection;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A pump publishes while another gateway is slow to confirm its notices. The payload of each message is its name. A
 * message of another publisher shows that the store has had time to send all that it may send.
 */
final class PublisherSequenceTest {
    private static final ClientId PUMP = new ClientId("pump");
    private static final ClientId VALVE = new ClientId("valve");
    private static final String OTHER = "other";
    private static final String BROKER = "broker-a";
    private static final TopicFilter SECOND = new TopicFilter("a/2");

    private final ScriptedServer server = new ScriptedServer();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<String> offered = new CopyOnWriteArrayList<>();
    /** One for each step that has stored a message to {@code a/1}. */
    private final List<CompletableFuture<Void>> confirmations = new CopyOnWriteArrayList<>();

    private final AtomicLong logEnd = new AtomicLong(500);
    private volatile CompletableFuture<Void> mayAnswer = CompletableFuture.completedFuture(null);
    /** The broker refuses each request with this message as busy. */
    private volatile String refused = "";

    private volatile Runnable whenRefused = () -> {};
    private volatile Consumer<Offer> whenOffered = offer -> {};
    private final EventLoopGroup clients = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private LmqMessageStore store;

    private final class Peer implements ArrivalListener {
        @Override
        public void onArrival(
                QueueName queue, Broker broker, long position, @Nullable Content content, Source source) {}

        @Override
        public @Nullable CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
            if (!queues.contains(LmqNames.of(new TopicFilter("a/1")))) {
                return null;
            }
            CompletableFuture<Void> confirmed = new CompletableFuture<>();
            confirmations.add(confirmed);
            return confirmed;
        }

        @Override
        public Awaited offer(Collection<QueueName> queues, @Nullable Offer offer) {
            whenOffered.accept(Objects.requireNonNull(offer));
            offered.add(offer.message().payload().utf8());
            return Awaited.HERE;
        }
    }

    @BeforeEach
    void start() throws Exception {
        Map<String, String> masters = Map.of(BROKER, server.address());
        server.lists(masters)
                .routes(masters)
                .reports(
                        Map.of("commitLogMaxOffset", "500", "bootTimestamp", "1", "brokerVersionDesc", "V4_9_7"),
                        "enableLmq=true\nenableMultiDispatch=true\nmaxMessageSize=4194304\n")
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .queuesEndAt(0)
                .answers(RequestCode.SEND_MESSAGE_V2, request -> stored(List.of(request.getBody())))
                .answers(RequestCode.SEND_BATCH_MESSAGE, request -> stored(bodiesIn(request.getBody())));
        cluster.eventLoops().use(clients, NioSocketChannel::new);
        done(cluster.start(600_000));
        Broker broker = Objects.requireNonNull(cluster.broker(BROKER));
        await().atMost(20, SECONDS).until(() -> broker.capabilities().sends().largestBatch() > 0);
        routes.add(new TopicFilter("a/1"));
        routes.add(SECOND);
        routes.add(new TopicFilter("a/3"));
        createStore(new TestSettings(server.address()));
    }

    private void createStore(TestSettings settings) throws Exception {
        store = new LmqMessageStore(
                settings.build().forSending(),
                cluster,
                new LmqMessageStore.Directories(
                        new ParentTopics("default", Set.of(), Set.of(), () -> true),
                        new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of(), meters),
                        new QueueDirectory(routes, false, () -> true),
                        Buckets.inOwnQueues(),
                        new RecentBursts(),
                        new SingleNode("alone"),
                        new NoPeers()),
                scheduler,
                new PauseDetector(),
                new Peer(),
                Tracer.NONE,
                meters);
        storeOther(); // looks up the topic
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
        var _ = clients.shutdownGracefully(0, 0, SECONDS);
    }

    @Test
    void aMessageForOtherQueuesWaitsUntilOtherGatewaysKnowTheEarlierOne_MQTT_4_6_0_5() throws Exception {
        done(publish("a/1", "A"));
        storeOther();

        CompletionStage<Void> second = publish("a/2", "B");
        storeOther();
        assertThat(sent).containsExactly("A");

        confirm(0);
        done(second);
    }

    @Test
    void theConfirmationOfAnEarlierMessageDoesNotEndTheWaitForALaterOne_MQTT_4_6_0_5() throws Exception {
        done(publish("a/1", "A"));
        done(publish("a/1", "B"));
        CompletionStage<Void> third = publish("a/2", "C");

        confirm(0);
        storeOther();
        assertThat(sent).containsExactly("A", "B");

        confirm(1);
        done(third);
    }

    @Test
    void aBurstWaitsForOtherGatewaysIfALaterMessageIsForOtherQueues_MQTT_4_6_0_5() throws Exception {
        mayAnswer = new CompletableFuture<>();
        CompletionStage<Void> first = publish("a/1", "A");
        await().atMost(20, SECONDS).until(() -> sent.contains("A"));
        CompletionStage<Void> burst =
                Stages.all(List.of(publish("a/1", "B"), publish("a/2", "C"), publish("a/2", "D")));

        mayAnswer.complete(null);
        done(first);
        storeOther();
        storeOther();
        assertThat(sent).containsExactly("A");

        confirm(0);
        done(burst);
    }

    @Test
    void aBurstForTheSameQueuesDoesNotWaitForOtherGateways() throws Exception {
        done(onClientLoop(() -> List.of(publish("a/1", "A"))));

        done(onClientLoop(() -> List.of(publish("a/1", "B"), publish("a/1", "C"), publish("a/1", "D"))));

        assertThat(confirmations).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void everyMessageWaitsForOtherGatewaysAfterABurstForSeveralQueues_MQTT_4_6_0_5() throws Exception {
        done(onClientLoop(() -> List.of(publish("a/1", "A"), publish("a/2", "B"), publish("a/2", "C"))));

        CompletionStage<Void> next = withCrowd(() -> publish("a/1", "D"));
        assertThat(sent).containsExactlyInAnyOrder("A", "B", "C");

        confirm(0);
        done(next);
    }

    @Test
    void aSharedBurstWaitsUntilOtherGatewaysKnowTheEarlierMessage_MQTT_4_6_0_5() throws Exception {
        done(onClientLoop(() -> List.of(publish("a/1", "A"))));

        CompletionStage<Void> second = withCrowd(() -> publish("a/2", "B"));
        assertThat(sent).containsExactly("A");

        confirm(0);
        done(second);
    }

    @Test
    void aSharedBurstDoesNotOvertakeAMessageThatIsBeingStored_MQTT_4_6_0_5() throws Exception {
        refused = "A";
        CompletionStage<Void> first = onClientLoop(() -> List.of(publish("a/2", "A")));
        await().atMost(20, SECONDS).until(() -> meters.count("mqtt_store_retries") > 0);

        CompletionStage<Void> second = withCrowd(() -> publish("a/3", "B"));
        refused = "";

        done(Stages.all(List.of(first, second)));
        assertThat(sent).containsExactly("A", "B");
    }

    /** The topic has more filters than one message can name, either for the first message or for the second. */
    @ParameterizedTest
    @CsvSource({"false, ABB", "true, AAB"})
    void aCopyDoesNotOvertakeAnOriginalOfItsTopic_MQTT_4_6_0_5(boolean firstHasCopy, String expected) throws Exception {
        String topic = "a/0/0/0/0/0/0/0/0/0";
        List<TopicFilter> others = IntStream.range(513, 1024)
                .mapToObj(bits -> new TopicFilter("a"
                        + Integer.toBinaryString(bits)
                                .substring(1)
                                .replace("0", "/0")
                                .replace("1", "/+")))
                .toList();
        routes.add(new TopicFilter(topic));
        if (firstHasCopy) {
            others.forEach(routes::add);
        }
        refused = "A";
        CompletionStage<Void> earlier = publish(topic, "A");
        await().atMost(20, SECONDS).until(() -> meters.count("mqtt_store_retries") > 0);

        others.forEach(firstHasCopy ? routes::remove : routes::add);
        CompletionStage<Void> later = publish(topic, "B");
        storeOther();
        assertThat(sent).isEmpty();

        refused = "";
        done(Stages.all(List.of(earlier, later)));
        assertThat(String.join("", sent)).isEqualTo(expected);
    }

    @Test
    void aSharedBurstDoesNotWaitForAMessageOfAnotherParentTopic() throws Exception {
        routes.add(new TopicFilter("b/1"));
        done(store.append(message("b/1", OTHER, Qos.AT_MOST_ONCE, VALVE)));
        refused = "B";

        CompletionStage<Void> both = withCrowd(() -> Stages.all(List.of(publish("a/2", "A"), publish("b/1", "B"))));
        refused = "";

        done(both);
    }

    @Test
    void theWaitingMessagesFailWithAMessageThatItsClientSendsAgain_MQTT_4_6_0_5() throws Exception {
        AtomicBoolean isConnected = new AtomicBoolean(true);
        CompletableFuture<Void> secondWaits = new CompletableFuture<>();
        refused = "A";
        whenRefused = () -> {
            secondWaits.orTimeout(20, SECONDS).join();
            isConnected.set(false);
        };
        CompletionStage<Void> first = store.appendOnce(
                message("a/2", "A", Qos.EXACTLY_ONCE, PUMP), "key", false, new OfConnection(isConnected::get));
        CompletionStage<Void> second = store.append(message("a/3", "B", Qos.AT_LEAST_ONCE, PUMP));

        cluster.calls().sends().loop().execute(() -> secondWaits.complete(null)); // when the sequence has both

        assertThatThrownBy(() -> done(first)).hasMessageContaining("system busy");
        assertThatThrownBy(() -> done(second)).hasMessageContaining("system busy");
        assertThat(sent).isEmpty();
    }

    @Test
    void aMessageWithoutSubscribersDoesNotWaitForOtherGateways() throws Exception {
        done(publish("a/1", "A"));

        done(publish("a/4", "B"));

        assertThat(confirmations).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void theFirstMessageOfAConnectionIsNotOffered_MQTT_4_6_0_5() throws Exception {
        done(store.append(message("a/2", "A", Qos.AT_LEAST_ONCE, PUMP), new PublishHistory()));
        done(publishAfterAPause("V", VALVE, BROKER));

        assertThat(offered).containsExactly("V");
    }

    @Test
    void thePublisherKnowsOfAnOfferBeforeASubscriberCanAnswer() throws Exception {
        Message message = message("a/2", "A", Qos.AT_LEAST_ONCE, PUMP);
        PublishHistory history = quietSince(message, BROKER);
        List<Boolean> known = new CopyOnWriteArrayList<>();
        whenOffered = offer -> known.add(history.isOffered());

        done(store.append(message, history));

        assertThat(known).containsExactly(true);
    }

    @Test
    void anOfferWhoseWriteFailsGetsNoPlace() {
        CompletableFuture<Offer> taken = new CompletableFuture<>();
        whenOffered = taken::complete;
        server.answers(
                RequestCode.SEND_MESSAGE_V2, request -> ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "illegal"));

        assertThatThrownBy(() -> done(publishAfterAPause("A", PUMP, BROKER))).hasMessageContaining("illegal");

        assertThat(taken.thenCompose(Offer::place))
                .succeedsWithin(Duration.ofSeconds(20))
                .isEqualTo(Offer.Place.NOWHERE);
    }

    @Test
    void aSharedBurstThatIsNotStoredDoesNotHoldUpItsLoop() throws Exception {
        refused = "A";
        CompletionStage<Void> held = onClientLoop(() -> {
            List<CompletionStage<Void>> all = new ArrayList<>(crowd());
            all.add(publish("a/2", "A"));
            return all;
        });
        await().atMost(20, SECONDS).until(() -> meters.count("mqtt_store_shared_bursts") > 0);

        done(onClientLoop(() -> List.of(store.append(message("a/3", "V", Qos.AT_MOST_ONCE, VALVE)))));

        refused = "";
        done(held);
    }

    @Test
    void publishersShareNoBurstAtABrokerThatHasReachedItsQuota() throws Exception {
        server.answers(
                RequestCode.QUERY_CONSUME_QUEUE,
                request -> new ScriptedQueue(List.of(1L), 0, List.of()).positions(List.of(1L)));
        Brokers.reachQuota(Objects.requireNonNull(cluster.broker(BROKER)));

        done(onClientLoop(this::crowd));

        assertThat(meters.count("mqtt_store_shared_bursts")).isZero();
    }

    @Test
    void aMessageWithoutSubscribersDoesNotOvertakeOneOfItsTopicThatWaits_MQTT_4_6_0_5() throws Exception {
        done(publish("a/1", "A"));
        CompletionStage<Void> second = publish("a/2", "B");
        routes.remove(SECOND);
        CompletionStage<Void> third = publish("a/2", "C");
        storeOther();

        confirm(0);

        done(Stages.all(List.of(second, third)));
        assertThat(sent).containsExactly("A", "B", "C");
    }

    @Test
    void aWillDoesNotOvertakeTheLastMessageOfItsClient() throws Exception {
        done(publish("a/1", "A"));
        CompletionStage<Void> last = publish("a/2", "B");
        CompletionStage<Void> will = store.appendOnce(
                message("a/2", "W", Qos.AT_LEAST_ONCE, PUMP),
                "will",
                false,
                new FirstWillAttempt("will", 0, () -> true));
        storeOther();

        confirm(0);

        done(Stages.all(List.of(last, will)));
        assertThat(sent).containsExactly("A", "B", "W");
    }

    @Test
    void noMessageIsOfferedWhileOtherGatewaysMayLackAnEarlierOne_MQTT_4_6_0_5() throws Exception {
        done(publish("a/1", "A"));

        CompletionStage<Void> second = publishAfterAPause("B", PUMP, BROKER);
        done(publishAfterAPause("V", VALVE, BROKER));

        assertThat(offered).containsExactly("V");
        confirm(0);
        done(second);
    }

    @Test
    void theFirstMessageAtAnotherBrokerIsNotOffered_MQTT_4_6_0_5() throws Exception {
        done(publishAfterAPause("A", PUMP, "broker-b"));
        done(publishAfterAPause("V", VALVE, BROKER));

        assertThat(offered).containsExactly("V");
    }

    @Test
    void aMessageThatMustReachASlaveIsNotOffered() throws Exception {
        createStore(new TestSettings(server.address()).awaitingSlave());

        var _ = publishAfterAPause("A", PUMP, BROKER);

        await().atMost(20, SECONDS).until(() -> sent.contains("A"));
        assertThat(offered).isEmpty();
    }

    /** At QoS 0, so that no burst waits for the messages that acknowledgements release. */
    private CompletionStage<Void> publish(String topic, String name) {
        return store.append(message(topic, name, Qos.AT_MOST_ONCE, PUMP));
    }

    private CompletionStage<Void> publishAfterAPause(String name, ClientId publisher, String lastBroker) {
        Message message = message("a/2", name, Qos.AT_LEAST_ONCE, publisher);
        return store.append(message, quietSince(message, lastBroker));
    }

    /** The connection has published to the topic an hour ago. */
    private PublishHistory quietSince(Message message, String lastBroker) {
        PublishHistory history = new PublishHistory();
        long then = cluster.host().nanos() - Duration.ofHours(1).toNanos();
        history.brokerIfQuiet(message.topic(), then, then);
        history.stored(message, lastBroker);
        return history;
    }

    /** Publishes in one turn of the loop, as for packets that were read together. */
    private CompletionStage<Void> onClientLoop(Supplier<List<CompletionStage<Void>>> publish) {
        return CompletableFuture.supplyAsync(publish, clients).thenCompose(Stages::all);
    }

    /** Publishes together with enough other clients for a shared burst, and waits until that burst is stored. */
    private CompletionStage<Void> withCrowd(Supplier<CompletionStage<Void>> publish) throws Exception {
        CompletableFuture<CompletionStage<Void>> own = new CompletableFuture<>();
        done(onClientLoop(() -> {
            own.complete(publish.get());
            return crowd();
        }));
        assertThat(meters.count("mqtt_store_shared_bursts")).isPositive();
        return own.join();
    }

    private List<CompletionStage<Void>> crowd() {
        return IntStream.range(0, SharedBursts.FEWEST_MESSAGES)
                .mapToObj(i -> store.append(message("a/3", OTHER, Qos.AT_MOST_ONCE, new ClientId(OTHER + i))))
                .toList();
    }

    private void storeOther() throws Exception {
        done(store.append(message("a/3", OTHER, Qos.AT_MOST_ONCE, new ClientId(OTHER))));
    }

    private void confirm(int step) {
        await().atMost(20, SECONDS).until(() -> confirmations.size() > step);
        confirmations.get(step).complete(null);
    }

    private static Message message(String topic, String name, Qos qos, ClientId publisher) {
        return new Message(new TopicName(topic), Payload.ofUtf8(name), qos, false, publisher);
    }

    private RemotingCommand stored(List<byte[]> bodies) {
        if (bodies.stream().anyMatch(body -> refused.equals(new String(body, StandardCharsets.UTF_8)))) {
            whenRefused.run();
            return ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "[OVERLOAD]system busy");
        }
        List<String> ids = new ArrayList<>();
        for (byte[] body : bodies) {
            if (body.length == 1) {
                sent.add(new String(body, StandardCharsets.UTF_8));
            }
            ids.add(String.format("7F00000100002A9F%016X", logEnd.getAndAdd(100)));
        }
        mayAnswer.orTimeout(20, SECONDS).join();
        RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
        response.addExtField("msgId", String.join(",", ids));
        return response;
    }

    private static List<byte[]> bodiesIn(byte[] batch) {
        try {
            return MessageDecoder.decodeMessages(ByteBuffer.wrap(batch)).stream()
                    .map(message -> message.getBody())
                    .toList();
        } catch (Exception e) { // declared by RocketMQ
            throw new IllegalStateException(e);
        }
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(20, SECONDS);
    }
}
