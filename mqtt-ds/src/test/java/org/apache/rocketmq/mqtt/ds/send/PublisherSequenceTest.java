// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.util.concurrent.atomic.AtomicLong;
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
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.internal.PresentFormats;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
    private final Cluster cluster =
            new Cluster(List.of(server.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<String> offered = new CopyOnWriteArrayList<>();
    /** One for each step that has stored a message to {@code a/1}. */
    private final List<CompletableFuture<Void>> confirmations = new CopyOnWriteArrayList<>();

    private final AtomicLong logEnd = new AtomicLong(500);
    private volatile CompletableFuture<Void> mayAnswer = CompletableFuture.completedFuture(null);
    private LmqMessageStore store;

    private final class Peer implements ArrivalListener {
        @Override
        public void onArrival(
                QueueName queue, Broker broker, long position, @Nullable Content content, Source source) {}

        @Override
        public @Nullable CompletionStage<Void> whenKnownToPeers(Collection<QueueName> queues) {
            if (!Set.copyOf(queues).equals(Set.of(LmqNames.of(new TopicFilter("a/1"))))) {
                return null;
            }
            CompletableFuture<Void> confirmed = new CompletableFuture<>();
            confirmations.add(confirmed);
            return confirmed;
        }

        @Override
        public Awaited offer(Collection<QueueName> queues, @Nullable Offer offer) {
            offered.add(Objects.requireNonNull(offer).message().payload().utf8());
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
                .answers(RequestCode.SEND_MESSAGE_V2, request -> stored(List.of(request.getBody())))
                .answers(RequestCode.SEND_BATCH_MESSAGE, request -> stored(bodiesIn(request.getBody())));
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
                        new ParentTopics("default", Set.of()),
                        new TopicDirectory(cluster, false, 1, "default", Set.of(), meters),
                        new QueueDirectory(routes),
                        Buckets.inOwnQueues(),
                        new RecentBursts(),
                        new SingleNode("alone"),
                        new PresentFormats()),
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

        CompletionStage<Void> unused = publishAfterAPause("A", PUMP, BROKER);

        await().atMost(20, SECONDS).until(() -> sent.contains("A"));
        assertThat(offered).isEmpty();
    }

    /** At QoS 0, so that no burst waits for the messages that acknowledgements release. */
    private CompletionStage<Void> publish(String topic, String name) {
        return store.append(message(topic, name, Qos.AT_MOST_ONCE, PUMP));
    }

    /** The connection has published to the topic an hour ago. */
    private CompletionStage<Void> publishAfterAPause(String name, ClientId publisher, String lastBroker) {
        Message message = message("a/2", name, Qos.AT_LEAST_ONCE, publisher);
        PublishHistory history = new PublishHistory();
        long then = cluster.host().nanos() - Duration.ofHours(1).toNanos();
        history.brokerIfQuiet(message.topic(), then, then);
        history.stored(message, lastBroker);
        return store.append(message, history);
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
