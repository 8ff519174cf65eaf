// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.CreatedTopics;
import org.apache.rocketmq.mqtt.ds.broker.OpenTopics;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.SendCalls;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.format.Brought;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.ds.internal.TopicAccess;
import org.apache.rocketmq.mqtt.ds.replay.LogReplays;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.namesrv.PutKVConfigRequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Topics that no gateway created. */
final class OtherTopicsTest {

    private final String name = "t" + UUID.randomUUID().toString().replace("-", "");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final String nameServer = SharedRocketMq.get().namesrvAddr();
    private final Cluster other =
            TestClusters.of(List.of(nameServer), TestSettings.OPEN, metadata, scheduler, new CountingMeters());
    private final TopicAccess access =
            new TopicAccess(TopicAccess.Others.CLOSED_IF_NEW, Set.of(name + "list*"), Set.of());

    @AfterEach
    void stop() {
        other.close();
        scheduler.close();
    }

    @Test
    void devicesReachOnlyCreatedAndListedTopics() throws Exception {
        String foreign = name + "foreign";
        String listed = name + "listed";
        String created = name + "created";
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(foreign, "old");
        send(listed, "old");
        try (DataServer server = start();
                Subscriber subscriber = Subscriber.to("+/" + name, routes, server)) {
            for (String topic : List.of(foreign, listed, created)) {
                Message message = new Message(
                        new TopicName(topic + "/" + name),
                        Payload.ofUtf8("device"),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("device"));
                done(server.store().appendOnce(message, topic, true, () -> true));
                send(topic, topic);
            }

            await().atMost(30, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads())
                            .containsExactlyInAnyOrder("device", "device", "device", listed, created));
            assertThat(messagesIn(foreign)).isEqualTo(2);
            assertThat(messagesIn(listed)).isEqualTo(3);
            assertThat(messagesIn(created)).isEqualTo(2);
            assertThat(replay(server, foreign, "device")).containsExactly("device");
            assertThat(server.search().keyThatOpens(foreign)).contains("openTopics");
            assertThat(done(other.openTopics().allows(created)))
                    .as("at another gateway")
                    .isTrue();
        }
    }

    @Test
    void aClosedTopicInUseIsAProblemUntilItIsOpened() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "old");
        try (DataServer server = start()) {
            assertThat(server.topicProblems()).isEmpty();
            try (Subscriber subscriber = Subscriber.to(name + "/#", routes, server)) {
                send(name, "command");
                assertThat(server.topicProblems()).singleElement().asString().contains("mqttctl topics open " + name);

                done(server.topicDecisions().open(name));
                publish(server, "reading");

                assertThat(server.topicProblems()).isEmpty();
                await().atMost(30, TimeUnit.SECONDS).untilAsserted(() -> {
                    assertThat(subscriber.payloads()).containsExactlyInAnyOrder("command", "reading");
                    assertThat(messagesIn(name)).isEqualTo(3);
                });
            }
            assertThat(done(other.openTopics().allows(name))).isTrue();
            assertThat(server.topicDecisions().mayReachDevices("SCHEDULE_TOPIC_XXXX"))
                    .isFalse();
            assertThat(server.topicDecisions().mayReachDevices("a/#")).isFalse();
        }
    }

    @Test
    void aTopicThatADeviceCreatedPassesOnlyAddressedMessagesUntilItIsOpened() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        try (DataServer server = start();
                Subscriber subscriber = Subscriber.to(name + "/#", routes, server)) {
            publish(server, "reading");
            send(name, "record", Map.of());
            send(name, "retained record", Map.of(MessageProperties.RETAIN, "true"));
            send(name, "command");

            await().atMost(30, TimeUnit.SECONDS).untilAsserted(() -> {
                assertThat(subscriber.payloads()).containsExactly("reading", "command");
                assertThat(meters.discarded("feed_no_address")).isEqualTo(2);
                assertThat(server.topicProblems())
                        .singleElement()
                        .asString()
                        .contains("2 skipped", "topics open " + name, "topics close " + name);
            });
            assertThat(meters.count("mqtt_feed_retained")).isZero();
            assertThat(replay(server, name, "command")).containsExactly("reading", "command");

            done(server.topicDecisions().open(name));
            send(name, "broadcast", Map.of());

            assertThat(server.topicProblems()).isEmpty();
            await().atMost(30, TimeUnit.SECONDS)
                    .untilAsserted(
                            () -> assertThat(subscriber.payloads()).containsExactly("reading", "command", "broadcast"));
        }
    }

    @Test
    void onlyATopicThatADeviceCreatedAfterTheUpgradeNeedsAddresses() throws Exception {
        done(metadata.saveIf(Map.of(), Map.of("topic-own/" + name + "old", 1L, "topic/" + name + "older", 1L)));
        OpenTopics topics = other.openTopics();
        done(topics.start(access));
        done(other.start(60_000));
        done(topics.open(name + "opened"));
        await().atMost(30, TimeUnit.SECONDS).until(() -> done(other.routes().isGone(name)));
        List<String> kinds = List.of("old", "older", "opened", "listed", "new");

        for (String kind : kinds) {
            done(topics.create(name + kind, () -> CompletableFuture.completedStage(kind)));
        }

        assertThat(kinds)
                .filteredOn(kind -> {
                    MessageExt record = new MessageExt();
                    record.setTopic(name + kind);
                    return !topics.reachesDevices(record);
                })
                .containsExactly("new");
    }

    @Test
    void bringsTheMessagesOfTheTimeInWhichATopicWasClosedOnce() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "of the service");
        try (DataServer server = start()) {
            publish(server, "1");
            publish(server, "2");
            done(server.topicDecisions().close(name));
            assertThat(server.topicProblems()).isEmpty();

            done(server.topicDecisions().openAndBring(name));
            awaitCopies(server, "1", "2");
            publish(server, "open");
            done(server.topicDecisions().close(name));
            publish(server, "3");
            assertThat(messagesIn(name)).isEqualTo(4);

            done(server.topicDecisions().openAndBring(name));
            awaitCopies(server, "1", "2", "3");
            assertThat(replay(server, name, "3")).containsExactly("of the service", "1", "2", "open", "3");
            assertThat(done(server.search().ofTopic(new TopicName(name + "/1"), Long.MAX_VALUE, 10))
                            .entries())
                    .hasSize(4);
        }
    }

    private void awaitCopies(DataServer server, String... payloads) {
        await().atMost(30, TimeUnit.SECONDS).untilAsserted(() -> {
            TopicQueues queues = done(other.routes().queues(name)).orElseThrow();
            QueueAddress ofDevice = Objects.requireNonNull(queues.home((name + "/1").hashCode()));
            assertThat(done(other.calls().pullLatest(ofDevice, 0, 32, 0)).messages())
                    .filteredOn(Brought::isCopy)
                    .allMatch(copy -> copy.getTags().equals(MessageProperties.DEVICE_TAG))
                    .allMatch(copy -> "device".equals(copy.getProperty(MessageProperties.CLIENT_ID)))
                    .extracting(copy -> Payload.of(copy.getBody()).utf8())
                    .containsExactly(payloads);
            assertThat(server.topicProblems()).isEmpty();
        });
    }

    @Test
    void aRestartDoesNotForgetDivertedMessages() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "of the service");
        try (DataServer server = start()) {
            publish(server, "reading");
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> !done(metadata.load("topic-diverted/" + name)).isEmpty());
        }

        done(other.routes().topics());
        done(other.openTopics().refresh());

        assertThat(other.strays().problems(topic -> false))
                .singleElement()
                .asString()
                .contains("topics open " + name + " --bring", "topics close " + name);
    }

    private void publish(DataServer server, String payload) throws Exception {
        Message message = new Message(
                new TopicName(name + "/1"), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, new ClientId("device"));
        done(server.store().appendOnce(message, name + payload, false, () -> true));
    }

    @Test
    void aTopicIsOpenWhileTheNameServersKeyListsIt() throws Exception {
        String later = name + "later";
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "old");
        send(later, "old");
        setFirstTopics(name);
        try (DataServer server = start();
                Subscriber subscriber = Subscriber.to(later + "/#", routes, server)) {
            assertThat(storesIn(name, server)).isTrue();
            assertThat(storesIn(later, server)).isFalse();

            setFirstTopics(later);
            send(later, "command");

            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> subscriber.payloads().contains("command"));
            await().atMost(30, TimeUnit.SECONDS).until(() -> storesIn(later, server));
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> server.search().keyThatOpens(name).isPresent() && !storesIn(name, server));
        }
    }

    @Test
    void theNameServersKeyOpensATopicOnlyWhenTheUpgradeIsFinished() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "old");
        setFirstTopics(name);
        try (TestGateways gateways = new TestGateways(settings ->
                settings.topicAccess(access).withSlashesInDefaultTopic().refreshInterval(Duration.ofMillis(200)))) {
            gateways.cluster().join("old", EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6));
            DataServer server = gateways.start("new").server;
            assertThat(storesIn(name, server)).isFalse();

            gateways.cluster().kill("old");

            await().atMost(30, TimeUnit.SECONDS).until(() -> storesIn(name, server));
        }
    }

    @Test
    void aTopicThatIsListedLateStillOffersItsDivertedMessages() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));
        send(name, "old");
        try (DataServer server = start()) {
            publish(server, "reading");
            setFirstTopics(name);
            await().atMost(30, TimeUnit.SECONDS).until(() -> storesIn(name, server));
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() -> !done(metadata.load("topic-diverted/" + name)).isEmpty());
        }

        done(other.firstTopics().read());
        done(other.routes().topics());
        done(other.openTopics().refresh());

        assertThat(other.strays().problems(topic -> false))
                .singleElement()
                .asString()
                .contains("lacks earlier messages", "topics open " + name + " --bring");
    }

    @Test
    void theNameServersKeyClosesNoOtherTopic() throws Exception {
        done(metadata.saveIf(Map.of(), Map.of("broker/a/mark", 1L)));
        setFirstTopics(name + "listed");
        done(other.firstTopics().read());

        done(other.openTopics().start(new TopicAccess(TopicAccess.Others.CLOSED_IF_NEW, Set.of(), Set.of())));

        assertThat(other.openTopics().isNamed(name + "listed")).isTrue();
        assertThat(done(other.openTopics().allows(name))).isTrue();
    }

    private void setFirstTopics(String topics) throws Exception {
        PutKVConfigRequestHeader header = new PutKVConfigRequestHeader();
        header.setNamespace("LMQ");
        header.setKey("ALL_FIRST_TOPICS");
        header.setValue(topics);
        try (AsyncRemotingClient client = new AsyncRemotingClient(
                Host.system(), Network.system(), List.of(nameServer), TestSettings.OPEN.credentials(), address -> {})) {
            assertThat(done(client.callNameServer(RequestCode.PUT_KV_CONFIG, header, 20_000))
                            .getCode())
                    .isEqualTo(ResponseCode.SUCCESS);
        }
    }

    /** Whether the next message of a device is in the RocketMQ topic of its first level. */
    private boolean storesIn(String topic, DataServer server) throws Exception {
        String key = UUID.randomUUID().toString();
        Message reading = new Message(
                new TopicName(topic + "/1"),
                Payload.ofUtf8("reading"),
                Qos.AT_LEAST_ONCE,
                false,
                new ClientId("device"));
        done(server.store().appendOnce(reading, key, true, () -> true));
        String fallback = new TestSettings(nameServer).build().defaultParentTopic();
        await().atMost(30, TimeUnit.SECONDS).until(() -> has(topic, key) || has(fallback, key));
        return has(topic, key);
    }

    private boolean has(String topic, String key) throws Exception {
        return !done(other.calls()
                        .keys()
                        .findAll(other.brokers().iterator().next(), topic, MessageCodec.uniqueKeyOf(key)))
                .isEmpty();
    }

    @Test
    void anUpgradeClosesNothingUntilTheOperatorDoes() throws Exception {
        done(metadata.saveIf(Map.of(), Map.of("broker/a/mark", 1L, CreatedTopics.PREFIX + "earlier", 1L)));
        OpenTopics topics = other.openTopics();

        done(topics.start(new TopicAccess(TopicAccess.Others.CLOSED_IF_NEW, Set.of(), Set.of())));
        assertThat(done(topics.allows(name))).isTrue();
        assertThat(topics.warning()).isPresent();

        done(topics.start(new TopicAccess(TopicAccess.Others.CLOSED, Set.of(), Set.of())));
        assertThat(done(topics.allows(name))).isFalse();
        assertThat(done(topics.allows("earlier"))).isTrue();
    }

    @Test
    void theGatewaysOwnTopicsAreNoListThatClosesTheOthers() throws Exception {
        done(metadata.saveIf(Map.of(), Map.of("broker/a/mark", 1L)));
        OpenTopics topics = other.openTopics();
        TopicAccess withoutList = new TopicAccess(TopicAccess.Others.CLOSED_IF_NEW, Set.of(), Set.of());

        done(topics.start(withoutList.alsoOpen(Set.of("MQTT_DISPATCH"))));

        assertThat(done(topics.allows(name))).isTrue();
        assertThat(topics.warning()).isPresent();
    }

    @Test
    void aListClosesTheOtherTopicsOfAnInstallationThatIsNotNew() throws Exception {
        done(metadata.saveIf(Map.of(), Map.of("broker/a/mark", 1L)));
        OpenTopics topics = other.openTopics();

        done(topics.start(access));

        assertThat(done(topics.allows(name))).isFalse();
        assertThat(done(topics.allows(name + "listed"))).isTrue();
        assertThat(topics.warning()).isEmpty();
    }

    @Test
    void aRefusedCreationLeavesTheNameToOthers() throws Exception {
        done(other.openTopics().start(access));
        done(other.start(60_000));

        assertThatThrownBy(() -> done(other.openTopics()
                        .create(
                                name,
                                () -> CompletableFuture.failedStage(
                                        new GatewayException(GatewayException.Category.REFUSED, "no right")))))
                .hasMessageContaining("no right");

        assertThat(done(other.openTopics().allows(name))).isFalse();
    }

    private DataServer start() {
        DataServer server = new DataServer(
                new TestSettings(nameServer)
                        .topicAccess(access)
                        .refreshInterval(Duration.ofSeconds(1))
                        .build(),
                TestSettings.singleNode(routes, metadata, metadata),
                scheduler,
                new PauseDetector(),
                Tracer.NONE,
                meters);
        server.start(Duration.ofSeconds(20));
        return server;
    }

    /** As a service. The broker creates a missing topic. */
    private void send(String topic, String body) throws Exception {
        send(topic, body, Map.of(MessageProperties.TOPIC, topic + "/" + name));
    }

    private void send(String topic, String body, Map<String, String> own) throws Exception {
        QueueAddress queue = new QueueAddress(other.brokers().iterator().next(), topic, 0);
        Map<String, String> properties = new HashMap<>(own);
        properties.put(MessageProperties.UNIQUE_KEY, MessageClientIDSetter.createUniqID());
        await().atMost(30, TimeUnit.SECONDS).until(() -> queue.broker().hasFirstMark());
        assertThat(done(other.calls()
                                .sends()
                                .send(queue, new SendCalls.Content(properties, Payload.ofUtf8(body)), 20_000))
                        .isStored())
                .isTrue();
        await().atMost(30, TimeUnit.SECONDS)
                .until(() -> done(other.routes().queues(topic)).isPresent());
    }

    private long messagesIn(String topic) throws Exception {
        long count = 0;
        for (QueueAddress queue :
                done(other.routes().queues(topic)).orElseThrow().readable()) {
            count += done(other.calls().maxOffset(queue));
        }
        return count;
    }

    /** The payloads up to the last one. */
    private List<String> replay(DataServer server, String topic, String last) throws Exception {
        try (LogReplays replays = server.openReplays(new ReplaySettings(1, 1_000_000, 100, 1 << 24))) {
            Replays.Replay replay = Objects.requireNonNull(
                    replays.open(new TopicFilter(topic + "/#"), new ClientId("reader"), ReplayPosition.since(0)));
            List<String> payloads = new ArrayList<>();
            while (!payloads.contains(last)) {
                done(replay.next())
                        .entries()
                        .forEach(entry ->
                                payloads.add(entry.message().message().payload().utf8()));
            }
            return payloads;
        }
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
}
