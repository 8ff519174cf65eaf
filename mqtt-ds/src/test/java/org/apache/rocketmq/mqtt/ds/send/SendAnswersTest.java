// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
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
import org.apache.rocketmq.mqtt.ds.StoreSettings;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.remoting.exception.RemotingCommandException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.QueryConsumeQueueResponseBody;
import org.apache.rocketmq.remoting.protocol.header.QueryConsumeQueueRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.apache.rocketmq.remoting.protocol.header.SendMessageResponseHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the store handles the responses of a broker to its sends. */
final class SendAnswersTest {

    private static final TopicName TOPIC = new TopicName("a/b");

    private final ScriptedServer names = new ScriptedServer();
    private final ScriptedServer broker = new ScriptedServer().endsAt(500);
    private final ScriptedServer slave = new ScriptedServer().endsAt(500);
    private final Queue<RemotingCommand> script = new ArrayDeque<>(); // then it stores
    private final List<Map<String, String>> sent = new CopyOnWriteArrayList<>();
    private final List<Boolean> withContent = new CopyOnWriteArrayList<>(); // for each arrival
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private final StoreSettings settings = new TestSettings(names.address()).build();
    private final LmqMessageStore store = store(settings);

    @BeforeEach
    void start() throws Exception {
        names.lists("broker-a", Map.of(0L, broker.address(), 1L, slave.address()))
                .routes(Map.of("broker-a", broker.address()));
        broker.answers(RequestCode.SEND_MESSAGE_V2, this::answer);
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
    }

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        broker.close();
        slave.close();
        scheduler.close();
    }

    @ParameterizedTest
    @CsvSource({
        ResponseCode.FLUSH_DISK_TIMEOUT + ",not_flushed",
        ResponseCode.SLAVE_NOT_AVAILABLE + ",no_slave",
        ResponseCode.FLUSH_SLAVE_TIMEOUT + ",slave_late"
    })
    void doesNotRepeatAMessageThatOnlyTheMasterHas(int code, String reason) throws Exception {
        script.add(stored(code));
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        assertThat(sent).hasSize(1);
        assertThat(meters.count("mqtt_store_at_risk", "reason", reason)).isEqualTo(1);
        assertThat(meters.count("mqtt_store_retries")).isZero();
    }

    /** A master of RocketMQ 5 with default settings answers with success although no slave has the message. */
    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.SLAVE_NOT_AVAILABLE, ResponseCode.SUCCESS})
    void withAwaitSlaveAcknowledgesAMessageWhenTheSlaveHasIt(int code) throws Exception {
        LmqMessageStore waits =
                store(new TestSettings(names.address()).awaitingSlave().build());
        broker.endsAt(700);
        script.add(stored(code));
        CompletableFuture<Void> appended =
                waits.append(message(Qos.AT_LEAST_ONCE)).toCompletableFuture();
        await().atMost(20, SECONDS).until(() -> slave.asked().size() >= 3);
        assertThat(appended).isNotDone();
        slave.endsAt(700);
        appended.get(20, SECONDS);
        assertThat(sent).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void repeatsAMessageThatABusyBrokerRejected(int qos) throws Exception {
        script.add(ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "[TIMEOUT_CLEAN_QUEUE]broker busy"));
        append(Qos.of(qos)).get(20, SECONDS);
        assertThat(sent).hasSize(2);
    }

    @Test
    void doesNotRepeatAQos0MessageThatMayBeStored_MQTT_4_3_1_1() {
        script.add(ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "UNKNOWN_ERROR"));
        CompletableFuture<Void> appended = append(Qos.AT_MOST_ONCE);
        assertThatThrownBy(() -> appended.get(20, SECONDS)).hasMessageContaining("UNKNOWN_ERROR");
        assertThat(sent).hasSize(1);
    }

    @Test
    void looksUpATopicAgainWhenItsQueueIsGone() throws Exception {
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        int asked = routeRequests();
        script.add(ScriptedServer.code(ResponseCode.INVALID_PARAMETER, "request queueId[0] is illegal, TopicConfig"));
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        assertThat(sent).hasSize(3);
        await().atMost(20, SECONDS).until(() -> routeRequests() > asked);
    }

    @Test
    void namesTheSettingIfABrokerDoesNotTellItsLimit() {
        String illegal = "the message is illegal, body length limit 128k";
        script.add(ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, illegal));
        script.add(ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, illegal));
        Message large = new Message(TOPIC, Payload.of(new byte[40_000]), Qos.AT_LEAST_ONCE, false, null);
        CompletableFuture<Void> appended = store.append(large).toCompletableFuture();
        assertThatThrownBy(() -> appended.get(20, SECONDS))
                .hasMessageContaining("message of 40000 bytes (expected: at most the maxMessageSize of ");

        CompletableFuture<Void> small = append(Qos.AT_LEAST_ONCE);
        assertThatThrownBy(() -> small.get(20, SECONDS)).hasMessageContaining(illegal);
    }

    @Test
    void failsAtOnceWhenTheBrokerRejectsTheMessageForGood() {
        script.add(ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "msg body length limit 4194304B"));
        CompletableFuture<Void> appended = append(Qos.AT_LEAST_ONCE);
        assertThatThrownBy(() -> appended.get(20, SECONDS)).hasMessageContaining("limit 4194304B");
        assertThat(sent).hasSize(1);
        assertThat(meters.discarded("refused_by_broker")).isEqualTo(1);
    }

    @Test
    void usesTheMqttTopicAsKeyInACompactionTopic() throws Exception {
        script.add(ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "Required message key is missing"));
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        assertThat(sent).extracting(properties -> properties.get("KEYS")).containsExactly(null, "a/b", "a/b");
    }

    /** This broker does not tell the type of a topic. With a key, it would not refuse the message either. */
    @Test
    void keepsTheClientIdFromATopicThatMayBeCompacted() throws Exception {
        script.add(ScriptedServer.code(ResponseCode.MESSAGE_ILLEGAL, "Required message key is missing"));
        store(new TestSettings(names.address())
                        .clientIdUse(new ClientIdUse(true, true))
                        .build())
                .append(new Message(TOPIC, Payload.ofUtf8("x"), Qos.AT_LEAST_ONCE, false, new ClientId("pump")))
                .toCompletableFuture()
                .get(20, SECONDS);
        assertThat(sent).extracting(properties -> properties.get("KEYS")).containsExactly(null, "a/b");
        assertThat(sent.get(1)).doesNotContainKey("__SHARDINGKEY");
    }

    @Test
    void acknowledgesAMessageOnlyWithAllItsLightQueues() throws Exception {
        routes.add(new TopicFilter("a/b"));
        routes.add(new TopicFilter("a/+"));
        script.add(ScriptedServer.code(ResponseCode.LMQ_QUOTA_EXCEEDED, "[LMQ_CONSUME_QUEUE_NUM_EXCEEDED]"));
        append(Qos.AT_LEAST_ONCE).get(20, SECONDS);
        assertThat(sent)
                .hasSize(2)
                .allSatisfy(properties ->
                        assertThat(properties.get("INNER_MULTI_DISPATCH")).contains("%LMQ%a%b%", "%LMQ%a%+%"));
        assertThat(meters.discarded("light_queue_quota")).isZero();
    }

    @Test
    void leavesOutLightQueuesThatTheBrokerDoesNotCreateAtQos0() throws Exception {
        routes.add(new TopicFilter("a/b"));
        routes.add(new TopicFilter("a/+"));
        String there = LmqNames.of(new TopicFilter("a/b")).value();
        broker.answers(RequestCode.QUERY_CONSUME_QUEUE, request -> queueIfNamed(request, there));
        script.add(ScriptedServer.code(ResponseCode.LMQ_QUOTA_EXCEEDED, "[LMQ_CONSUME_QUEUE_NUM_EXCEEDED]"));
        append(Qos.AT_MOST_ONCE).get(20, SECONDS);
        append(Qos.AT_MOST_ONCE).get(20, SECONDS);
        assertThat(sent).hasSize(3);
        assertThat(sent)
                .extracting(properties -> properties.get("INNER_MULTI_DISPATCH"))
                .satisfiesExactly(
                        all -> assertThat(all).contains(there, ","),
                        second -> assertThat(second).isEqualTo(there),
                        third -> assertThat(third).isEqualTo(there));
        assertThat(meters.discarded("light_queue_quota")).isEqualTo(2);
    }

    /** Brokers close the connection of all messages if one is too large. A control character takes six bytes. */
    @Test
    void refusesAMessageThatItsPropertiesMakeTooLarge() {
        String value = "\u0001".repeat(65_000);
        Message message = message(Qos.AT_LEAST_ONCE)
                .with(new PublishProperties(
                        false, 0, null, null, null, Collections.nCopies(45, new UserProperty("name", value))));
        CompletableFuture<Void> appended = store.append(message).toCompletableFuture();
        assertThatThrownBy(() -> appended.get(20, SECONDS))
                .cause()
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        fault -> assertThat(fault.category()).isEqualTo(Category.REFUSED));
        assertThat(sent).isEmpty();
    }

    @Test
    void countsAnAnswerForAProducerAsPendingUntilABrokerHasPassedItOn() throws Exception {
        CompletableFuture<RemotingCommand> passedOn = new CompletableFuture<>();
        broker.answers(
                RequestCode.SEND_REPLY_MESSAGE_V2,
                request -> passedOn.orTimeout(20, SECONDS).join());
        Message answer = new Message(
                new TopicName("$reply/broker-a/producer/id"),
                Payload.of(new byte[5_000]),
                Qos.AT_LEAST_ONCE,
                false,
                null);
        CompletableFuture<Void> appended = store.append(answer).toCompletableFuture();
        assertThat(meters.gauge("mqtt_store_pending_bytes")).isGreaterThan(5_000);
        passedOn.complete(ScriptedServer.code(ResponseCode.SUCCESS, ""));
        appended.get(20, SECONDS);
        assertThat(meters.gauge("mqtt_store_pending_bytes")).isZero();
    }

    @Test
    void announcesAServicesMessageWithItsContentUnlessSubscribersMustReadIt() throws Exception {
        dispatch(1, Qos.AT_LEAST_ONCE, false, () -> true); // the first of its reader
        dispatch(1, Qos.AT_LEAST_ONCE, false, () -> true);
        dispatch(1, Qos.EXACTLY_ONCE, false, () -> true);
        dispatch(1, Qos.AT_LEAST_ONCE, true, () -> true);
        dispatch(1, Qos.AT_LEAST_ONCE, false, () -> sent.size() < 5); // the lease ends during the send
        dispatch(2, Qos.AT_LEAST_ONCE, false, () -> true); // the first of the next reader
        dispatch(2, Qos.AT_MOST_ONCE, false, () -> true);

        assertThat(withContent).containsExactly(false, true, false, false, false, false, true);
    }

    private void dispatch(long run, Qos qos, boolean isRepeated, BooleanSupplier permit) throws Exception {
        ReferenceStore.Entry entry = new ReferenceStore.Entry(
                new Reference.Target("a", 0, 0, 100, 1),
                100,
                message(qos),
                Set.of(new QueueName("%LMQ%a%b%")),
                "key-" + sent.size(),
                isRepeated);
        ReferenceStore.Step step = new ReferenceStore.Step(
                ReferenceStore.Form.COPY, cluster.broker("broker-a"), List.of(entry), run, permit);
        assertThat(store.references().store(step).toCompletableFuture().get(20, SECONDS))
                .isTrue();
    }

    private int routeRequests() {
        return (int) names.asked().stream()
                .filter(code -> code == RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .count();
    }

    private LmqMessageStore store(StoreSettings with) {
        Nodes nodes = new InMemoryCluster().join("here");
        return new LmqMessageStore(
                with.forSending(),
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
                (queue, at, position, content, source) -> withContent.add(content != null),
                Tracer.NONE,
                meters);
    }

    private CompletableFuture<Void> append(Qos qos) {
        return store.append(message(qos)).toCompletableFuture();
    }

    private static Message message(Qos qos) {
        return new Message(TOPIC, Payload.ofUtf8("x"), qos, false, null);
    }

    private RemotingCommand answer(RemotingCommand request) {
        try {
            SendMessageRequestHeaderV2 header = request.decodeCommandCustomHeader(SendMessageRequestHeaderV2.class);
            sent.add(MessageDecoder.string2messageProperties(header.getI()));
        } catch (RemotingCommandException e) {
            throw new IllegalStateException(e);
        }
        RemotingCommand next = script.poll();
        return next == null ? stored(ResponseCode.SUCCESS) : next;
    }

    private static RemotingCommand stored(int code) {
        RemotingCommand stored = RemotingCommand.createResponseCommand(SendMessageResponseHeader.class);
        stored.setCode(code);
        SendMessageResponseHeader header = (SendMessageResponseHeader) stored.readCustomHeader();
        header.setMsgId("7F00000100002A9F" + String.format("%016X", 600));
        header.setQueueId(0);
        header.setQueueOffset(0L);
        return stored;
    }

    private static RemotingCommand queueIfNamed(RemotingCommand request, String name) {
        try {
            QueryConsumeQueueRequestHeader header =
                    request.decodeCommandCustomHeader(QueryConsumeQueueRequestHeader.class);
            if (!header.getTopic().equals(name)) {
                return ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@" + header.getTopic() + " is not exist!");
            }
        } catch (RemotingCommandException e) {
            throw new IllegalStateException(e);
        }
        QueryConsumeQueueResponseBody queue = new QueryConsumeQueueResponseBody();
        queue.setMaxQueueIndex(1);
        RemotingCommand there = ScriptedServer.code(ResponseCode.SUCCESS, "");
        there.setBody(queue.encode());
        return there;
    }
}
