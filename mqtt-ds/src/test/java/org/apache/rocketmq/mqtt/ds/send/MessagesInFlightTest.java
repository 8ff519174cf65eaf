// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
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
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.SendMessageResponseHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages of one sender, of which a broker refuses one. The first one makes the others wait. */
final class MessagesInFlightTest {

    private static final TopicName TOPIC = new TopicName("a/b");
    private static final ClientId PUMP = new ClientId("pump");
    private static final String OTHER = "other";
    private static final String ORDERED = """
            sendMessageThreadPoolNums=1
            sendThreadPoolQueueCapacity=1000000
            osPageCacheBusyTimeOutMills=10000000
            brokerFastFailureEnable=false
            """;
    private static final RemotingCommand BUSY = ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "[OVERLOAD]system busy");
    private static final RemotingCommand FAILED = ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "UNKNOWN_ERROR");

    private final ScriptedServer names = new ScriptedServer();
    private final ScriptedServer broker = new ScriptedServer();
    private final CompletableFuture<Void> othersWait = new CompletableFuture<>();
    private final Map<String, RemotingCommand> failures = new ConcurrentHashMap<>(); // by payload, once each
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private LmqMessageStore store = store(ClientIdUse.NONE);
    private volatile int bytesPerSend = 10;

    private LmqMessageStore store(ClientIdUse use) {
        Nodes nodes = new InMemoryCluster().join("here");
        return new LmqMessageStore(
                new TestSettings(names.address()).clientIdUse(use).build().forSending(),
                cluster,
                new LmqMessageStore.Directories(
                        new ParentTopics("default", Set.of(), Set.of(), () -> true),
                        new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of(), meters),
                        new QueueDirectory(routes, false, () -> true),
                        Buckets.inOwnQueues(),
                        new RecentBursts(),
                        nodes,
                        new NoPeers()),
                scheduler,
                new PauseDetector(),
                (queue, at, position, content, source) -> {},
                Tracer.NONE,
                meters);
    }

    private void start(String configuration) throws Exception {
        names.lists("broker-a", Map.of(0L, broker.address())).routes(Map.of("broker-a", broker.address()));
        broker.reports(
                        Map.of("commitLogMaxOffset", "500", "bootTimestamp", "1", "brokerVersionDesc", "V4_9_7"),
                        "enableLmq=true\nenableMultiDispatch=true\nmaxMessageSize=4194304\n" + configuration)
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .answers(RequestCode.SEND_MESSAGE_V2, request -> answer(List.of(text(request.getBody()))))
                .answers(RequestCode.SEND_BATCH_MESSAGE, request -> answer(payloadsIn(request.getBody())));
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
        lookUp("a");
    }

    private void lookUp(String parent) throws Exception {
        Message first = new Message(new TopicName(parent), Payload.ofUtf8(OTHER), Qos.AT_LEAST_ONCE, false, null);
        store.append(first).toCompletableFuture().get(20, SECONDS);
    }

    private void startByPublisher() throws Exception {
        store = store(new ClientIdUse(true, false));
        start("");
    }

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        broker.close();
        scheduler.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void sendsTheMessagesBehindARefusedOneAgain_MQTT_4_6_0_5(int place) throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put(Integer.toString(place), BUSY);
        allOf(append(Qos.AT_LEAST_ONCE)).get(20, SECONDS);
        assertThat(String.join("", sent)).isEqualTo("01234" + "01234".substring(place));
        assertThat(String.join("", acknowledged)).isEqualTo("01234");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void doesNotRepeatStoredMessagesOfQos0_MQTT_4_3_1_1(int place) throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put(Integer.toString(place), BUSY);
        allOf(append(Qos.AT_MOST_ONCE)).get(20, SECONDS);
        assertThat(String.join("", sent)).isEqualTo("01234" + place);
        assertThat(String.join("", acknowledged)).isEqualTo("01234");
    }

    @Test
    void doesNotRepeatAQos0MessageThatMayBeStored_MQTT_4_3_1_1() throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put("2", FAILED);
        List<CompletableFuture<Void>> appended = append(Qos.AT_MOST_ONCE);
        appended.get(4).get(20, SECONDS);
        assertThatThrownBy(() -> appended.get(2).get(20, SECONDS)).hasMessageContaining("UNKNOWN_ERROR");
        assertThat(String.join("", sent)).isEqualTo("01234");
        assertThat(String.join("", acknowledged)).isEqualTo("0134");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void doesNotRepeatStoredMessagesOfQos2_MQTT_4_3_3_2(int place) throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put(Integer.toString(place), BUSY);
        allOf(append(Qos.EXACTLY_ONCE)).get(20, SECONDS);
        assertThat(String.join("", sent)).isEqualTo("01234" + place);
        assertThat(String.join("", acknowledged)).isEqualTo("01234");
    }

    @Test
    void doesNotRepeatAQos0MessageThatMayBeStoredBehindARefusedOne_MQTT_4_3_1_1() throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put("1", BUSY);
        failures.put("2", FAILED);

        append(Qos.AT_MOST_ONCE).get(4).get(20, SECONDS);

        assertThat(String.join("", sent)).isEqualTo("012341");
    }

    @Test
    void doesNotRepeatTheMessagesBehindOneThatIsRefusedForGood() throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        failures.put("2", ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal"));

        append(Qos.AT_LEAST_ONCE).get(4).get(20, SECONDS);

        assertThat(String.join("", sent)).isEqualTo("01234");
        assertThat(String.join("", acknowledged)).isEqualTo("0134");
    }

    @Test
    void stopsParallelSendsToABrokerThatHasChangedTheirOrder_MQTT_4_6_0_5() throws Exception {
        start(ORDERED);
        routes.add(new TopicFilter("a/#"));
        bytesPerSend = -10;
        assertThat(cluster.brokers()).allMatch(Broker::keepsOrder);

        allOf(append(Qos.AT_LEAST_ONCE)).get(20, SECONDS);

        assertThat(cluster.brokers()).noneMatch(Broker::keepsOrder);
    }

    @Test
    void sendsOneAtATimeToABrokerWithSeveralThreads_MQTT_4_6_0_5() throws Exception {
        start("sendMessageThreadPoolNums=2\n");
        routes.add(new TopicFilter("a/#"));
        failures.put("2", BUSY);
        allOf(append(Qos.AT_LEAST_ONCE)).get(20, SECONDS);
        assertThat(String.join("", sent)).isEqualTo("012234");
    }

    @Test
    void sendsMessagesWithoutSubscribersAsABatch() throws Exception {
        start("");
        allOf(append(Qos.AT_LEAST_ONCE)).get(20, SECONDS);
        assertThat(sent).containsExactly("0", "1234");
        assertThat(String.join("", acknowledged)).isEqualTo("01234");
    }

    @Test
    void sendsTheMessagesOfARefusedBatchAlone() throws Exception {
        start("");
        failures.put("1234", ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal"));
        failures.put("3", ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "the message is illegal"));
        List<CompletableFuture<Void>> appended = append(Qos.AT_LEAST_ONCE);
        appended.get(4).get(20, SECONDS);
        assertThatThrownBy(() -> appended.get(3).get(20, SECONDS)).hasMessageContaining("illegal");
        assertThat(sent).containsExactly("0", "1234", "1", "2", "3", "4");
        assertThat(String.join("", acknowledged)).isEqualTo("0124");
    }

    @Test
    void doesNotRepeatABatchOfQos0ThatMayBeStored_MQTT_4_3_1_1() throws Exception {
        start("");
        failures.put("1234", FAILED);
        List<CompletableFuture<Void>> appended = append(Qos.AT_MOST_ONCE);
        for (CompletableFuture<Void> lost : appended.subList(1, 5)) {
            assertThatThrownBy(() -> lost.get(20, SECONDS))
                    .cause()
                    .isInstanceOfSatisfying(
                            GatewayException.class,
                            fault -> assertThat(fault.category()).isEqualTo(Category.RETRY));
        }
        assertThat(sent).containsExactly("0", "1234");
    }

    @ParameterizedTest
    @EnumSource(Qos.class)
    void sendsAllTopicsOfAPublisherInOneBatchIfItChoosesTheQueue(Qos qos) throws Exception {
        startByPublisher();
        failures.put("1234", BUSY);
        allOf(append(qos, PUMP, i -> new TopicName("a/" + i))).get(20, SECONDS);
        assertThat(sent).containsExactly("0", "1234", "1234");
    }

    @Test
    void noOtherTopicOvertakesAMessageThatIsSentAgain() throws Exception {
        startByPublisher();
        routes.add(new TopicFilter("a/3"));
        failures.put("0", BUSY);
        failures.put("3", BUSY);
        allOf(append(Qos.AT_LEAST_ONCE, PUMP, i -> new TopicName("a/" + i))).get(20, SECONDS);
        assertThat(sent).containsExactly("0", "012", "3", "3", "4");
    }

    @Test
    void sendsToSeveralQueuesAtOnceAndRepeatsOnlyWhatOneHasRefused() throws Exception {
        startByPublisher();
        lookUp("b");
        failures.put("13", BUSY);
        allOf(append(Qos.AT_LEAST_ONCE, PUMP, i -> new TopicName((i % 2 == 0 ? "a/" : "b/") + i)))
                .get(20, SECONDS);
        assertThat(sent).containsExactlyInAnyOrder("0", "13", "24", "1", "3").endsWith("1", "3");
        assertThat(String.join("", acknowledged)).isEqualTo("01234");
    }

    private List<CompletableFuture<Void>> append(Qos qos) {
        return append(qos, null, i -> TOPIC);
    }

    private List<CompletableFuture<Void>> append(Qos qos, @Nullable ClientId publisher, IntFunction<TopicName> topics) {
        List<CompletableFuture<Void>> appended = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            String payload = Integer.toString(i);
            Message message = new Message(topics.apply(i), Payload.ofUtf8(payload), qos, false, publisher);
            appended.add((qos == Qos.EXACTLY_ONCE
                            ? store.appendOnce(message, payload, false, () -> true)
                            : store.append(message))
                    .thenRun(() -> acknowledged.add(payload))
                    .toCompletableFuture());
        }
        cluster.calls().sends().loop().execute(() -> othersWait.complete(null)); // when the sender has them all
        return appended;
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]));
    }

    private RemotingCommand answer(List<String> payloads) {
        String all = String.join("", payloads);
        if (!all.equals(OTHER)) {
            othersWait.orTimeout(20, SECONDS).join();
            sent.add(all);
        }
        RemotingCommand failure = failures.remove(all);
        if (failure != null) {
            return ScriptedServer.code(failure.getCode(), failure.getRemark());
        }
        RemotingCommand stored = RemotingCommand.createResponseCommand(SendMessageResponseHeader.class);
        stored.setCode(ResponseCode.SUCCESS);
        SendMessageResponseHeader header = (SendMessageResponseHeader) stored.readCustomHeader();
        header.setMsgId(IntStream.range(0, payloads.size())
                .mapToObj(i -> "7F00000100002A9F" + String.format("%016X", 600 + bytesPerSend * sent.size() + i))
                .collect(Collectors.joining(",")));
        header.setQueueId(0);
        header.setQueueOffset(0L);
        return stored;
    }

    private static List<String> payloadsIn(byte[] batch) {
        try {
            return MessageDecoder.decodeMessages(ByteBuffer.wrap(batch)).stream()
                    .map(message -> text(message.getBody()))
                    .toList();
        } catch (Exception e) { // declared by RocketMQ
            throw new IllegalStateException(e);
        }
    }

    private static String text(byte[] body) {
        return new String(body, StandardCharsets.UTF_8);
    }
}
