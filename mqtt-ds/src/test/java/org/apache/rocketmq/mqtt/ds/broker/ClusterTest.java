// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.health.Failure;
import org.apache.rocketmq.mqtt.ds.broker.log.LogEndRequest;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of scripted servers. */
final class ClusterTest {

    private static final String TOPIC = "parent";
    private static final int PING = RequestCode.GET_MAX_OFFSET;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final ScriptedServer known = new ScriptedServer().endsAt(100).storesAt(100);
    private final ScriptedServer learned = new ScriptedServer().endsAt(500).storesAt(500);
    private final ScriptedServer names = new ScriptedServer()
            .lists(Map.of("broker-a", known.address()))
            .routes(Map.of("broker-b", learned.address()));
    private final Cluster cluster =
            TestClusters.of(List.of(names.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters());

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        learned.close();
        known.close();
        scheduler.close();
    }

    @Test
    void asksANewBrokerForTheEndOfItsLogBeforeTheFirstSend() throws Exception {
        done(cluster.start(60_000));
        QueueAddress home = home();
        assertThat(home.broker().hasFirstMark()).isFalse();
        long position = done(cluster.calls().sends().send(home, new Content(Map.of(), Payload.EMPTY), 3_000))
                .position();
        assertThat(learned.asked()).containsExactly(RequestCode.GET_BROKER_RUNTIME_INFO, RequestCode.SEND_MESSAGE_V2);
        assertThat(home.broker().firstMark())
                .as("the stored message is new")
                .isEqualTo(500)
                .isLessThanOrEqualTo(position);
        assertThat(done(metadata.load("broker/broker-b/")))
                .as("for all nodes")
                .containsEntry("broker/broker-b/first", 500L);
    }

    @Test
    void sendsNothingToABrokerThatDoesNotReportTheEndOfItsLog() throws Exception {
        learned.ignores(RequestCode.GET_BROKER_RUNTIME_INFO);
        done(cluster.start(60_000));
        QueueAddress home = home();
        assertThatThrownBy(() -> done(cluster.calls().sends().send(home, new Content(Map.of(), Payload.EMPTY), 3_000)))
                .hasMessageContaining("does not say where its commit log ends")
                .cause()
                .satisfies(fault -> assertThat(BrokerCalls.wasNotSent(fault)).isTrue());
        assertThat(learned.asked()).containsOnly(RequestCode.GET_BROKER_RUNTIME_INFO, PING);
    }

    @Test
    void asksABrokerThatIsLeftOut() throws Exception {
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        long before = Objects.requireNonNull(broker.progress()).askedAtNanos();
        Brokers.leaveOut(broker);
        done(cluster.commitLogs().refresh(broker));
        assertThat(Objects.requireNonNull(broker.progress()).askedAtNanos()).isGreaterThan(before);
    }

    @Test
    void aListedBrokerThatDoesNotAnswerTakesNoMessages() throws Exception {
        done(cluster.start(60_000));
        assertThat(cluster.masters()).hasSize(1);

        Brokers.leaveOut(Objects.requireNonNull(cluster.broker("broker-a")));

        assertThat(cluster.isReachable()).isTrue();
        assertThat(cluster.masters()).isEmpty();
    }

    @Test
    void doesNotReportABrokerThatWasRemovedForGood() throws Exception {
        Map<String, String> both = Map.of("broker-a", known.address(), "broker-b", learned.address());
        names.lists(both);
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-b"));
        Brokers.leaveOut(broker);
        assertThat(cluster.away()).containsExactly(broker);
        assertThatThrownBy(() -> cluster.forget("broker-b")).hasMessageContaining("is listed by the name server");

        names.lists(Map.of("broker-a", known.address()));
        done(cluster.refresh());
        assertThat(cluster.forget("broker-c")).isFalse();
        assertThat(cluster.forget("broker-b")).isTrue();
        assertThat(cluster.away()).isEmpty();

        Brokers.useAgain(broker); // the refresh waits for its answer, which does not end the next outage then
        names.lists(both);
        done(cluster.refresh());
        Brokers.leaveOut(broker);
        assertThat(cluster.away()).as("it came back, and fails again").containsExactly(broker);
    }

    @Test
    void doesNotWaitAgainAfterARestartForABrokerThatLeftLongAgo() throws Exception {
        Map<String, String> both = Map.of("broker-a", known.address(), "broker-b", learned.address());
        names.lists(both);
        done(cluster.start(60_000));
        Broker gone = Objects.requireNonNull(cluster.broker("broker-b"));
        await().atMost(20, SECONDS).until(gone::hasFirstMark);
        gone.missingFor(Duration.ofHours(1).toNanos());
        names.lists(Map.of("broker-a", known.address()));
        done(cluster.refresh());

        try (Cluster restarted = TestClusters.of(
                List.of(names.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters())) {
            done(restarted.start(60_000));
            assertThat(restarted.expected()).hasSize(2);
            assertThat(restarted.possible()).extracting(Broker::name).containsExactly("broker-a");

            names.lists(both);
            done(restarted.refresh());
            assertThat(done(metadata.load("broker/broker-b/missing"))).isEmpty();
        }
    }

    @Test
    void removesNoBrokerForTheTimeWithoutANameServer() throws Exception {
        AtomicLong skippedNanos = new AtomicLong();
        try (Cluster waiting = new Cluster(
                TestClusters.aheadBy(skippedNanos),
                Network.system(),
                List.of(names.address()),
                TestSettings.OPEN,
                TestSettings.MAX_FILE_LIGHT_QUEUES,
                NameBudget.NONE,
                TestClusters.NO_HOOKS,
                metadata,
                scheduler,
                new CountingMeters())) {
            done(waiting.start(60_000));
            names.answers(
                    RequestCode.GET_BROKER_CLUSTER_INFO,
                    request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "starting"));
            skippedNanos.addAndGet(Duration.ofMinutes(11).toNanos());
            assertThatThrownBy(() -> done(waiting.refresh())).hasMessageContaining("starting");

            names.lists(Map.of("broker-b", learned.address())); // broker-a has not registered again yet
            done(waiting.refresh());
            assertThat(waiting.answering()).extracting(Broker::name).contains("broker-a");

            skippedNanos.addAndGet(Duration.ofMinutes(11).toNanos());
            done(waiting.refresh());
            assertThat(waiting.possible()).extracting(Broker::name).containsExactly("broker-b");
        }
    }

    @Test
    void startsWithAllBrokersThatRegisterWithANewNameServer() throws Exception {
        Map<String, String> both = Map.of("broker-a", known.address(), "broker-b", learned.address());
        names.lists(both);
        done(cluster.start(60_000));
        await().until(() -> !done(metadata.load("broker/broker-a/address/")).isEmpty());
        known.queuesEndAt(0);
        names.lists(Map.of("broker-b", learned.address()));
        try (Cluster restarted = TestClusters.of(
                List.of(names.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters())) {
            CompletionStage<Void> started = restarted.start(60_000);
            await().until(() -> restarted.describeProblem().contains("does not list broker-a@" + known.address()));
            assertThat(started).isNotDone();
            names.lists(both);

            done(started);
            assertThat(restarted.masters()).extracting(Broker::name).containsExactlyInAnyOrder("broker-a", "broker-b");
        }
    }

    @Test
    void startsWithoutABrokerThatAnswersButDoesNotRegister() throws Exception {
        names.lists(Map.of("broker-a", known.address(), "broker-b", learned.address()));
        done(cluster.start(60_000));
        await().until(() -> !done(metadata.load("broker/broker-a/address/")).isEmpty());
        known.queuesEndAt(0);
        names.lists(Map.of("broker-b", learned.address()));
        AtomicLong skippedNanos = new AtomicLong();
        try (Cluster restarted = new Cluster(
                TestClusters.aheadBy(skippedNanos),
                Network.system(),
                List.of(names.address()),
                TestSettings.OPEN,
                TestSettings.MAX_FILE_LIGHT_QUEUES,
                NameBudget.NONE,
                TestClusters.NO_HOOKS,
                metadata,
                scheduler,
                new CountingMeters())) {
            CompletionStage<Void> started = restarted.start(60_000);
            done(restarted.whenReached());
            await().until(() -> restarted.describeProblem().contains("does not list broker-a"));
            assertThat(started).isNotDone();
            skippedNanos.addAndGet(Cluster.REGISTRATION_WAIT.toNanos());

            done(started);
            assertThat(restarted.masters()).extracting(Broker::name).containsExactly("broker-b");
        }
    }

    @Test
    void startsWithoutAnUnlistedBrokerThatDoesNotAnswer() throws Exception {
        names.lists(Map.of("broker-a", known.address(), "broker-b", learned.address()));
        done(cluster.start(60_000));
        names.lists(Map.of("broker-b", learned.address()));
        try (Cluster restarted = TestClusters.of(
                List.of(names.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters())) {
            done(restarted.start(60_000));
            assertThat(restarted.masters()).extracting(Broker::name).containsExactly("broker-b");
        }
    }

    @Test
    void startsWithoutABrokerWhoseAddressIsListedUnderAnotherName() throws Exception {
        known.queuesEndAt(0);
        done(cluster.start(60_000));
        await().until(() -> !done(metadata.load("broker/broker-a/address/")).isEmpty());
        names.lists(Map.of("renamed", known.address()));
        try (Cluster restarted = TestClusters.of(
                List.of(names.address()), TestSettings.OPEN, metadata, scheduler, new CountingMeters())) {
            done(restarted.start(60_000));
            assertThat(restarted.masters()).extracting(Broker::name).containsExactly("renamed");
        }
    }

    @Test
    void storesOnlyTheLastAddressOfAMaster() throws Exception {
        done(cluster.start(60_000));
        names.lists(Map.of("broker-a", learned.address()));
        done(cluster.refresh());

        assertThat(done(metadata.load("broker/broker-a/address/")))
                .containsOnlyKeys("broker/broker-a/address/" + learned.address());
    }

    @Test
    void usesNoRouteThatLacksABrokerWhichMustStillRegister() throws Exception {
        names.lists(Map.of("broker-a", known.address(), "broker-b", learned.address()));
        done(cluster.start(60_000));
        names.lists(Map.of("broker-b", learned.address()));

        known.answers(RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        assertThatThrownBy(() -> done(cluster.routes().queues(TOPIC))).hasMessageContaining("not yet registered");

        known.answers(
                RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, ""));
        assertThat(done(cluster.routes().queues(TOPIC))).isPresent();
    }

    @Test
    void readsFromAMasterThatCannotStoreOrWhoseSlaveRefuses() throws Exception {
        names.lists("broker-a", Map.of(0L, known.address(), 1L, learned.address()));
        known.hasEmptyQueues();
        learned.answers(
                RequestCode.PULL_MESSAGE,
                request -> ScriptedServer.code(
                        ResponseCode.SYSTEM_BUSY, "[REJECTREQUEST]system busy, start flow control"));
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        QueueAddress queue = new QueueAddress(broker, TOPIC, 0);

        broker.outage.update(outage -> outage.after(Failure.NO_SLAVE));
        done(cluster.calls().pull(queue, PullFilter.ALL, 0, 1, 0));
        assertThat(learned.asked()).doesNotContain(RequestCode.PULL_MESSAGE);

        Brokers.leaveOut(broker);
        done(cluster.calls().pull(queue, PullFilter.ALL, 0, 1, 0));
        done(cluster.calls().pull(queue, PullFilter.ALL, 0, 1, 0));
        assertThat(learned.asked()).containsOnlyOnce(RequestCode.PULL_MESSAGE);
        assertThat(broker.problems()).extracting(BrokerProblem::cause).containsExactly(Cause.AWAY, Cause.SLAVE_REFUSES);
    }

    @Test
    void waitsOnceForABrokerThatDoesNotAnswer() throws Exception {
        done(cluster.start(60_000));
        known.ignores(RequestCode.GET_BROKER_RUNTIME_INFO);
        StartPoint last = done(cluster.commitLogs().refreshAll());

        assertThat(cluster.commitLogs().refreshAll()).isCompletedWithValue(last);
        done(cluster.refresh());
        assertThat(known.asked())
                .filteredOn(code -> code != PING)
                .as("at the start, and one that is still open")
                .hasSizeLessThanOrEqualTo(2);

        known.endsAt(900);
        done(cluster.commitLogs().refresh(Objects.requireNonNull(cluster.broker("broker-a"))));
        known.endsAt(901);
        assertThat(done(cluster.commitLogs().refreshAll()).at("broker-a"))
                .as("waits again after an answer")
                .isEqualTo(901);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hasOneOpenProbeOnBothConnections(boolean sendsFirst) throws Exception {
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        known.ignores(RequestCode.GET_BROKER_RUNTIME_INFO);
        known.asked().clear();

        if (!sendsFirst) {
            var _ = cluster.commitLogs().refreshMark(broker);
            await().until(() -> !known.asked().isEmpty());
        }
        var _ = cluster.calls().admin().probe(broker);
        done(cluster.commitLogs().refreshMark(broker));
        await().until(() -> known.asked().stream().anyMatch(code -> code != PING));
        assertThat(known.asked()).filteredOn(code -> code != PING).hasSize(1);

        known.endsAt(900);
        await().until(() -> done(cluster.commitLogs().refreshAll()).at("broker-a") == 900);
    }

    @Test
    void subscriptionsAndResumedSessionsWaitForASlowBroker() throws Exception {
        done(cluster.start(60_000));
        known.queuesEndAt(0).ignores(RequestCode.GET_BROKER_RUNTIME_INFO);

        CompletionStage<StartPoint> subscribed = cluster.commitLogs().refreshAll();
        CompletionStage<StartPoint> resumed = cluster.commitLogs().currentMarks(System.nanoTime());
        await().atMost(20, SECONDS).until(() -> Collections.frequency(known.asked(), PING) >= 8);
        known.endsAt(900);

        assertThat(done(subscribed).at("broker-a")).isEqualTo(900);
        assertThat(done(resumed).at("broker-a")).isEqualTo(900);
    }

    @Test
    void aSubscriptionAsksABrokerThatHasOnlyLostItsConnection() throws Exception {
        done(cluster.start(60_000));
        Brokers.leaveOut(Objects.requireNonNull(cluster.broker("broker-a")));
        known.endsAt(900);

        assertThat(done(cluster.commitLogs().refreshAll()).at("broker-a")).isEqualTo(900);
    }

    @Test
    void doesNotKnowThePresentEndOfASilentLog() throws Exception {
        done(cluster.start(60_000));
        known.endsAt(900);
        long first = System.nanoTime();
        assertThat(done(cluster.commitLogs().currentMarks(first)).at("broker-a"))
                .isEqualTo(900);

        known.ignores(RequestCode.GET_BROKER_RUNTIME_INFO);

        long second = System.nanoTime();
        assertThat(done(cluster.commitLogs().currentMarks(second)).at("broker-a"))
                .isEqualTo(StartPoint.UNKNOWN);
        assertThat(done(cluster.commitLogs().currentMarks(first)).at("broker-a"))
                .as("told since the first call")
                .isEqualTo(900);
        assertThat(cluster.commitLogs().knownMarks().at("broker-a")).isEqualTo(900);
    }

    @Test
    void asksRocketMq5OnlyForTheEndOfItsLogIfASubscriptionNeedsIt() throws Exception {
        startWithRocketMq5();
        known.tellsLogEnd(900);

        assertThat(done(cluster.commitLogs().refreshAll()).at("broker-a")).isEqualTo(900);

        assertThat(known.asked()).containsExactly(RequestCode.GET_BROKER_HA_STATUS);
    }

    @Test
    void pollsAndProbesRocketMq5WithoutItsRuntimeInfo() throws Exception {
        Broker broker = startWithRocketMq5();
        known.tellsLogEnd(900);

        broker.doubts.wasSilent();
        done(cluster.refresh());
        done(cluster.calls().admin().probe(broker));

        assertThat(broker.isSuspect()).isFalse();
        assertThat(known.asked()).containsOnly(RequestCode.GET_BROKER_HA_STATUS);
    }

    @Test
    void asksForAllFiguresIfABrokerLostMessagesOrRefuses() throws Exception {
        Broker broker = startWithRocketMq5();
        known.tellsLogEnd(90).endsAt(90);
        done(cluster.commitLogs().refreshAll());
        assertThat(broker.logGeneration()).isEqualTo(1);

        broker.logEndRequest = LogEndRequest.REPLICATION_STATUS;
        known.answers(
                        RequestCode.GET_BROKER_HA_STATUS,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "no replication"))
                .endsAt(950);
        done(cluster.commitLogs().refreshAll());
        assertThat(broker.mark()).isEqualTo(broker.positionOf(950));

        known.asked().clear();
        done(cluster.refresh());
        assertThat(known.asked()).as("a costly request is not repeated soon").isEmpty();
    }

    @Test
    void asksRocketMq5ForItsSlavesWithoutItsRuntimeInfoBeforeItsSettingsAreKnown() throws Exception {
        Broker broker = startWithRocketMq5();
        known.replicates(900, 800);

        assertThat(done(cluster.calls().admin().ends(broker))).isEqualTo(new BrokerAdmin.CommitLogEnds(900, 800));
        assertThat(known.asked()).containsExactly(RequestCode.GET_BROKER_HA_STATUS);
    }

    @Test
    void listsTopicsWithRequestsThatTheNameServerDoesNotLog() throws Exception {
        done(cluster.start(60_000));
        names.answers(
                RequestCode.GET_TOPICS_BY_CLUSTER,
                request -> topicList("of-" + request.getExtFields().get("cluster")));
        assertThat(done(cluster.routes().topics())).containsExactly("of-cluster");

        names.lists(Map.of()).asked().clear(); // as after its restart
        assertThat(done(cluster.routes().topics())).isEmpty();
        assertThat(names.asked()).containsExactly(RequestCode.GET_BROKER_CLUSTER_INFO);
    }

    @Test
    void listsAllTopicsIfTheListOfAClusterIsSwitchedOff() throws Exception {
        done(cluster.start(60_000));
        names.answers(
                        RequestCode.GET_TOPICS_BY_CLUSTER,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "disable"))
                .answers(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, request -> topicList(TOPIC));

        assertThat(done(cluster.routes().topics())).containsExactly(TOPIC);
    }

    private static RemotingCommand topicList(String topic) {
        TopicList topics = new TopicList();
        topics.setTopicList(Set.of(topic));
        return ScriptedServer.withBody(topics);
    }

    private Broker startWithRocketMq5() throws Exception {
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        broker.logEndRequest = LogEndRequest.of(Map.of("brokerVersionDesc", "V5_5_0"));
        known.asked().clear();
        return broker;
    }

    /** A second broker registers after the cluster was read. */
    private QueueAddress home() throws Exception {
        names.lists(Map.of("broker-a", known.address(), "broker-b", learned.address()));
        return Objects.requireNonNull(
                done(cluster.routes().queues(TOPIC)).orElseThrow().home(TOPIC.hashCode()));
    }

    @Test
    void doesNotUseTheAddressOfASlaveThatActsAsMaster() throws Exception {
        done(cluster.start(60_000));
        names.routes(Map.of("broker-a", learned.address()));

        done(cluster.routes().queues(TOPIC));

        assertThat(Objects.requireNonNull(cluster.broker("broker-a")).address()).isEqualTo(known.address());
    }

    @Test
    void requiresAConfiguredClusterIfThereAreSeveral() {
        names.lists("one", Map.of("broker-a", known.address()), "two", Map.of("broker-b", learned.address()));

        assertThatThrownBy(() -> done(cluster.start(60_000)))
                .hasMessageContaining("several RocketMQ clusters: one, two (expected: rocketmqCluster");
    }

    @Test
    void ignoresBrokersOfOtherClusters() throws Exception {
        names.lists("one", Map.of("broker-a", known.address()), "two", Map.of("broker-b", learned.address()));
        ClusterAccess second = new ClusterAccess("two", "", "", ClusterAccess.Tls.NONE);
        try (Cluster chosen =
                TestClusters.of(List.of(names.address()), second, metadata, scheduler, new CountingMeters())) {
            done(chosen.start(60_000));
            names.routes(Map.of("broker-a", known.address()));

            assertThat(chosen.masters()).extracting(Broker::name).containsExactly("broker-b");
            assertThat(done(chosen.routes().queues(TOPIC)))
                    .as("a topic of the other cluster")
                    .isEmpty();
        }
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
