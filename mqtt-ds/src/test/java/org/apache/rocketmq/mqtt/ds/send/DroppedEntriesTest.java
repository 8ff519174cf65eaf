// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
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
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.queue.Boundary;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A message of QoS 2 is repeated after a broker of RocketMQ 4.9 had no file for one of its two light queues. */
final class DroppedEntriesTest {

    private static final String KEY = "key";
    private static final String OLD = LmqNames.of(new TopicFilter("a/+")).value();
    private static final String NEW = LmqNames.of(new TopicFilter("a/b")).value();
    private static final Message MESSAGE =
            new Message(new TopicName("a/b"), Payload.ofUtf8("x"), Qos.EXACTLY_ONCE, false, new ClientId("device"));

    private final ScriptedServer server = new ScriptedServer();
    private final List<MessageExt> log = new CopyOnWriteArrayList<>();
    private final Map<String, List<MessageExt>> queues = new ConcurrentHashMap<>();
    private final Set<String> withoutFile = ConcurrentHashMap.newKeySet();
    private final Set<String> announcedWithPosition = ConcurrentHashMap.newKeySet();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryCluster gateways = new InMemoryCluster();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()), TestSettings.OPEN, new InMemoryMetadata(routes), scheduler, meters);
    private final Nodes nodes = gateways.join("here");
    private final LmqMessageStore store = new LmqMessageStore(
            new TestSettings(server.address()).build().forSending(),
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
            (queue, at, position, content, source) -> {
                if (position != ArrivalListener.UNKNOWN) {
                    announcedWithPosition.add(queue.value());
                }
            },
            Tracer.NONE,
            meters);

    @BeforeEach
    void start() throws Exception {
        Map<String, String> masters = Map.of("broker-a", server.address());
        server.lists(masters)
                .routes(masters)
                .reports(
                        Map.of("commitLogMaxOffset", "5000", "bootTimestamp", "1", "brokerVersionDesc", "V4_9_7"),
                        "enableLmq=true\nenableMultiDispatch=true")
                .answers(RequestCode.GET_TOPIC_CONFIG, request -> code(ResponseCode.REQUEST_CODE_NOT_SUPPORTED))
                .answers(RequestCode.QUERY_CONSUME_QUEUE, request -> code(ResponseCode.SUCCESS))
                .answers(RequestCode.GET_MAX_OFFSET, this::end)
                .answers(RequestCode.PULL_MESSAGE, this::pull)
                .answers(RequestCode.SEND_MESSAGE_V2, this::send)
                .answers(
                        RequestCode.QUERY_MESSAGE,
                        request -> find(each -> field(request, "key").equals(MessageCodec.uniqueKey(each))))
                .answers(
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        request -> find(each -> each.getCommitLogOffset() == Long.parseLong(field(request, "offset"))));
        routes.add(new TopicFilter("a/+"));
        routes.add(new TopicFilter("a/b"));
        done(cluster.start(600_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        await().pollDelay(Duration.ZERO)
                .atMost(20, SECONDS)
                .until(() -> broker.isKnown() && broker.opensFilesForLightQueues());
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void onlyTheQueueThatLacksItGetsACopyAlsoIfTheFirstCopyIsDropped() throws Exception {
        withoutFile.add(NEW);
        add("a", original(Map.of(MessageProperties.DISPATCH_LIST, OLD + "," + NEW)));
        repeat();
        withoutFile.clear();

        repeat();
        repeat();

        assertThat(log)
                .hasSize(3)
                .filteredOn(each -> each.getTopic().equals("a"))
                .hasSize(1);
        assertThat(entriesOf(OLD)).containsExactly(log.get(0));
        assertThat(entriesOf(NEW)).containsExactly(log.get(2));
    }

    @Test
    void aQueueGetsACopyIfItsBucketLacksTheMessage() throws Exception {
        String bucket = LmqNames.bucketOf(NEW);
        withoutFile.add(bucket);
        add(
                "a",
                original(Map.of(
                        MessageProperties.DISPATCH_LIST, bucket + "," + OLD, MessageProperties.IN_BUCKETS, NEW)));

        repeat();

        assertThat(log).hasSize(2);
        assertThat(MessageCodec.queueNames(log.get(1))).containsExactly(NEW);
    }

    @Test
    void aQueueGetsACopyIfItLacksTheReferenceOfABurst() throws Exception {
        withoutFile.add(NEW);
        add("a", original(Map.of(MessageProperties.REFERENCE, "copies.burst")));
        Reference.Target target = new Reference.Target("a", 0, 0, log.get(0).getCommitLogOffset(), 1);
        add("copies", new Reference("copies.burst", List.of(target), Map.of(OLD, 1L, NEW, 1L)).encode());
        withoutFile.clear();

        repeat();
        repeat();

        assertThat(log).hasSize(3);
        assertThat(entriesOf(OLD)).containsExactly(log.get(1));
        assertThat(entriesOf(NEW)).containsExactly(log.get(2));
    }

    @Test
    void storesNoCopyIfTheEntryIsAtAnotherOffsetThanTheAssignedOne() throws Exception {
        add("a", original(Map.of(MessageProperties.DISPATCH_LIST, OLD + "," + NEW)));
        MessageAccessor.putProperty(log.get(0), MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET, "0,1");

        repeat();

        assertThat(log).hasSize(1);
    }

    @Test
    void findsTheCopyOfABurstAfterTheSubscriptionsHaveChanged_MQTT_4_3_3_2() throws Exception {
        add("a", original(Map.of(MessageProperties.REFERENCE, "copies.burst")));
        repeat();
        routes.add(new TopicFilter("a/#"));
        repeat();

        assertThat(entriesOf(OLD)).hasSize(1);
    }

    @Test
    void readersCanSkipASecondCopyForOtherQueues_MQTT_4_3_3_2() throws Exception {
        Message wide = new Message(
                new TopicName("a/b/c/d/e/f/g/h/i/j"), MESSAGE.payload(), MESSAGE.qos(), false, MESSAGE.publisher());
        List<String> filters = List.of("a");
        for (char level = 'b'; level <= 'j'; level++) { // more queues than one message can name
            String named = "/" + level;
            filters = filters.stream()
                    .flatMap(start -> Stream.of(start + named, start + "/+"))
                    .toList();
        }
        filters.forEach(filter -> routes.add(new TopicFilter(filter)));

        done(store.appendOnce(wide, KEY, true, () -> true));
        routes.add(new TopicFilter("a/#"));
        done(store.appendOnce(wide, KEY, true, () -> true));

        OnceKeys fromTheStart = new OnceKeys(0, List.of(MessageCodec.uniqueKeyOf(KEY)));
        assertThat(log)
                .filteredOn(each -> !each.getTopic().equals("a"))
                .map(OnceKeys::of)
                .containsExactly(fromTheStart, fromTheStart);
    }

    @Test
    void aLateGatewayAnnouncesOnlyTheQueuesThatTheNextOneHasChosen() throws Exception {
        server.answers(RequestCode.SEND_MESSAGE_V2, request -> {
            add("a", original(Map.of(MessageProperties.DISPATCH_LIST, OLD)));
            return ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "UNKNOWN_ERROR");
        });

        done(store.appendOnce(MESSAGE, KEY, false, log::isEmpty));

        assertThat(announcedWithPosition).containsExactly(OLD);
    }

    @Test
    void theNextMessageWaitsForTheCopyOfOneThatABoundaryHides_MQTT_4_6_0_5() throws Exception {
        Boundary boundary = new Boundary(50, 16);
        Message next = new Message(MESSAGE.topic(), Payload.ofUtf8("y"), MESSAGE.qos(), false, MESSAGE.publisher());
        CompletableFuture<CompletionStage<?>> second = new CompletableFuture<>();
        server.answers(RequestCode.SEND_MESSAGE_V2, request -> {
            RemotingCommand stored = send(request);
            if (log.size() > 1) {
                return stored;
            }
            Objects.requireNonNull(cluster.broker("broker-a")).boundaryState().set(boundary);
            second.complete(store.appendOnce(next, "next", false, () -> true));
            return stored;
        });

        done(store.appendOnce(MESSAGE, KEY, false, () -> true));
        done(done(second));

        assertThat(entriesOf(boundary.bucketOf(NEW)))
                .map(entry -> (char) entry.getBody()[0])
                .containsExactly('x', 'y');
    }

    @Test
    void theNextMessageWaitsForTheCopyOfOneWhoseBurstHasNoReference_MQTT_4_6_0_5() throws Exception {
        add("a", original(Map.of(MessageProperties.REFERENCE, "copies.burst")));
        Message next = new Message(MESSAGE.topic(), Payload.ofUtf8("y"), MESSAGE.qos(), false, MESSAGE.publisher());

        CompletionStage<Void> repeated = store.appendOnce(MESSAGE, KEY, true, () -> true);
        done(store.appendOnce(next, "next", false, () -> true));
        done(repeated);

        assertThat(entriesOf(OLD)).map(entry -> (char) entry.getBody()[0]).containsExactly('x', 'y');
    }

    private void repeat() throws Exception {
        done(store.appendOnce(MESSAGE, KEY, true, () -> true));
    }

    private static MessageCodec.Encoded original(Map<String, String> properties) {
        MessageCodec.Encoded encoded = MessageCodec.encode(MESSAGE, MessageClientIDSetter.createUniqID());
        var _ = encoded.assignKey(KEY);
        encoded.properties().putAll(properties);
        return encoded;
    }

    private List<MessageExt> entriesOf(String queue) {
        return queues.computeIfAbsent(queue, name -> new CopyOnWriteArrayList<>());
    }

    private void add(String topic, MessageCodec.Encoded content) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(content.body().bytes());
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        message.setCommitLogOffset(100L * (log.size() + 1));
        MessageAccessor.setProperties(message, content.properties());
        String list = message.getProperty(MessageProperties.DISPATCH_LIST);
        if (list != null) {
            List<String> names = List.of(list.split(",", -1));
            String offsets = names.stream()
                    .map(name -> Integer.toString(entriesOf(name).size()))
                    .collect(Collectors.joining(","));
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_INNER_MULTI_QUEUE_OFFSET, offsets);
            names.stream()
                    .filter(name -> !withoutFile.contains(name))
                    .forEach(name -> entriesOf(name).add(message));
        }
        log.add(message);
    }

    private RemotingCommand send(RemotingCommand request) {
        Map<String, String> properties = MessageDecoder.string2messageProperties(field(request, "i"));
        add(field(request, "b"), new MessageCodec.Encoded(properties, Payload.of(request.getBody())));
        RemotingCommand response = code(ResponseCode.SUCCESS);
        response.addExtField("msgId", String.format("7F00000100002A9F%016X", 100L * log.size()));
        return response;
    }

    private RemotingCommand end(RemotingCommand request) {
        RemotingCommand response = code(ResponseCode.SUCCESS);
        response.addExtField(
                "offset", Integer.toString(entriesOf(field(request, "topic")).size()));
        return response;
    }

    private RemotingCommand pull(RemotingCommand request) {
        List<MessageExt> entries = entriesOf(field(request, "topic"));
        int offset = Integer.parseInt(field(request, "queueOffset"));
        RemotingCommand response =
                offset < entries.size() ? withBody(entries.get(offset)) : code(ResponseCode.PULL_NOT_FOUND);
        response.addExtField("suggestWhichBrokerId", "0");
        response.addExtField("nextBeginOffset", Integer.toString(Math.min(offset + 1, entries.size())));
        response.addExtField("minOffset", "0");
        response.addExtField("maxOffset", Integer.toString(entries.size()));
        return response;
    }

    private RemotingCommand find(Predicate<MessageExt> isSought) {
        return log.stream()
                .filter(isSought)
                .findFirst()
                .map(DroppedEntriesTest::withBody)
                .orElseGet(() -> code(ResponseCode.QUERY_NOT_FOUND));
    }

    private static RemotingCommand withBody(MessageExt message) {
        RemotingCommand response = code(ResponseCode.SUCCESS);
        try {
            response.setBody(MessageDecoder.encode(message, false));
        } catch (Exception e) { // declared for compression
            throw new AssertionError(e);
        }
        return response;
    }

    private static RemotingCommand code(int responseCode) {
        return ScriptedServer.code(responseCode, "");
    }

    private static String field(RemotingCommand request, String name) {
        return Objects.requireNonNull(request.getExtFields().get(name));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
