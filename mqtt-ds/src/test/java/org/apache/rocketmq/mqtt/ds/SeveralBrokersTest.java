// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Waiting;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;
import org.apache.rocketmq.mqtt.ds.send.BrokerChoice;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Two masters, one with a slave, each in its own process. The one with the name server stays up; the other one is
 * paused or killed, and returns.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
final class SeveralBrokersTest {

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final CountingMeters meters = new CountingMeters();

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @TempDir
    private Path folder;

    @Test
    void readsFromASlaveAndStoresOnTheOtherBrokerWhenAMasterIsDown() throws Exception {
        EmbeddedProcess staying = open.add(new EmbeddedProcess(folder.resolve("a")));
        EmbeddedProcess dying = open.add(staying.joined(
                folder.resolve("b"),
                "broker-b",
                "slaveReadEnable=true",
                "accessMessageInMemoryMaxRatio=0",
                "haListenPort=" + FreePorts.one()));
        EmbeddedProcess slave = open.add(staying.joined(
                folder.resolve("s"),
                "broker-b",
                "brokerRole=SLAVE",
                "brokerId=1",
                "slaveReadEnable=true",
                "haListenPort=" + FreePorts.one()));
        staying.start();
        DataServer server = server(staying);
        append(server, "t/early", "made while there is one broker").get(20, SECONDS);
        dying.start();
        slave.start();

        TopicFilter filter = new TopicFilter("t/#");
        routes.add(filter);
        StartPoint from =
                server.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        awaitBothBrokers(from, filter, server);
        String atDying = topicAt("broker-b", filter, from, server);

        // messages without a reader when the broker is killed
        CompletableFuture.allOf(IntStream.range(0, 200)
                        .mapToObj(i -> append(server, atDying, "backlog " + i))
                        .toArray(CompletableFuture<?>[]::new))
                .get(60, SECONDS);
        append(server, atDying, "stored").get(20, SECONDS);
        appendOnce(server, atDying, "once", "key-once").get(20, SECONDS);
        Brokers.Ends ends = open.add(new Brokers.Ends());
        await("the slave has all messages")
                .atMost(20, SECONDS)
                .until(() -> ends.of(slave.brokerAddr()) >= ends.of(dying.brokerAddr()));
        readFromSuggestedSlave(filter, from, server);
        long advised = meters.count("mqtt_slave_reads");
        Replays replays = open.add(server.openReplays(new ReplaySettings(1, 100_000, 25, 1 << 20)));
        Replays.Replay replay =
                Objects.requireNonNull(replays.open(filter, new ClientId("c"), ReplayPosition.since(0)));
        List<String> replayed = new ArrayList<>();
        replayUpTo("backlog 0", replay, replayed);
        dying.kill();
        append(server, atDying, "elsewhere").get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> {
            append(server, atDying, "more").get(20, SECONDS);
            return meters.count("mqtt_store_rehashed") > 0;
        });
        Subscriber back = open.add(Subscriber.resuming(filter, from, server));
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(back.payloads()).contains("stored", "once", "elsewhere"));
        assertThat(meters.count("mqtt_slave_reads")).isGreaterThan(advised);
        appendOnce(server, atDying, "once", "key-once", true).get(20, SECONDS); // found on the slave
        replayUpTo("elsewhere", replay, replayed); // the slave may not know the topic yet

        dying.start();
        awaitStoredAtB(server, atDying, back);
        assertThat(back.payloads()).containsOnlyOnce("once");
        append(server, atDying, "last").get(20, SECONDS);
        replayUpTo("last", replay, replayed);
        assertThat(replayed)
                .filteredOn(payload -> payload.startsWith("backlog"))
                .isEqualTo(IntStream.range(0, 200).mapToObj(i -> "backlog " + i).toList());
        assertThat(replayed).containsOnlyOnce("stored", "once");
    }

    private static void replayUpTo(String last, Replays.Replay replay, List<String> payloads) throws Exception {
        while (!payloads.contains(last)) {
            replay.next()
                    .toCompletableFuture()
                    .get(60, SECONDS)
                    .entries()
                    .forEach(entry ->
                            payloads.add(entry.message().message().payload().utf8()));
        }
    }

    @Test
    void storesOnTheOtherBrokerWhenOneHangsExceptMessagesThatItMayHaveStored() throws Exception {
        EmbeddedProcess staying = open.add(new EmbeddedProcess(folder.resolve("a")));
        staying.begin();
        staying.awaitReady();
        EmbeddedProcess hanging = open.add(staying.joined(folder.resolve("b"), "broker-b"));
        hanging.start();
        DataServer server = server(staying);
        TopicFilter filter = new TopicFilter("t/#");
        routes.add(filter);
        StartPoint from =
                server.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        publishOnEach(server, "warm");
        Subscriber all = open.add(Subscriber.resuming(filter, from, server));
        await().atMost(20, SECONDS)
                .until(() ->
                        all.arrived().stream().anyMatch(each -> each.broker().equals("broker-b")));
        String there = topicAt("broker-b", filter, from, server);

        awaitStoredAtB(server, there, all); // on a busy machine it may have been left out before
        long outages = meters.count("mqtt_broker_outages");
        hanging.pause();
        CompletableFuture<Void> once = appendOnce(server, there, "once", "key");
        CompletableFuture<Void> behind = append(server, there, "behind");
        await().atMost(20, SECONDS).until(() -> meters.count("mqtt_broker_outages") > outages);
        append(server, there, new ClientId("other"), "elsewhere").get(20, SECONDS);
        assertThat(once).as("may be stored").isNotDone();
        assertThat(behind).as("waits, to keep the order").isNotDone();
        hanging.resume();
        once.get(30, SECONDS);
        behind.get(30, SECONDS);
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(all.payloads()).contains("once", "behind", "elsewhere"));
        assertThat(all.payloads()).containsOnlyOnce("once").containsOnlyOnce("behind");
    }

    @Test
    void cutsTheLogsWhenABrokerJoinsAndWhenItIsDrained() throws Exception {
        EmbeddedProcess first = open.add(new EmbeddedProcess(folder.resolve("a")));
        first.start();
        DataServer server = server(first);
        Subscriber all = open.add(Subscriber.to("t/#", routes, server));
        publishOnEach(server, "0");

        EmbeddedProcess second = open.add(first.joined(folder.resolve("b"), "broker-b"));
        second.start();
        awaitChanges(1);
        publishOnEach(server, "1");
        makeReadOnly(second);
        awaitChanges(2);
        publishOnEach(server, "2");

        await().atMost(20, SECONDS).until(() -> all.arrived().size() == 3 * 16);
        assertThat(all.arrived())
                .filteredOn(each -> each.broker().equals("broker-b"))
                .isNotEmpty()
                .allMatch(each -> each.message().payload().utf8().equals("1"));
        assertThat(server.queues().cuts())
                .hasSize(2)
                .allSatisfy(cut -> assertThat(cut.marks()).hasSize(2).containsKey("broker-b"));
    }

    private void awaitChanges(int count) {
        await().atMost(60, SECONDS).until(() -> meters.count("mqtt_layout_changes", "result", "done") == count);
    }

    private static void makeReadOnly(EmbeddedProcess broker) throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin();
        SdkClients.start(admin, broker.namesrvAddr());
        try {
            Properties properties = new Properties();
            properties.setProperty("brokerPermission", "4");
            admin.updateBrokerConfig(broker.brokerAddr(), properties);
        } finally {
            admin.shutdown();
        }
    }

    @Test
    void tellsOperatorsThatABrokerIsDownUntilItIsRemoved() throws Exception {
        EmbeddedProcess staying = open.add(new EmbeddedProcess(folder.resolve("a")));
        staying.start();
        EmbeddedProcess dying = open.add(staying.joined(folder.resolve("b"), "broker-b"));
        dying.start();
        DataServer server = server(staying);
        TopicFilter filter = new TopicFilter("t/#");
        routes.add(filter);
        StartPoint from = get(server.queues().startPoint(filter));
        awaitBothBrokers(from, filter, server);
        String atDying = topicAt("broker-b", filter, from, server);
        awaitStoredAtB(server, atDying, open.add(Subscriber.resuming(filter, from, server)));
        get(appendOnce(server, atDying, "once", "key"));
        String id = server.archive().idOf(new TopicName(atDying), "key");
        await().atMost(20, SECONDS).until(() -> get(server.archive().find(id)).isPresent());
        QueueName queue = server.queues().queueOf(filter);

        dying.kill();
        assertNamesBrokerB(server.archive().find(id));
        assertNamesBrokerB(server.archive().lastRetained(new TopicName(atDying)));
        await("the name server has noticed it")
                .atMost(60, SECONDS)
                .until(() -> server.brokers().size() == 1);
        assertNamesBrokerB(server.archive().find(id));
        assertNamesBrokerB(server.archive().lastRetained(new TopicName(atDying)));
        assertNamesBrokerB(server.inspector().startAt(queue, Long.MAX_VALUE));
        Waiting counted = get(server.inspector().waitingAtLeast(queue, from));
        assertThat(counted.messages()).isPositive();
        assertThat(counted.isComplete()).isFalse();

        DataServer startedMeanwhile = server(staying);
        assertNamesBrokerB(startedMeanwhile.archive().find(id));
        assertThat(awayBrokers(startedMeanwhile)).singleElement().asString().contains("brokers forget broker-b");

        assertThat(server.forgetBroker("broker-b")).isTrue();
        assertThat(awayBrokers(server(staying))).as("after a restart").isEmpty();
        await("a gateway that was not told")
                .atMost(20, SECONDS)
                .until(() -> awayBrokers(startedMeanwhile).isEmpty());
        assertThat(get(server.archive().find(id))).isEmpty();
        assertThat(get(server.inspector().waiting(queue, from)).isComplete()).isTrue();
    }

    private static <T> T get(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(20, SECONDS);
    }

    private static void assertNamesBrokerB(CompletionStage<?> answer) {
        assertThatThrownBy(() -> get(answer))
                .cause()
                .hasMessageStartingWith("broker broker-b does not answer")
                .hasMessageNotContaining("Exception");
    }

    private static void awaitStoredAtB(DataServer server, String topic, Subscriber subscriber) {
        await("broker-b stores its topics again").atMost(60, SECONDS).until(() -> {
            append(server, topic, "home").get(20, SECONDS);
            return subscriber.arrived().stream()
                    .anyMatch(each -> each.broker().equals("broker-b")
                            && each.message().payload().utf8().equals("home"));
        });
    }

    /** With these settings, the master suggests the slave for all but the newest messages. */
    @SuppressWarnings("try") // one subscriber is only held
    private void readFromSuggestedSlave(TopicFilter filter, StartPoint from, DataServer server) throws Exception {
        // The window of the first starts at the end. It closes with both, so that later subscribers must read again.
        try (var _ = Subscriber.to(filter.value(), routes, server);
                Subscriber behind = Subscriber.resuming(filter, from, server)) {
            await("old messages are read from the slave")
                    .atMost(20, SECONDS)
                    .until(() -> meters.count("mqtt_slave_reads") > 0);
            await().atMost(20, SECONDS)
                    .until(() -> behind.payloads().containsAll(List.of("backlog 0", "backlog 199", "stored", "once")));
            assertThat(behind.payloads()).containsOnlyOnce("backlog 0").containsOnlyOnce("backlog 199");
        }
    }

    private void publishOnEach(DataServer server, String payload) {
        IntStream.range(0, 16)
                .mapToObj(i -> append(server, "t/" + i, payload))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void awaitBothBrokers(StartPoint from, TopicFilter filter, DataServer server) {
        try (Subscriber all = Subscriber.resuming(filter, from, server)) {
            await("topics are created on the new broker, and it gets its share")
                    .atMost(30, SECONDS)
                    .until(() -> {
                        publishOnEach(server, "warm");
                        Set<String> brokers = all.arrived().stream()
                                .map(Subscriber.Arrived::broker)
                                .collect(Collectors.toSet());
                        return all.received().size() >= 16 && brokers.size() == 2;
                    });
        }
    }

    private String topicAt(String broker, TopicFilter filter, StartPoint from, DataServer server) {
        try (Subscriber all = Subscriber.resuming(filter, from, server)) {
            await().atMost(20, SECONDS)
                    .until(() -> all.arrived().stream()
                            .anyMatch(each -> each.broker().equals(broker)));
            return all.arrived().stream()
                    .filter(each -> each.broker().equals(broker))
                    .findFirst()
                    .orElseThrow()
                    .message()
                    .topic()
                    .value();
        }
    }

    private DataServer server(EmbeddedProcess rocketMq) {
        TestSettings settings = new TestSettings(rocketMq.namesrvAddr());
        DataServer server = open.add(new DataServer(
                settings.brokerChoice(BrokerChoice.TOPIC)
                        .storeTimeout(Duration.ofSeconds(60))
                        .refreshInterval(Duration.ofMillis(300))
                        .build(),
                TestSettings.singleNode(routes, metadata, metadata),
                open.scheduler(),
                new PauseDetector(),
                Tracer.NONE,
                meters));
        server.start(Duration.ofSeconds(20));
        return server;
    }

    private static CompletableFuture<Void> append(DataServer server, String topic, String payload) {
        return append(server, topic, new ClientId("device"), payload);
    }

    private static CompletableFuture<Void> append(DataServer server, String topic, ClientId client, String payload) {
        return server.store().append(message(topic, client, payload)).toCompletableFuture();
    }

    private static CompletableFuture<Void> appendOnce(DataServer server, String topic, String payload, String key) {
        return appendOnce(server, topic, payload, key, false);
    }

    private static CompletableFuture<Void> appendOnce(
            DataServer server, String topic, String payload, String key, boolean again) {
        return server.store()
                .appendOnce(message(topic, new ClientId("device"), payload), key, again, () -> true)
                .toCompletableFuture();
    }

    private static Message message(String topic, ClientId client, String payload) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.EXACTLY_ONCE, false, client);
    }

    private static List<String> awayBrokers(DataServer server) {
        return server.problems().stream()
                .filter(problem -> problem.cause() == BrokerProblem.Cause.AWAY)
                .map(BrokerProblem::text)
                .toList();
    }
}
