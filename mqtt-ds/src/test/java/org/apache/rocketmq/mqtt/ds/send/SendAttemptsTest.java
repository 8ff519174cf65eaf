// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.ManualHost;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.SingleNode;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCapabilities;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Search;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RemotingSerializable;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Single attempts at two brokers that keep the order of their requests. The test moves the clock of the messages. */
final class SendAttemptsTest {
    private static final String PARENT = "a";
    private static final String KEY = "key";
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final String CONFIGURATION = """
        enableLmq=true
        enableMultiDispatch=true
        maxMessageSize=4194304
        sendMessageThreadPoolNums=1
        sendThreadPoolQueueCapacity=1000000
        osPageCacheBusyTimeOutMills=10000000
        brokerFastFailureEnable=false
        """;

    private final ScriptedServer names = new ScriptedServer();
    private final ScriptedServer serverA = master();
    private final ScriptedServer serverB = master();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ManualHost clock = new ManualHost();
    private final PauseDetector pauses = new PauseDetector(() -> 0);
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(new InMemoryRoutes()), scheduler, meters);
    private final TopicDirectory topics =
            new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of(), meters);
    private Broker a;
    private Broker b;
    private TopicQueues queues;
    private QueueAddress atA;
    private SendAttempts attempts;

    private static ScriptedServer master() {
        return new ScriptedServer()
                .reports(
                        Map.of("commitLogMaxOffset", "5000", "bootTimestamp", "1", "brokerVersionDesc", "V4_9_7"),
                        CONFIGURATION)
                .hasEmptyQueues()
                .storesAt(5_000);
    }

    @BeforeEach
    void connect() throws Exception {
        Map<String, String> masters = Map.of("broker-a", serverA.address(), "broker-b", serverB.address());
        names.lists(masters).routes(masters);
        done(cluster.start(600_000));
        a = Objects.requireNonNull(cluster.broker("broker-a"));
        b = Objects.requireNonNull(cluster.broker("broker-b"));
        await().pollDelay(Duration.ZERO).atMost(20, SECONDS).until(() -> a.keepsOrder() && b.keepsOrder());
        queues = done(topics.resolve(PARENT));
        atA = new QueueAddress(a, PARENT, 0);
        attempts = attempts(PARENT, null);
        clock.pass(Duration.ofNanos(cluster.host().nanos())); // attempts compare the two clocks
    }

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        serverA.close();
        serverB.close();
        scheduler.close();
    }

    @Test
    void leavesAPreferredBrokerThatTakesNoMessages() {
        Outgoing notice = preferringTheOtherBroker();

        Brokers.leaveOut(Objects.requireNonNull(notice.preferredBroker()));

        assertThat(attempts.home(queues, notice)).isEqualTo(attempts.home(queues, forSubscribers()));
    }

    @Test
    void leavesAPreferredBrokerWithoutLightQueues() {
        Outgoing notice = preferringTheOtherBroker();

        loseLightQueues(Objects.requireNonNull(notice.preferredBroker()));

        assertThat(attempts.home(queues, notice)).isEqualTo(attempts.home(queues, forSubscribers()));
    }

    @Test
    void leavesAPreferredBrokerAtItsQuota() {
        Outgoing notice = preferringTheOtherBroker();

        Brokers.reachQuota(Objects.requireNonNull(notice.preferredBroker()));

        assertThat(attempts.home(queues, notice)).isEqualTo(attempts.home(queues, forSubscribers()));
    }

    private Outgoing preferringTheOtherBroker() {
        Outgoing notice = forSubscribers();
        Broker other = atA.equals(attempts.home(queues, notice)) ? b : a;
        notice.prefer(other);
        assertThat(attempts.home(queues, notice)).isEqualTo(new QueueAddress(other, PARENT, 0));
        return notice;
    }

    @Test
    void aReferenceFailsAtOnceIfItsBrokerTakesNoMessages() {
        Outgoing reference = forSubscribers();
        reference.bindTo(a);
        Brokers.leaveOut(a);

        assertThatThrownBy(() -> attempts.home(queues, reference))
                .isInstanceOfSatisfying(
                        GatewayException.class,
                        fault -> assertThat(fault.category()).isEqualTo(Category.REFUSED));
    }

    @Test
    void onlyAReferenceFailsForGoodAtTheQuota() throws Exception {
        serverA.answers(
                        RequestCode.SEND_MESSAGE_V2,
                        request -> ScriptedServer.code(ResponseCode.LMQ_QUOTA_EXCEEDED, "quota"))
                .answers(
                        RequestCode.QUERY_CONSUME_QUEUE,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@%LMQ%a is not exist!"));
        Outgoing reference = forSubscribers();
        reference.bindTo(a);

        assertThat(failureOf(start(reference)).category()).isEqualTo(Category.REFUSED);
        assertThat(failureOf(start(forSubscribers())).category()).isEqualTo(Category.RETRY);
    }

    @Test
    void aReferenceIsNotTakenForThatOfAnotherBroker() throws Exception {
        hasTheKey(serverB);
        Outgoing reference = withKey(true);
        reference.bindTo(a);

        attempts.searchEarly(reference);

        assertThat(done(start(reference)).broker()).isEqualTo(a);
    }

    @Test
    void searchesABrokerThatTheRouteLacks_MQTT_4_3_3_2() throws Exception {
        hasTheKey(serverB);

        Stored stored = done(attempts.start(withKey(true), TopicQueues.of(PARENT, List.of(a), 1), atA));

        assertThat(stored.broker()).isEqualTo(b);
        assertThat(sends()).isZero();
    }

    @Test
    void looksUpTheTopicAgainAfterAFailedSearch() throws Exception {
        serverB.answers(RequestCode.QUERY_MESSAGE, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));
        int before = routeRequests();

        assertThat(failureOf(attempts.find(KEY, a)).category()).isEqualTo(Category.RETRY);

        await().atMost(20, SECONDS).until(() -> routeRequests() > before);
    }

    @Test
    void sendsNoMessageForSubscribersToABrokerWithoutLightQueues() throws Exception {
        assertThat(attempts.canLead(forSubscribers(), atA)).isTrue();

        loseLightQueues(a);

        assertThat(attempts.canLead(forSubscribers(), atA)).isFalse();
        assertThat(failureOf(start(forSubscribers()))).hasMessageContaining("no light queues");
        assertThat(sends()).isZero();
    }

    @Test
    void sendsNoMessageForSubscribersToATopicForBatches() throws Exception {
        TopicConfig config = new TopicConfig("batches");
        config.setAttributes(Map.of("queue.type", "BatchCQ"));
        serverA.answers(RequestCode.GET_TOPIC_CONFIG, request -> success(RemotingSerializable.encode(config)));
        Brokers.changeCapabilities(
                a, now -> new BrokerCapabilities("5.5.0", List.of(), true, true, false, now.sends()));
        TopicQueues ofBatches = done(topics.resolve("batches"));
        SendAttempts there = attempts("batches", null);
        QueueAddress home = new QueueAddress(a, "batches", 0);

        assertThat(there.canLead(forSubscribers(), home)).isFalse();
        assertThat(failureOf(there.start(forSubscribers(), ofBatches, home))).hasMessageContaining("no light queues");
        assertThat(sends()).isZero();
    }

    @Test
    void aMessageForSubscribersWaitsWhileTheGatewaysAgreeOnBuckets() throws Exception {
        Outgoing message = forSubscribers();

        a.boundaryState().setAnnounced(true);

        assertThat(attempts.canLead(message, atA)).isFalse();
        assertThat(failureOf(start(message)).category()).isEqualTo(Category.RETRY);
        assertThat(message.awaitsBuckets).isTrue();
    }

    @Test
    void doesNotAcknowledgeAMessageWhoseBrokerHasLostItsLightQueuesDuringTheSend() throws Exception {
        serverA.beforeNextAnswer(RequestCode.SEND_MESSAGE_V2, () -> loseLightQueues(a));

        assertThat(failureOf(start(forSubscribers()))).hasMessageContaining("no light queues");
    }

    @Test
    void messagesWithAndWithoutSubscribersAreNotInFlightTogether_MQTT_4_6_0_5() {
        assertThat(attempts.homeBehind(plain(), atA, plain())).isEqualTo(atA);
        assertThat(attempts.homeBehind(forSubscribers(), atA, forSubscribers())).isEqualTo(atA);

        assertThat(attempts.homeBehind(plain(), atA, forSubscribers())).isNull();
        assertThat(attempts.homeBehind(forSubscribers(), atA, plain())).isNull();
    }

    @Test
    void doesNotAcknowledgeAFoundMessageThatTheBrokerHasLostSince() throws Exception {
        Outgoing message = withKey(true);
        message.searchStarted(
                new Search(0, CompletableFuture.completedStage(Optional.of(new Stored(a, 4_000, PARENT)))));
        serverA.endsAt(3_000);
        done(cluster.commitLogs().refresh(a));

        assertThat(failureOf(start(message))).hasMessageContaining("lost the message");
    }

    @Test
    void theTimeOfASearchDoesNotMakeAMessageLate() throws Exception {
        Outgoing message = withKey(true);
        CompletableFuture<Optional<Stored>> found = new CompletableFuture<>();
        message.searchStarted(new Search(0, found));
        CompletionStage<Stored> attempt = start(message);

        clock.pass(TIMEOUT.multipliedBy(2));
        found.complete(Optional.empty());

        assertThat(done(attempt).wasFound()).isFalse();
    }

    @Test
    void doesNotSendAMessageThatBecomesLateWhileItsConnectionOpens() throws Exception {
        assertThat(cluster.calls().sends().isConnected(a)).isFalse();
        serverA.beforeNextAnswer(RequestCode.GET_MAX_OFFSET, () -> clock.pass(TIMEOUT));

        assertThat(failureOf(start(withKey(false)))).hasMessageContaining("not sent in time");
        assertThat(sends()).isZero();
    }

    @Test
    void repeatsAnUnansweredSendOnlyOnAnOpenConnection() throws Exception {
        Outgoing message = plain();
        message.unanswered(atA);
        assertThat(cluster.calls().sends().isConnected(a)).isFalse();
        serverA.beforeNextAnswer(RequestCode.GET_MAX_OFFSET, () -> clock.pass(TIMEOUT));

        assertThat(failureOf(start(message))).hasMessageContaining("not sent in time");
        assertThat(sends()).isZero();
    }

    @Test
    void aMessageWithAKeyWaitsForNoEarlierRequest_MQTT_4_3_3_2() throws Exception {
        done(start(plain()));
        serverA.ignores(RequestCode.SEND_MESSAGE_V2);
        List<CompletionStage<Stored>> unanswered = List.of(start(plain()), start(plain()));
        await().atMost(20, SECONDS).until(() -> sends() == 3);

        var _ = start(withKey(false));

        await().atMost(20, SECONDS).until(() -> sends() == 4);
        assertThat(unanswered).noneMatch(send -> send.toCompletableFuture().isDone());
    }

    @Test
    void aMessageIsSearchedForIfItsMasterGoesBeforeASlaveHasIt_MQTT_4_3_3_2() throws Exception {
        attempts = attempts(
                PARENT,
                new ReplicationWaiter(
                        broker -> {
                            Brokers.remove(broker);
                            return CompletableFuture.failedStage(new GatewayException(Category.RETRY, "closed"));
                        },
                        () -> false,
                        scheduler,
                        cluster.calls().sends().loop()));
        Outgoing message = withKey(false);

        assertThat(failureOf(start(message))).hasMessageContaining("its master is away");
        assertThat(message.keyToFind()).isEqualTo(KEY);
    }

    private SendAttempts attempts(String parent, @Nullable ReplicationWaiter replication) {
        BrokerCalls calls = cluster.calls();
        SendLoops loops = new SendLoops(new EventLoops(), calls.sends().loop());
        long never = HOURS.toMillis(1);
        return new SendAttempts(
                new SenderKey(parent, new TopicName(parent + "/1"), new ClientId("pump")),
                new SendContext(
                        loops,
                        new ParentTopics("default", Set.of(), Set.of(), () -> true),
                        topics,
                        calls,
                        new BatchSender(calls.sends(), loops, never),
                        new DuplicateCheck(calls, cluster.commitLogs()::refreshProgress, scheduler, meters, TIMEOUT),
                        cluster::possible,
                        cluster.commitLogs()::refreshMark,
                        new SendBarrier(BrokerChoice.FIRST_LEVEL, loops::ofCaller),
                        scheduler,
                        pauses,
                        new SingleNode("alone"),
                        never,
                        Buckets.inOwnQueues(),
                        new PropertyRules(topic -> false, topic -> true, calls::queueExists, System::nanoTime, meters),
                        (named, broker) -> Recipients.UNKNOWN,
                        new SendResultLog(meters, System::nanoTime),
                        replication));
    }

    /** One attempt at broker A, on the loop that owns it. */
    private CompletionStage<Stored> start(Outgoing message) {
        return CompletableFuture.completedFuture(message)
                .thenComposeAsync(
                        own -> attempts.start(own, queues, atA),
                        cluster.calls().sends().loop());
    }

    private Outgoing plain() {
        return message(Map.of(), null);
    }

    private Outgoing forSubscribers() {
        return message(Map.of(MessageProperties.DISPATCH_LIST, "%LMQ%a"), null);
    }

    private Outgoing withKey(boolean mayBeStored) {
        return message(Map.of(), new Once(KEY, mayBeStored, Outgoing.ALWAYS));
    }

    private Outgoing message(Map<String, String> properties, @Nullable Once once) {
        Map<String, String> all = new HashMap<>(properties);
        all.put(MessageProperties.UNIQUE_KEY, once == null ? cluster.calls().newKey() : once.key());
        Outgoing message = new Outgoing(
                all, new byte[1], once, false, Outgoing.ALWAYS, 0, clock.nanos() + TIMEOUT.toNanos(), clock);
        message.beginTurn();
        return message;
    }

    private static void loseLightQueues(Broker broker) {
        Brokers.changeCapabilities(
                broker, now -> new BrokerCapabilities(now.version(), List.of(), false, true, false, now.sends()));
    }

    private static void hasTheKey(ScriptedServer server) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic(PARENT);
        message.setBody(new byte[1]);
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        MessageAccessor.putProperty(message, MessageProperties.UNIQUE_KEY, KEY);
        byte[] encoded = MessageDecoder.encode(message, false);
        server.answers(RequestCode.QUERY_MESSAGE, request -> success(encoded));
    }

    private static RemotingCommand success(byte[] body) {
        RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
        response.setBody(body);
        return response;
    }

    private int sends() {
        return Collections.frequency(serverA.asked(), RequestCode.SEND_MESSAGE_V2);
    }

    private int routeRequests() {
        return Collections.frequency(names.asked(), RequestCode.GET_ROUTEINFO_BY_TOPIC);
    }

    private static GatewayException failureOf(CompletionStage<?> attempt) throws Exception {
        Optional<Throwable> fault = done(attempt.handle((result, cause) -> Optional.ofNullable(cause)));
        return GatewayException.of(fault.orElseThrow(() -> new AssertionError("the attempt has not failed")));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
