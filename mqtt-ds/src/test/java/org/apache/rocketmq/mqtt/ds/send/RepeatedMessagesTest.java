// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.Serial;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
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
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages that an earlier attempt of this or another gateway may have stored. */
final class RepeatedMessagesTest {
    private static final String KEY = "key";
    private static final Message MESSAGE =
            new Message(new TopicName("a/b"), Payload.ofUtf8("x"), Qos.EXACTLY_ONCE, false, new ClientId("device"));

    private final ScriptedServer server = new ScriptedServer();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private final AtomicLong clock = new AtomicLong();
    private final PauseDetector pauses = new PauseDetector(clock::get);
    private final List<Long> announced = new CopyOnWriteArrayList<>();
    private final List<String> fromMemory = new CopyOnWriteArrayList<>();
    private final LmqMessageStore store = new LmqMessageStore(
            new TestSettings(server.address()).build().forSending(),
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
            pauses,
            (queue, at, position, content, source) -> {
                announced.add(position);
                if (content != null) {
                    fromMemory.add(content.message().payload().utf8());
                }
            },
            Tracer.NONE,
            meters);

    private record Repeat(PublishHistory history) implements PublishStore.Attempt {
        @Override
        public String key() {
            return KEY;
        }

        @Override
        public boolean mayBeStored() {
            return true;
        }

        @Override
        public long receivedAt() {
            return 0;
        }

        @Override
        public boolean getAsBoolean() {
            return true;
        }
    }

    @BeforeEach
    void start() throws Exception {
        Map<String, String> masters = Map.of("broker-a", server.address());
        server.lists(masters)
                .routes(masters)
                .reports(
                        Map.of("commitLogMaxOffset", "5000", "bootTimestamp", "1", "brokerVersionDesc", "V4_9_7"),
                        "enableLmq=true\nenableMultiDispatch=true")
                .hasEmptyQueues()
                .storesAt(5_000)
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .answers(RequestCode.QUERY_MESSAGE, request -> notFound());
        done(cluster.start(600_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        await().atMost(20, SECONDS).until(() -> broker.isKnown() && broker.opensFilesForLightQueues());
        pauses.tick();
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void searchesAgainIfTheProcessWasPausedBetweenTheSearchAndTheSend_MQTT_4_3_3_2() throws Exception {
        RemotingCommand found = found();
        AtomicInteger queries = new AtomicInteger();
        server.answers(RequestCode.QUERY_MESSAGE, request -> {
            int query = "a".equals(request.getExtFields().get("topic")) ? queries.incrementAndGet() : 0;
            if (query == 2) { // the last query of the first search
                clock.addAndGet(SECONDS.toNanos(10));
                pauses.tick();
                clock.incrementAndGet();
            }
            return query > 2 ? found : notFound();
        });

        done(store.appendOnce(MESSAGE, KEY, true, () -> true));

        assertThat(server.asked()).doesNotContain(RequestCode.SEND_MESSAGE_V2);
    }

    @Test
    void asksForThePermitOnlyWhenTheConnectionIsOpen_MQTT_4_3_3_2() {
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        BooleanSupplier endsWithTheConnect = () -> !cluster.calls().sends().isConnected(broker);
        assertThat(endsWithTheConnect.getAsBoolean()).isTrue();

        assertThatThrownBy(() -> done(store.appendOnce(MESSAGE, KEY, false, endsWithTheConnect)))
                .hasMessageContaining("another gateway may store");
    }

    @Test
    void searchesForARepeatedMessageWhileItWaitsForAnEarlierOne() {
        List<String> sought = new CopyOnWriteArrayList<>();
        server.answers(RequestCode.QUERY_MESSAGE, request -> {
            sought.add(request.getExtFields().get("key"));
            return null;
        });

        for (String key : List.of(KEY, "next")) {
            CompletionStage<Void> _ = store.appendOnce(MESSAGE, key, true, () -> true);
        }

        await().atMost(20, SECONDS).until(() -> sought.contains(MessageCodec.uniqueKeyOf("next")));
    }

    @Test
    void aRepeatedMessageGetsNoSerial() throws Exception {
        PublishHistory history = new PublishHistory();

        done(store.appendOnce(MESSAGE, KEY, true, new Repeat(history)));

        assertThat(history.nextSerial(MESSAGE.topic(), "next")).isEqualTo(new Serial("next", 0));
    }

    @Test
    void readersLookForAMessageWhoseSendHasFailed() {
        routes.add(new TopicFilter("a/b"));
        server.answers(
                RequestCode.SEND_MESSAGE_V2,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "UNKNOWN_ERROR"));
        Message once = new Message(MESSAGE.topic(), MESSAGE.payload(), Qos.AT_MOST_ONCE, false, MESSAGE.publisher());

        assertThatThrownBy(() -> done(store.append(once))).hasMessageContaining("UNKNOWN_ERROR");

        assertThat(announced).containsExactly(ArrivalListener.UNKNOWN);
    }

    @Test
    void aMessageThatMayBeStoredTwiceDoesNotComeFromMemory_MQTT_4_6_0_5() throws Exception {
        routes.add(new TopicFilter("a/b"));
        AtomicInteger sends = new AtomicInteger();
        server.answers(RequestCode.SEND_MESSAGE_V2, request -> {
            if (sends.incrementAndGet() == 3) {
                return ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "UNKNOWN_ERROR");
            }
            RemotingCommand stored = ScriptedServer.code(ResponseCode.SUCCESS, "");
            stored.addExtField("msgId", String.format("7F00000100002A9F%016X", 5_000 + 100 * sends.get()));
            return stored;
        });
        PublishHistory history = new PublishHistory();

        for (String name : List.of("first", "second", "repeated")) {
            done(store.append(
                    new Message(MESSAGE.topic(), Payload.ofUtf8(name), Qos.AT_LEAST_ONCE, false, MESSAGE.publisher()),
                    history));
        }

        assertThat(fromMemory).containsExactly("second");
    }

    private static RemotingCommand notFound() {
        return ScriptedServer.code(ResponseCode.QUERY_NOT_FOUND, "none");
    }

    private static RemotingCommand found() throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic("a");
        message.setBody(new byte[] {1});
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        MessageAccessor.putProperty(message, MessageProperties.UNIQUE_KEY, MessageCodec.uniqueKeyOf(KEY));
        RemotingCommand found = ScriptedServer.code(ResponseCode.SUCCESS, "");
        found.setBody(MessageDecoder.encode(message, false));
        return found;
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(20, SECONDS);
    }
}
