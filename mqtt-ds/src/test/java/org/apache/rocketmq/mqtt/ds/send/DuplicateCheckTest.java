// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerProgress;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.send.keys.UnindexedKeys;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DuplicateCheckTest {

    /** Milliseconds: longer than the pause between two requests. */
    private static final long LONG = 100;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);

    private final List<Long> pauses = new CopyOnWriteArrayList<>();
    private final Scheduler recording = new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            pauses.add(delayMillis);
            scheduler.after(delayMillis, task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            return scheduler.every(pauseMillis, task);
        }
    };

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void asksBrokersThatReceiveNoMessagesAtPresent() throws Exception {
        Broker broker = brokerWithoutMessages();
        Brokers.leaveOut(broker);
        assertThat(check(broker)).isEmpty();
    }

    @Test
    void waitsOnceUntilTheBrokerHasReadTheSendsOfAnEndedConnection() throws Exception {
        Broker broker = brokerWithoutMessages();
        assertThat(check(broker)).isEmpty();
        assertThat(pauses).noneMatch(pause -> pause > LONG);
        Brokers.loseSends(broker);
        assertThat(check(broker)).isEmpty();
        assertThat(check(broker)).isEmpty();
        assertThat(pauses.stream().filter(pause -> pause > LONG)).hasSize(1);
    }

    @Test
    void believesASlaveThatHasTheMessageWhileTheMasterCannotTell() throws Exception {
        server.endsAt(100);

        assertThat(checkWithMessageOnlyAtTheSlave()).isPresent();
    }

    /** It may be the former master, which has stored the message after it was replaced. */
    @Test
    void believesNoSlaveOfAController() {
        server.reports(
                        Map.of("commitLogMaxOffset", "100", "bootTimestamp", "1", "brokerVersionDesc", "V5_5_0"),
                        "enableControllerMode=true")
                .isFirstMaster()
                .replicates(100, 100);

        assertThatThrownBy(this::checkWithMessageOnlyAtTheSlave).hasMessageContaining("cannot search now");
    }

    private Optional<Outgoing.Stored> checkWithMessageOnlyAtTheSlave() throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic("parent");
        message.setBody(new byte[] {1});
        message.setBornHost(new InetSocketAddress("127.0.0.1", 1));
        message.setStoreHost(message.getBornHost());
        MessageAccessor.putProperty(message, MessageProperties.UNIQUE_KEY, "key");
        RemotingCommand found = ScriptedServer.code(ResponseCode.SUCCESS, "");
        found.setBody(MessageDecoder.encode(message, false));
        try (ScriptedServer slave = new ScriptedServer().answers(RequestCode.QUERY_MESSAGE, request -> found)) {
            server.lists("broker-a", Map.of(0L, server.address(), 1L, slave.address()))
                    .answers(
                            RequestCode.QUERY_MESSAGE,
                            request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "cannot search now"));
            done(cluster.start(60_000));
            Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
            await().atMost(20, SECONDS).until(broker::isKnown);
            return check(broker);
        }
    }

    /** Such a master reports an index that is not behind, while messages wait for the slave. */
    @Test
    void waitsUntilTheSlavesHaveConfirmedTheLogInControllerMode() throws Exception {
        server.reports(
                        Map.of("commitLogMaxOffset", "100", "bootTimestamp", "1", "brokerVersionDesc", "V5_2_0"),
                        "enableControllerMode=true\nallAckInSyncStateSet=true")
                .answers(RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, ""))
                .answers(RequestCode.GET_BROKER_EPOCH_CACHE, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""))
                .replicates(100, 60);
        Broker broker = start();
        assertThatThrownBy(() -> check(broker)).hasMessageContaining("has not indexed all stored messages");
        server.replicates(100, 100);
        assertThat(check(broker)).isEmpty();
    }

    @Test
    void findsAMessageThatAPlugInConfirmsLate() throws Exception {
        AtomicInteger markerPulls = new AtomicInteger();
        server.reports(
                        Map.of("commitLogMaxOffset", "1000", "bootTimestamp", "1", "brokerVersionDesc", "V5_2_0"),
                        "duplicationEnable=true\nmessageIndexEnable=false\nenableLmq=true\nenableMultiDispatch=true")
                .hasEmptyQueues()
                .storesAt(1000);
        Broker broker = start();
        server.answers(RequestCode.PULL_MESSAGE, request -> {
            if (markerPulls.incrementAndGet() == 3) {
                server.hasOneMessage("key", 7, 8).showsMarkerAt(1000);
            }
            return ScriptedServer.code(ResponseCode.PULL_NOT_FOUND, "");
        });

        assertThat(check(broker, List.of(new QueueAddress(broker, "parent", 0))))
                .isPresent();
    }

    @Test
    void doesNotAskRocketMq5ForItsRuntimeInfo() throws Exception {
        Broker broker = brokerOfVersion5();
        server.hasLog(200, "a", "b", "c").indexes("a", 400);

        assertThat(check(broker)).isEmpty();
        assertThat(server.asked())
                .containsSubsequence(RequestCode.RECALL_MESSAGE, RequestCode.GET_BROKER_HA_STATUS)
                .doesNotContain(RequestCode.GET_BROKER_RUNTIME_INFO);
    }

    @Test
    void knowsHowFarTheIndexIsBehind() throws Exception {
        Broker broker = brokerOfVersion5();
        server.hasLog(200, "a", "b", "c").indexes("a", 200);

        await().untilAsserted(() -> {
            done(cluster.commitLogs().refreshProgress(broker, "parent"));
            assertThat(broker.progress())
                    .extracting(BrokerProgress::end, BrokerProgress::dispatchedTo)
                    .containsExactly(600L, 400L);
        });
    }

    @Test
    void reportsNoProgressWhileEarlierSendsWaitAtTheBroker() throws Exception {
        Broker broker = brokerOfVersion5();
        server.answers(RequestCode.RECALL_MESSAGE, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "full"));

        assertThatThrownBy(() -> check(broker)).hasMessageContaining("does not report its progress");
        assertThat(server.asked()).doesNotContain(RequestCode.GET_BROKER_RUNTIME_INFO);
    }

    @Test
    void waitsForABrokerThatIsSlowToReportItsProgress() throws Exception {
        Broker broker = brokerWithoutMessages();
        AtomicInteger polls = new AtomicInteger();
        DuplicateCheck patient = new DuplicateCheck(
                cluster.calls(),
                (at, topic) -> polls.incrementAndGet() < 4
                        ? CompletableFuture.completedStage(null)
                        : cluster.commitLogs().refreshProgress(at, topic),
                scheduler,
                meters,
                Duration.ofMinutes(1));

        assertThat(done(patient.find(
                        new TopicQueues(List.of(), List.of()),
                        Map.of(broker, Optional.empty()),
                        "parent",
                        0,
                        "key",
                        StartPoint.EARLIEST)))
                .isEmpty();
    }

    @Test
    void asksForTheRuntimeInfoOnceIfTheLogEndsWithAMessageWithoutAKey() throws Exception {
        Broker broker = brokerOfVersion5();
        reportsVersion5(600).hasLog(200, "a", "b", "").indexes("a", 200);

        assertThat(check(broker)).isEmpty();
        assertThat(check(broker)).isEmpty();
        assertThat(server.asked()).containsOnlyOnce(RequestCode.GET_BROKER_RUNTIME_INFO);
    }

    @Test
    void asksForTheRuntimeInfoOnceIfItsOwnMessageHasExpired() throws Exception {
        Broker broker = brokerOfVersion5();
        reportsVersion5(400).hasLog(200, "a", "b").indexes("b", 200);
        assertThat(check(broker)).isEmpty();

        cluster.calls().keys().stored(broker, "parent", "c", 1);
        server.hasLog(200, "a", "b", "c").indexes("c", 400);
        assertThat(check(broker)).isEmpty();
        assertThat(server.asked()).containsOnlyOnce(RequestCode.GET_BROKER_RUNTIME_INFO);
    }

    @Test
    void searchesABrokerThatIsReadOnly() throws Exception {
        Broker broker = brokerWithoutMessages();
        server.hasEmptyQueues()
                .answers(RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""))
                .answers(RequestCode.GET_BROKER_CONFIG, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, ""));

        assertThat(check(broker, List.of(new QueueAddress(broker, "parent", 0))))
                .isEmpty();
        assertThat(server.asked()).contains(RequestCode.GET_MAX_OFFSET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "messageIndexEnable=false",
                "messageIndexEnable=true\nindexFileReadEnable=false",
                "messageIndexEnable=true\nindexFileWriteEnable=false"
            })
    void findsAMessageFarBeforeTheEndOfAQueueWithoutAnIndex(String settings) throws Exception {
        server.reports(Map.of("commitLogMaxOffset", "100000", "bootTimestamp", "1"), settings);
        Broker broker = start();
        server.hasOneMessage("key", 7, 2 * UnindexedKeys.RANGE + 1);

        assertThat(check(broker, List.of(new QueueAddress(broker, "parent", 0))))
                .map(Outgoing.Stored::position)
                .contains(7L);
    }

    @Test
    void doesNotTakeABusyBrokerForOneWithoutAnIndex() throws Exception {
        Broker broker = brokerOfVersion5();
        server.hasLog(200, "a")
                .indexes("a", 0)
                .answers(
                        RequestCode.GET_BROKER_CONFIG,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));

        assertThatThrownBy(() -> check(broker, List.of(new QueueAddress(broker, "parent", 0))))
                .hasMessageContaining("configuration of broker-a");
        assertThat(server.asked()).doesNotContain(RequestCode.GET_MAX_OFFSET);
    }

    @Test
    void usesOnlyTheIndexOfABrokerThatNobodyMayRead() throws Exception {
        Broker broker = brokerWithoutMessages();
        server.hasEmptyQueues()
                .answers(RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""))
                .answers(RequestCode.GET_BROKER_CONFIG, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, ""));
        assertThatThrownBy(() -> check(broker)).hasMessageContaining("queues of parent are unknown");

        refusesPulls("User:gateway has no permission to access Topic:parent");
        assertThatThrownBy(() -> check(broker)).hasMessageContaining("queues of parent are unknown");

        refusesPulls("the broker[127.0.0.1] pulling message is forbidden");
        assertThat(check(broker)).isEmpty();

        refusesPulls("the topic[parent] pulling message is forbidden").queuesEndAt(5);
        assertThat(check(broker, List.of(new QueueAddress(broker, "parent", 0))))
                .isEmpty();
    }

    private ScriptedServer refusesPulls(String remark) {
        return server.answers(
                RequestCode.PULL_MESSAGE, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, remark));
    }

    @Test
    void waitsForABrokerThatIsAwayUntilItIsRemoved() throws Exception {
        Broker broker = brokerWithoutMessages();
        Brokers.remove(broker);
        assertThatThrownBy(() -> check(broker)).hasMessageContaining("is away and may have message");

        cluster.forget("broker-a");
        assertThat(check(broker)).isEmpty();
        assertThat(cluster.possible()).isEmpty();
    }

    private Broker brokerWithoutMessages() throws Exception {
        server.endsAt(100);
        return start();
    }

    private Broker brokerOfVersion5() throws Exception {
        reportsVersion5(200)
                .hasEmptyQueues()
                .answers(
                        RequestCode.RECALL_MESSAGE,
                        request -> ScriptedServer.code(ResponseCode.ILLEGAL_OPERATION, "recall handle is invalid"));
        Broker broker = start();
        cluster.calls().keys().stored(broker, "parent", "a", 1);
        server.asked().clear();
        return broker;
    }

    private ScriptedServer reportsVersion5(long logEnd) {
        return server.reports(
                Map.of("commitLogMaxOffset", "" + logEnd, "bootTimestamp", "1", "brokerVersionDesc", "V5_5_0"),
                "messageIndexEnable=true");
    }

    private Broker start() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .answers(
                        RequestCode.QUERY_MESSAGE, request -> ScriptedServer.code(ResponseCode.QUERY_NOT_FOUND, "none"))
                .answers(
                        RequestCode.GET_TOPIC_STATS_INFO,
                        request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        done(cluster.start(60_000));
        return Objects.requireNonNull(cluster.broker("broker-a"));
    }

    private Optional<Outgoing.Stored> check(Broker broker) throws Exception {
        return check(broker, List.of());
    }

    private Optional<Outgoing.Stored> check(Broker broker, List<QueueAddress> readable) throws Exception {
        DuplicateCheck duplicates = new DuplicateCheck(
                cluster.calls(), cluster.commitLogs()::refreshProgress, recording, meters, Duration.ofSeconds(3));
        return done(duplicates.find(
                new TopicQueues(readable, List.of()),
                Map.of(broker, Optional.empty()),
                "parent",
                0,
                "key",
                StartPoint.EARLIEST));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
