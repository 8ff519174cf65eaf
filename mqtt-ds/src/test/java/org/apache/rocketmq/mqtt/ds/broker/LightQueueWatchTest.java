// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls.Content;
import org.apache.rocketmq.mqtt.ds.broker.log.CommitLogBookmarks;
import org.apache.rocketmq.mqtt.ds.broker.queue.IndexLag;
import org.apache.rocketmq.mqtt.ds.broker.queue.LightQueueCensus;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem.Cause;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.GetBrokerLiteInfoResponseBody;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The budget of light queues and the index of a scripted broker. */
final class LightQueueWatchTest {

    private static final String TOPIC = "parent";
    private static final String OF_4 = "maxLmqConsumeQueueNum=20000";
    private static final String OF_5_5 = "enableLmqQuota=false";
    private static final String IN_ROCKSDB = OF_5_5 + " rocksdbCQDoubleWriteEnable=true combineCQUseRocksdbForLmq=true";
    private static final NameBudget DEFAULT = new NameBudget(10_000, true);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final ScriptedServer server = new ScriptedServer().hasEmptyQueues().storesAt(100);
    private final List<Cluster> clusters = new ArrayList<>();

    private final AtomicLong skippedNanos = new AtomicLong();

    private NameBudget nameBudget = NameBudget.NONE;

    @AfterEach
    void close() {
        clusters.forEach(Cluster::close);
        server.close();
        scheduler.close();
    }

    @Test
    void warnsLongBeforeABoundary() throws Exception {
        brokerIs("V5_5_0", IN_ROCKSDB);
        server.showsMarkerAt(100);
        nameBudget = new NameBudget(10_000, false);
        Cluster cluster = gateway();

        use(cluster, 0, 2_000);
        assertThat(problem(cluster)).isEmpty();
        use(cluster, 0, 3_000);

        assertThat(problem(cluster)).contains(Cause.BOUNDARY_AHEAD);
        assertThat(cluster.wideBucketsDue(broker(cluster))).isZero();
        assertThat(cluster.lightQueueUse(broker(cluster))).isNotNull().satisfies(use -> {
            assertThat(use.used()).isBetween(2_700L, 3_300L);
            assertThat(use.budget()).isEqualTo(10_000);
        });
    }

    @Test
    void aNewInstallationHasTheDefaultBudgetAlsoAfterARestart() throws Exception {
        brokerIs("V5_5_0", IN_ROCKSDB);
        server.showsMarkerAt(100);
        nameBudget = DEFAULT;
        assertThat(gateway().nameBudget()).isEqualTo(10_000);
        awaitStoredBroker();

        Cluster restarted = gateway();
        use(restarted, 0, 6_000);

        assertThat(restarted.wideBucketsDue(broker(restarted))).isEqualTo(5_000);
    }

    @Test
    void anUpgradeGivesNoBoundaryUntilTheKeyIsSet() throws Exception {
        Cluster cluster = upgradedTo(DEFAULT, IN_ROCKSDB);
        use(cluster, 0, 6_000);

        passTheTimeOfCounting(cluster);

        assertThat(cluster.holdsBackNameBudget()).isTrue();
        assertThat(cluster.wideBucketsDue(broker(cluster))).isZero();
        assertThat(cluster.lightQueueUse(broker(cluster))).isNull();
        assertThat(problem(cluster)).contains(Cause.NO_NAME_BUDGET);

        nameBudget = new NameBudget(10_000, false);
        Cluster chosen = gateway();
        use(chosen, 0, 6_000);
        assertThat(chosen.wideBucketsDue(broker(chosen))).isEqualTo(5_000);
        assertThat(problem(chosen)).contains(Cause.BOUNDARY_AHEAD);
    }

    /** The names are only asked for, so they are not known at the start. */
    @ParameterizedTest
    @CsvSource({"2000, 0, 10000", "3000, 0, 0", "3000, 50000, 0", "3000, 10000, 10000", "6000, 10000, 0"})
    void anUpgradedInstallationGetsTheDefaultOnlyFarFromABoundary(int names, long earlierBudget, int applies)
            throws Exception {
        Cluster cluster = upgradedTo(DEFAULT, IN_ROCKSDB);
        broker(cluster).boundaryState().setFirstBudget(earlierBudget);
        done(cluster.refresh());
        assertThat(cluster.nameBudget()).isZero();
        assertThat(problem(cluster)).isEmpty();

        IntStream.range(0, names).forEach(i -> cluster.onLightQueueRequest("%LMQ%dev%" + i + "%cmd%"));
        passTheTimeOfCounting(cluster);

        assertThat(cluster.nameBudget()).isEqualTo(applies);
    }

    @Test
    void anUpgradedInstallationWithFilesGetsTheDefaultAtOnce() throws Exception {
        Cluster cluster = upgradedTo(DEFAULT, OF_5_5);

        done(cluster.refresh());

        assertThat(cluster.nameBudget()).isEqualTo(10_000);
    }

    @Test
    void aBrokerThatDoesNotTellItsSettingsMayHaveRocksDb() throws Exception {
        Cluster cluster = upgradedTo(DEFAULT, IN_ROCKSDB);
        server.answers(RequestCode.GET_BROKER_CONFIG, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, ""));
        skippedNanos.addAndGet(EffectiveNameBudget.COUNTING_NANOS / 2);
        await().until(() -> {
            done(cluster.refresh());
            return !broker(cluster).mayGetBoundary();
        });

        done(cluster.refresh());

        assertThat(cluster.holdsBackNameBudget()).isTrue();
    }

    private Cluster upgradedTo(NameBudget budget, String settings) throws Exception {
        brokerIs("V5_5_0", settings);
        server.showsMarkerAt(100);
        Cluster before = gateway();
        awaitStoredBroker();
        before.close();
        clusters.remove(before);
        nameBudget = budget;
        return gateway();
    }

    private void awaitStoredBroker() {
        await().until(() -> !done(metadata.load(CommitLogBookmarks.PREFIX)).isEmpty());
    }

    private void passTheTimeOfCounting(Cluster cluster) throws Exception {
        done(cluster.refresh());
        skippedNanos.addAndGet(EffectiveNameBudget.COUNTING_NANOS);
        done(cluster.refresh());
    }

    @Test
    void followsEachNewQueueAtOnce() throws Exception {
        brokerIs("V4_9_7", OF_4);
        Cluster cluster = gateway();

        use(cluster, 0, 6_500);
        use(cluster, 0, 6_500);
        assertThat(problem(cluster)).isEmpty();
        use(cluster, 0, 8_000);
        assertThat(problem(cluster)).contains(Cause.FEW_LIGHT_QUEUES);
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.AMPLE);

        use(cluster, 0, 10_000);
        IntStream.range(0, LmqNames.BUCKETS).forEach(i -> cluster.onLightQueueUse(LmqNames.BUCKET + i));
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.SCARCE);
        assertThat(meters.gauge("mqtt_light_queues_used")).isBetween(13_000L, 15_000L);
        assertThat(meters.gauge("mqtt_light_queues_budget")).isEqualTo(15_000);

        use(cluster, 0, 11_500);
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.NONE);
    }

    @Test
    void gatewaysAddUpTheirQueuesAndKnowThemAtTheirStart() throws Exception {
        brokerIs("V4_9_7", OF_4);
        Cluster one = gateway();
        Cluster other = gateway();

        use(one, 0, 5_000);
        use(other, 5_000, 10_000);

        await().until(() -> {
            done(one.refresh());
            done(other.refresh());
            return one.lightQueueRoom() == LightQueueRoom.SCARCE && storedEstimate() > 9_500;
        });
        assertThat(gateway().lightQueueRoom()).isEqualTo(LightQueueRoom.SCARCE);
    }

    @Test
    void countsTheSubscribedFiltersOfAReleaseThatCountedNothing() throws Exception {
        brokerIs("V4_9_7", OF_4);
        started();
        IntStream.range(0, 10_000).forEach(i -> routes.add(new TopicFilter("dev/" + i)));

        assertThat(gateway().lightQueueRoom()).isEqualTo(LightQueueRoom.SCARCE);
    }

    @Test
    void addsNewQueuesToTheCountOfABroker() throws Exception {
        brokerIs("V5_5_0", OF_5_5);
        GetBrokerLiteInfoResponseBody info = new GetBrokerLiteInfoResponseBody();
        info.setCurrentLmqNum(8_500);
        info.setMaxLmqNum(20_000);
        server.answers(RequestCode.GET_BROKER_LITE_INFO, request -> ScriptedServer.withBody(info));
        Cluster cluster = gateway();
        await().until(() -> {
            done(cluster.refresh());
            return meters.gauge("mqtt_light_queues_used") == 8_500;
        });
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.AMPLE);

        use(cluster, 0, 1_000);

        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.SCARCE);
    }

    @ParameterizedTest
    @CsvSource({"V4_9_7, true", "V5_3_3, false"})
    void aQueueThatWasOnlyReadTakesRoomOnlyAtRocketMq4(String version, boolean takesRoom) throws Exception {
        brokerIs(version, "");
        server.answers(
                RequestCode.QUERY_CONSUME_QUEUE,
                request -> ScriptedServer.code(ResponseCode.SUCCESS, "Index 0 of 0@%LMQ%a is not exist!"));
        Cluster cluster = gateway();
        QueueAddress queue = QueueAddress.ofLightQueue(broker(cluster), "%LMQ%a");

        assertThat(done(cluster.calls().takesRoom(queue))).isEqualTo(takesRoom);
        server.queuesEndAt(1);
        assertThat(done(cluster.calls().takesRoom(queue))).isTrue();
    }

    @Test
    void rocksDbHasNoLimitAlsoForAGatewayThatCannotAskItYet() throws Exception {
        brokerIs("V5_5_0", IN_ROCKSDB);
        server.showsMarkerAt(100);
        Cluster cluster = gateway();
        use(cluster, 0, 30_000);
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.AMPLE);
        assertThat(problem(cluster)).isEmpty();
        assertThat(done(send(cluster, "%LMQ%new")).isStored()).isTrue();
        await().until(() -> {
            done(cluster.refresh());
            return storedEstimate() > 25_000;
        });

        broker(cluster).lightQueues.setBudget(null);
        await().until(() -> {
            done(cluster.refresh());
            return cluster.lightQueueRoom() == LightQueueRoom.AMPLE;
        });
    }

    @Test
    void storesTheFirstMessageOfAQueueOnlyWhenTheBrokerHasCreatedIt() throws Exception {
        brokerIs("V5_5_0", "");
        Cluster cluster = gateway();

        CompletableFuture<SendResponse> first = send(cluster, "%LMQ%a,%LMQ%b");
        await().until(() -> Collections.frequency(server.asked(), RequestCode.GET_MAX_OFFSET) >= 3);
        assertThat(first).isNotDone();
        server.queuesEndAt(1);
        assertThat(done(first).isStored()).isTrue();

        server.queuesEndAt(0);
        assertThat(done(send(cluster, "%LMQ%b")).isStored())
                .as("a known queue is not asked for")
                .isTrue();
    }

    @Test
    void storesNothingForSubscribersWhileTheIndexStandsStill() throws Exception {
        brokerIs("V5_5_0", "");
        Cluster cluster = gateway();
        Broker broker = broker(cluster);
        brokerIs("V5_5_0", "", 300, 200);
        server.storesAt(200);
        CompletableFuture<SendResponse> held = send(cluster, "%LMQ%a");
        await().until(() -> broker.index.target() != null);

        long now = System.nanoTime();
        broker.index.indexedTo(200, now + SECONDS.toNanos(2));
        broker.index.indexedTo(200, now + SECONDS.toNanos(5));

        assertThat(done(held).isStored()).isFalse();
        assertThatThrownBy(() -> done(send(cluster, "%LMQ%a"))).hasMessageContaining("stands still");
        assertThat(broker.problems()).extracting(BrokerProblem::cause).contains(Cause.INDEX_STALLED);
        assertThat(cluster.delivers()).isFalse();
        Broker other = new Broker(Host.system(), "broker-b", "127.0.0.1:1", null);
        TopicQueues queues = TopicQueues.of(TOPIC, List.of(broker, other), 1);
        assertThat(IntStream.range(0, 20).mapToObj(queues::home)).containsOnly(new QueueAddress(other, TOPIC, 0));

        brokerIs("V5_5_0", "", 300, 300);
        server.queuesEndAt(1);
        await().until(cluster::delivers);
        assertThat(done(send(cluster, "%LMQ%a")).isStored()).isTrue();
    }

    @Test
    void noticesThatRocketMq4StopsAndStartsToReadAtItsQuota() throws Exception {
        brokerIs("V4_9_7", OF_4);
        Cluster cluster = gateway();
        server.answers(
                RequestCode.PULL_MESSAGE,
                request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "store getMessage return null"));
        broker(cluster).index.stored(new IndexLag.Target(0, TOPIC, 0, 0, System.nanoTime()));

        await().until(() -> !cluster.delivers());
        assertThat(problem(cluster)).contains(Cause.LIGHT_QUEUE_QUOTA);
        assertThat(cluster.lightQueueRoom()).isEqualTo(LightQueueRoom.NONE);

        server.hasEmptyQueues();
        await().until(() -> {
            done(cluster.refresh());
            return cluster.delivers() && problem(cluster).isEmpty();
        });
    }

    private void brokerIs(String version, String settings) {
        brokerIs(version, settings, 200, 200);
    }

    private void brokerIs(String version, String settings, long logEnd, long indexedTo) {
        Map<String, String> runtimeInfo = Map.of(
                "brokerVersionDesc",
                version,
                "bootTimestamp",
                "1",
                "commitLogMaxOffset",
                Long.toString(logEnd),
                "dispatchBehindBytes",
                Long.toString(logEnd - indexedTo));
        server.lists(Map.of("broker-a", server.address()))
                .reports(runtimeInfo, ("enableLmq=true enableMultiDispatch=true " + settings).replace(' ', '\n'))
                .tellsLogEnd(logEnd)
                .answers(
                        RequestCode.RECALL_MESSAGE, request -> ScriptedServer.code(ResponseCode.ILLEGAL_OPERATION, ""));
    }

    private Cluster started() throws Exception {
        Cluster cluster = TestClusters.withNameBudget(
                TestClusters.aheadBy(skippedNanos), server.address(), nameBudget, metadata, scheduler, meters);
        clusters.add(cluster);
        done(cluster.start(60_000));
        await().until(() -> broker(cluster).progress() != null);
        return cluster;
    }

    private Cluster gateway() throws Exception {
        Cluster cluster = started();
        done(cluster.watchLightQueues(routes, TOPIC));
        return cluster;
    }

    private long storedEstimate() throws Exception {
        LightQueueCensus census = new LightQueueCensus(metadata);
        done(census.load());
        return census.own();
    }

    private static void use(Cluster cluster, int from, int to) {
        IntStream.range(from, to).forEach(i -> cluster.onLightQueueUse("%LMQ%dev%" + i + "%cmd%"));
    }

    private static CompletableFuture<SendResponse> send(Cluster cluster, String lightQueues) {
        Content content = new Content(Map.of(MessageProperties.DISPATCH_LIST, lightQueues), Payload.EMPTY);
        return cluster.calls()
                .sends()
                .send(new QueueAddress(broker(cluster), TOPIC, 0), content, 20_000)
                .toCompletableFuture();
    }

    private static Optional<Cause> problem(Cluster cluster) {
        return cluster.lightQueueProblem(broker(cluster)).map(BrokerProblem::cause);
    }

    private static Broker broker(Cluster cluster) {
        return Objects.requireNonNull(cluster.broker("broker-a"));
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(10, MILLISECONDS).atMost(40, SECONDS);
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
