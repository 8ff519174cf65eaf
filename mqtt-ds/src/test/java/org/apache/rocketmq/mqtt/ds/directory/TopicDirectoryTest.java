// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TopicDirectoryTest {

    private static final String TOPIC = "parent";

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer a = new ScriptedServer().endsAt(100);
    private final ScriptedServer b = new ScriptedServer().endsAt(100);
    private final ScriptedServer names = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(names.address()), TestSettings.OPEN, new InMemoryMetadata(new InMemoryRoutes()), scheduler, meters);
    private final TopicDirectory topics =
            new TopicDirectory(cluster, TestSettings.topicRules(true), "default", Set.of("default"), meters);

    @BeforeEach
    void connect() throws Exception {
        names.lists(Map.of("broker-a", a.address(), "broker-b", b.address()));
        names.routes(Map.of("broker-a", a.address()));
        done(cluster.start(60_000));
    }

    @AfterEach
    void close() {
        cluster.close();
        names.close();
        a.close();
        b.close();
        scheduler.close();
    }

    @Test
    void waitsUntilAllBrokersHaveRegisteredANewTopic() throws Exception {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        names.routes(() -> isFirst.getAndSet(false)
                ? Map.of("broker-a", a.address())
                : Map.of("broker-a", a.address(), "broker-b", b.address()));
        assertThat(done(topics.resolve(TOPIC)).counts()).hasSize(2);
    }

    @Test
    void keepsTheKnownQueuesUntilARecheckSucceeds() throws Exception {
        TopicQueues known = done(topics.resolve(TOPIC));
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC, request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "busy"));
        int before = routesAsked();
        topics.recheck(TOPIC);
        assertThat(topics.known(TOPIC)).isEqualTo(known);
        await().atMost(20, SECONDS).until(() -> routesAsked() > before);
        names.routes(Map.of("broker-b", b.address()));
        await().atMost(20, SECONDS).until(() -> {
            topics.recheck(TOPIC);
            assertThat(topics.known(TOPIC)).isNotNull();
            return brokers().equals(List.of("broker-b"));
        });
    }

    @Test
    void findsTheQueuesOfAReturnedBrokerAlthoughTheFirstLookUpFails() throws Exception {
        Map<String, String> both = resolveWithoutWritableQueuesAtB();
        names.answers(RequestCode.GET_ROUTEINFO_BY_TOPIC, request -> {
            names.routes(both);
            return ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "busy");
        });

        topics.onReturn(Objects.requireNonNull(cluster.broker("broker-b")));

        await().atMost(20, SECONDS).until(() -> brokers().contains("broker-b"));
    }

    @Test
    void findsTheQueuesOfAReturnedBrokerThatAreOnlyReadableAtFirst() throws Exception {
        Map<String, String> both = resolveWithoutWritableQueuesAtB();
        names.beforeNextAnswer(RequestCode.GET_ROUTEINFO_BY_TOPIC, () -> names.routes(both));

        topics.onReturn(Objects.requireNonNull(cluster.broker("broker-b")));

        await().atMost(20, SECONDS).until(() -> brokers().contains("broker-b"));
    }

    /** Returns both masters. */
    private Map<String, String> resolveWithoutWritableQueuesAtB() throws Exception {
        Map<String, String> both = Map.of("broker-a", a.address(), "broker-b", b.address());
        names.routes(both, "broker-b");
        done(topics.resolve(TOPIC));
        assertThat(brokers()).containsExactly("broker-a");
        return both;
    }

    @Test
    void refreshesTheQueuesAlthoughABrokerRejectsRequests() throws Exception {
        b.answers(
                RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "never"));
        done(topics.resolve(TOPIC));
        cluster.createdTopics().add(TOPIC);
        names.lists(Map.of("broker-a", a.address(), "broker-b", b.address(), "broker-c", a.address()));
        names.routes(Map.of("broker-a", a.address(), "broker-c", a.address()));
        topics.refresh();
        await().atMost(20, SECONDS).until(() -> brokers().equals(List.of("broker-a", "broker-c")));
    }

    @Test
    void createsOnlyTopicsOfGatewaysOnNewBrokers() throws Exception {
        b.answers(
                RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        b.answers(RequestCode.UPDATE_AND_CREATE_TOPIC, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        done(topics.resolve("of-a-gateway"));
        done(topics.resolve("of-a-service"));
        cluster.createdTopics().add("of-a-gateway");

        topics.refresh();

        await().atMost(20, SECONDS).until(() -> b.asked().contains(RequestCode.UPDATE_AND_CREATE_TOPIC));
        assertThat(b.asked()).containsOnlyOnce(RequestCode.GET_TOPIC_STATS_INFO);
    }

    @Test
    void createsNoTopicOnABrokerThatIsReadOnly() throws Exception {
        names.routes(Map.of("broker-a", a.address(), "broker-b", b.address()), "broker-a");
        done(topics.resolve("default"));
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        createsTopics(a);
        createsTopics(b);

        done(topics.resolve(TOPIC));

        assertThat(brokers()).containsExactly("broker-b");
    }

    @Test
    void createsTopicsOnTheBrokerThatReplacesOneThatIsReadOnly() throws Exception {
        names.routes(Map.of("broker-a", a.address()), "broker-a");
        createsTopics(b);
        done(topics.resolve("default"));
        cluster.createdTopics().add("default");

        topics.refresh();

        await().atMost(20, SECONDS).until(() -> b.asked().contains(RequestCode.UPDATE_AND_CREATE_TOPIC));
        assertThat(a.asked()).doesNotContain(RequestCode.UPDATE_AND_CREATE_TOPIC);
    }

    private static void createsTopics(ScriptedServer broker) {
        broker.answers(
                        RequestCode.GET_TOPIC_STATS_INFO,
                        request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"))
                .answers(RequestCode.UPDATE_AND_CREATE_TOPIC, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
    }

    @Test
    void usesTheBrokersOnWhichATopicCouldBeCreated() throws Exception {
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        for (ScriptedServer each : List.of(a, b)) {
            each.answers(
                    RequestCode.GET_TOPIC_STATS_INFO,
                    request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
            each.answers(
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "no"));
        }
        assertThatThrownBy(() -> done(topics.resolve(TOPIC))).hasMessageContaining("create topic parent");
        a.answers(RequestCode.UPDATE_AND_CREATE_TOPIC, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        done(topics.resolve(TOPIC));
        assertThat(brokers()).containsExactly("broker-a");
    }

    @Test
    void usesTheDefaultTopicWhenTheLimitOfCreatedTopicsIsReached() throws Exception {
        TopicList existing = new TopicList();
        existing.setTopicList(ConcurrentHashMap.newKeySet());
        IntStream.range(0, NameFamily.MAX_CREATED).forEach(number -> {
            existing.getTopicList().add("t" + number);
            cluster.createdTopics().add("t" + number);
        });
        names.answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> {
            RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
            response.setBody(existing.encode());
            return response;
        });
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        for (ScriptedServer each : List.of(a, b)) {
            each.answers(
                    RequestCode.GET_TOPIC_STATS_INFO,
                    request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
            each.answers(RequestCode.UPDATE_AND_CREATE_TOPIC, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        }
        assertThat(done(topics.resolve("parent1")).writable())
                .extracting(QueueAddress::topic)
                .containsOnly("default");
        assertThat(topics.isMissing("parent1")).isTrue();
        assertThat(topics.known("parent1")).isEqualTo(topics.known("default"));

        assertThat(done(topics.resolve("demo")).writable())
                .as("names without digits have their own limit")
                .extracting(QueueAddress::topic)
                .containsOnly("demo");

        existing.getTopicList().remove("t7"); // deleted by an administrator
        AtomicLong attempts = new AtomicLong();
        await().atMost(20, SECONDS).untilAsserted(() -> {
            topics.refresh();
            String another = "another" + attempts.incrementAndGet();
            assertThat(done(topics.resolve(another)).writable())
                    .extracting(QueueAddress::topic)
                    .containsOnly(another);
        });
    }

    @Test
    void onlyANameThatIsListedInFullIsCreatedBeyondTheLimitOfItsSeries() throws Exception {
        done(cluster.openTopics()
                .start(new TopicAccess(TopicAccess.Others.CLOSED, Set.of("plant21", "line*", "default"), Set.of())));
        TopicRules rules = new TopicRules(true, 1, 0, Set.of(), Duration.ofSeconds(5));
        TopicDirectory directory = new TopicDirectory(cluster, rules, "default", Set.of("default"), meters);
        list("default");
        done(directory.resolve("default"));
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        createsTopics(a);
        createsTopics(b);

        List<String> storedIn = new ArrayList<>();
        for (String level : List.of("plant20", "plant21", "line1")) {
            storedIn.add(done(directory.resolve(level)).writable().getFirst().topic());
        }

        assertThat(storedIn).containsExactly("default", "plant21", "default");
    }

    @Test
    void asksTheNameServerForNoLevelOfAFleet() throws Exception {
        TopicList existing = new TopicList();
        existing.setTopicList(Set.of("default", "SN-made-1"));
        names.answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> {
            RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
            response.setBody(existing.encode());
            return response;
        });
        names.routes(Map.of("broker-a", a.address(), "broker-b", b.address()));
        createsTopics(a);
        createsTopics(b);
        TopicRules rules = new TopicRules(true, 1, 0, Set.of(), Duration.ofSeconds(5));
        TopicDirectory directory = new TopicDirectory(cluster, rules, "default", Set.of("default"), meters);
        done(cluster.routes().topics());
        TopicQueues shared = done(directory.resolve("default"));
        int before = routesAsked();

        for (int number = 0; number < 2_000; number++) {
            assertThat(done(directory.resolve("SN" + number))).isEqualTo(shared);
        }

        assertThat(routesAsked()).isEqualTo(before);
        assertThat(done(directory.resolve("SN-made-1")).writable())
                .extracting(QueueAddress::topic)
                .containsOnly("SN-made-1");
    }

    @Test
    void aTopicStaysListedUntilAllBrokersLackIt() throws Exception {
        createsTopics(a);
        b.answers(RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        list("default", TOPIC);
        await().atMost(20, SECONDS).until(() -> {
            list("default");
            assertThat(topics.isMissing(TOPIC)).isFalse();
            return Collections.frequency(b.asked(), RequestCode.GET_TOPIC_STATS_INFO) > 1;
        });

        createsTopics(b);
        await().atMost(20, SECONDS).until(() -> {
            list("default");
            return topics.isMissing(TOPIC);
        });
    }

    @Test
    void aMessageWhoseTimeIsHalfOverWaitsOnlyForATopicThatExists() throws Exception {
        names.routes(Map.of("broker-a", a.address(), "broker-b", b.address()));
        list("default", TOPIC);
        TopicQueues shared = done(topics.resolve("default"));
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC, request -> ScriptedServer.code(ResponseCode.SYSTEM_BUSY, "busy"));
        createsTopics(a);
        createsTopics(b);

        assertThatThrownBy(() -> done(topics.resolveInTime("SN1", SECONDS.toNanos(60))))
                .hasMessageContaining("busy");
        assertThat(done(topics.resolveInTime("SN1", SECONDS.toNanos(4)))).isEqualTo(shared);
        assertThatThrownBy(() -> done(topics.resolveInTime(TOPIC, SECONDS.toNanos(4))))
                .hasMessageContaining("busy");
    }

    @Test
    void tellsOfDivertedMessagesWhenTheirTopicAppears() throws Exception {
        TopicDirectory directory =
                new TopicDirectory(cluster, TestSettings.topicRules(false), "default", Set.of("default"), meters);
        TopicQueues shared = done(directory.resolve("default"));
        names.answers(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        createsTopics(a);
        createsTopics(b);
        list("default");
        assertThat(done(directory.resolve("late"))).isEqualTo(shared);
        assertThat(cluster.strays().problems(topic -> false)).isEmpty();

        list("default", "late");
        directory.refresh();

        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(cluster.strays().problems(topic -> false))
                        .singleElement()
                        .asString()
                        .contains("topics open late --bring"));
    }

    private void list(String... existing) throws Exception {
        TopicList list = new TopicList();
        list.setTopicList(Set.of(existing));
        names.answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> {
            RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
            response.setBody(list.encode());
            return response;
        });
        done(cluster.routes().topics());
    }

    @Test
    void doesNotCreateATopicThatAnotherClusterHas() throws Exception {
        names.lists("one", Map.of("broker-a", a.address()), "two", Map.of("broker-b", b.address()));
        names.routes(Map.of("broker-b", b.address()));
        a.answers(
                RequestCode.GET_TOPIC_STATS_INFO, request -> ScriptedServer.code(ResponseCode.TOPIC_NOT_EXIST, "none"));
        a.answers(RequestCode.UPDATE_AND_CREATE_TOPIC, request -> ScriptedServer.code(ResponseCode.SUCCESS, ""));
        ClusterAccess one = new ClusterAccess("one", "", "", ClusterAccess.Tls.NONE);
        InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
        try (Cluster chosen = TestClusters.of(List.of(names.address()), one, metadata, scheduler, meters)) {
            done(chosen.start(60_000));
            TopicDirectory directory =
                    new TopicDirectory(chosen, TestSettings.topicRules(true), "default", Set.of("default"), meters);

            assertThat(done(directory.resolve(TOPIC)).writable())
                    .extracting(QueueAddress::topic)
                    .containsExactly("default");
            assertThat(a.asked()).as("only the default topic").containsOnlyOnce(RequestCode.UPDATE_AND_CREATE_TOPIC);
        }
    }

    private int routesAsked() {
        return (int) names.asked().stream()
                .filter(code -> code == RequestCode.GET_ROUTEINFO_BY_TOPIC)
                .count();
    }

    private List<String> brokers() {
        TopicQueues known = topics.known(TOPIC);
        return known == null
                ? List.of()
                : known.writable().stream().map(queue -> queue.broker().name()).toList();
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
