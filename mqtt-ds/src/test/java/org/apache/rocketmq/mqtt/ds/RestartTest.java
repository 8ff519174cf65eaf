// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery.Queued;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Data servers that run one after another with the same metadata: a gateway that restarts. The tests run beside each
 * other, but the class does not run beside others that use the shared broker.
 */
final class RestartTest {

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final CountingMeters meters = new CountingMeters();

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @TempDir
    private Path folder;

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void deliversBackendMessagesOfTheDowntimeToResumedSessions() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        DataServer first = server(nameServer, metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        Subscriber before = open.add(Subscriber.resuming(filter, from, first));
        send(service, belowTopic("before"));
        await().atMost(20, SECONDS).until(() -> before.received().size() == 1);
        before.close();
        first.close();

        IntStream.range(0, 20).forEach(i -> send(service, belowTopic("away " + i)));
        DataServer second = server(nameServer, metadata);
        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        await().atMost(20, SECONDS).until(() -> back.received().size() >= 21);
        send(service, belowTopic("after"));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("after"));
        assertThat(back.payloads()).hasSize(22).doesNotHaveDuplicates().contains("away 0", "away 19");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void readsTheTopicThatASubscribedLevelGotDuringTheDowntime() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        TopicFilter filter = new TopicFilter(topic);
        DataServer first = server(nameServer, metadata);
        routes.add(filter);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        first.close();
        send(service(nameServer), "first in a new topic");
        Subscriber back = open.add(Subscriber.resuming(filter, from, server(nameServer, metadata)));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("first in a new topic"));
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void readsATopicCreatedDuringTheDowntimeFromItsStart() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        // Must match no message of another test: gateways with separate metadata would store their copies under one
        // key.
        TopicFilter filter = new TopicFilter("+/" + topic);
        routes.add(filter);
        DataServer first = server(nameServer, metadata);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        first.close();
        send(service, belowTopic("first in a new topic"));
        retain(service, topic + "/retained", "kept", false);
        DataServer second = server(nameServer, metadata);
        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("first in a new topic"));
        await().atMost(20, SECONDS).untilAsserted(() -> assertThat(retained()).containsExactly("kept"));
        routes.remove(filter);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void doesNotDispatchMessagesAgainAfterACrash() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        DataServer crashing = server(nameServer, metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                crashing.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        Subscriber before = open.add(Subscriber.resuming(filter, from, crashing));
        send(service, belowTopic("first"));
        await().atMost(20, SECONDS).until(() -> before.received().size() == 1);
        await().atMost(20, SECONDS)
                .until(() -> bookmarks().entrySet().stream()
                        .anyMatch(entry ->
                                entry.getKey().startsWith("feed/routed/" + topic + "/") && entry.getValue() == 1));
        Map<String, Long> asOfTheCrash = bookmarks();
        IntStream.range(0, 20).forEach(i -> send(service, belowTopic("dispatched " + i)));
        await().atMost(20, SECONDS).until(() -> before.received().size() == 21);
        before.close();
        crashing.close();

        InMemoryMetadata restored = new InMemoryMetadata(routes);
        restored.saveIf(Map.of(), asOfTheCrash);
        DataServer second = server(nameServer, restored);
        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        send(service, belowTopic("after"));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("after"));
        assertThat(back.payloads()).hasSize(22).doesNotHaveDuplicates();
        await().atMost(20, SECONDS)
                .untilAsserted(() ->
                        assertThat(meters.count("mqtt_store_searches_found")).isPositive());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void theFirstSubscriberGetsAValueThatWasBeingRetainedAlsoAfterARestart() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> subscribed = new CompletableFuture<>();
        DataServer first = server(nameServer, metadata, new RetainedStore() {
            @Override
            public CompletionStage<Put> put(Message message, Origin origin, Precedence precedence) {
                if (!message.topic().firstLevel().equals(topic)) {
                    return metadata.put(message, origin, precedence);
                }
                begun.complete(null);
                return subscribed
                        .thenCompose(now -> metadata.put(message, origin, precedence))
                        .thenApply(withoutRevision -> new Put(1, false));
            }

            @Override
            public int sequenceOf(TopicName name) {
                return 0;
            }

            @Override
            public CompletionStage<Page> find(TopicFilter filter, TopicName after, int maxBytes, long asOf) {
                return metadata.find(filter, after, maxBytes);
            }
        });
        append(first, "creates the topic").get(20, SECONDS);
        DefaultMQProducer service = service(nameServer);
        retain(service, topic + "/state", "on its way", false);
        begun.get(60, SECONDS);

        TopicFilter filter = new TopicFilter(topic + "/+");
        routes.add(filter);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        Subscriber device = open.add(Subscriber.resuming(filter, from, first));
        subscribed.complete(null);
        send(service, belowTopic("later"));
        await().atMost(60, SECONDS).until(() -> device.payloads().contains("later"));
        assertThat(device.payloads()).containsExactly("on its way", "later");

        first.close();
        Subscriber back = open.add(Subscriber.resuming(filter, from, server(nameServer, metadata)));
        send(service, belowTopic("last"));
        await().atMost(60, SECONDS).until(() -> back.payloads().contains("last"));
        assertThat(back.payloads()).containsExactly("on its way", "later", "last");
    }

    /** The second gateway has none of the messages in its memory, and finds the references of the first. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void readsMessagesOfServicesThroughTheirReferencesAfterACrash() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        DataServer crashing = server(nameServer, metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                crashing.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        Subscriber before = open.add(Subscriber.resuming(filter, from, crashing));
        send(service, belowTopic("first"));
        await().atMost(20, SECONDS)
                .until(() -> bookmarks().entrySet().stream()
                        .anyMatch(entry ->
                                entry.getKey().startsWith("feed/routed/" + topic + "/") && entry.getValue() == 1));
        Map<String, Long> asOfTheCrash = bookmarks();
        MessageExt compressed = serviceMessage("x".repeat(100_000));
        Map.of(
                        "originMqttTopic",
                        topic + "/large",
                        "qosLevel",
                        "2",
                        "mqttExpirySeconds",
                        "600",
                        "mqttContentType",
                        "text")
                .forEach(compressed::putUserProperty);
        send(service, compressed);
        service.send(
                List.copyOf(IntStream.range(0, 70)
                        .mapToObj(i -> belowTopic("batch " + i))
                        .toList()),
                new MessageQueue(topic, SharedRocketMq.get().brokerName(), 0));
        await().atMost(20, SECONDS).until(() -> before.received().size() == 72);
        before.close();
        crashing.close();

        InMemoryMetadata restored = new InMemoryMetadata(routes);
        restored.saveIf(Map.of(), asOfTheCrash);
        DataServer second = server(nameServer, restored);
        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        send(service, belowTopic("after"));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("after"));

        assertThat(back.received()).hasSize(73);
        assertThat(back.received().subList(0, 72).stream()
                        .map(RestartTest::contentOf)
                        .toList())
                .isEqualTo(
                        before.received().stream().map(RestartTest::contentOf).toList());
        StoredMessage large = back.stored().stream()
                .filter(each -> each.message().payload().size() == 100_000)
                .findFirst()
                .orElseThrow();
        assertThat(large.offset()).as("it is a part of a reference").isNegative();
        assertThat(large.message().qos()).isEqualTo(Qos.EXACTLY_ONCE);
        QueueName queue = second.queues().queueOf(filter);
        assertThat(second.inspector()
                        .waiting(queue, from)
                        .toCompletableFuture()
                        .get(20, SECONDS)
                        .messages())
                .isEqualTo(73);
        String id = second.inspector().latest(queue, 100).toCompletableFuture().get(20, SECONDS).stream()
                .filter(entry -> entry.position() == large.commitLogOffset())
                .findFirst()
                .orElseThrow()
                .id();
        assertThat(second.archive().find(id).toCompletableFuture().get(20, SECONDS))
                .hasValueSatisfying(found -> {
                    assertThat(contentOf(found.message())).isEqualTo(contentOf(large.message()));
                    assertThat(found.position()).isEqualTo(large.commitLogOffset());
                    assertThat(found.queues()).contains(queue);
                });
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void stopsReadingATopicWithoutSubscribers() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        DataServer server = server(nameServer, metadata);
        TopicFilter filter = new TopicFilter(topic);
        Subscriber subscriber = open.add(Subscriber.to(topic, routes, server));
        send(service, "wanted");
        await().atMost(20, SECONDS).until(() -> subscriber.received().size() == 1);
        await().atMost(20, SECONDS).until(() -> hasCheckpoint());
        subscriber.close();
        routes.remove(filter);
        await().atMost(20, SECONDS).until(() -> !hasCheckpoint());
        send(service, "unwanted");
        Subscriber late = open.add(Subscriber.to(topic, routes, server));
        send(service, "wanted again");
        await().atMost(20, SECONDS).until(() -> late.payloads().contains("wanted again"));
        assertThat(late.payloads()).containsExactly("wanted again");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void storesReplacesAndDeletesRetainedMessagesOfAProducerWithoutSubscribers() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        DefaultMQProducer service = service(nameServer);
        send(service, "makes the topic");
        server(nameServer, metadata);
        retain(service, topic + "/a", "v1", false);
        retain(service, topic + "/b", "b1", false);
        retain(service, topic + "/a", "v2", false);
        await().atMost(20, SECONDS).untilAsserted(() -> assertThat(retained()).containsExactlyInAnyOrder("v2", "b1"));
        retain(service, topic + "/a", "-", true);
        await().atMost(20, SECONDS).untilAsserted(() -> assertThat(retained()).containsExactly("b1"));
        retain(service, topic + "/#/not/nameable", "x", false);
        await().atMost(20, SECONDS).until(() -> meters.count("mqtt_discard", "reason", "feed_retained_no_topic") == 1);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void continuesAfterTheBrokerDeletedALightQueue() throws Exception {
        DataServer server = server(SharedRocketMq.get().namesrvAddr(), metadata);
        TopicFilter other = new TopicFilter(topic + "/+");
        Subscriber wild = open.add(Subscriber.to(other.value(), routes, server));
        TopicFilter filter = new TopicFilter(topic + "/x");
        StartPoint from =
                server.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        Subscriber first = open.add(Subscriber.to(filter.value(), routes, server));
        for (int i = 0; i < 5; i++) {
            append(server, "m" + i).get(20, SECONDS);
        }
        await().atMost(20, SECONDS).until(() -> first.received().size() == 5);
        StoredMessage inFlight = first.stored().get(3);
        first.close();
        routes.remove(filter);
        deleteAtBroker(server.queues().queueOf(filter));

        Queued entry = new Queued(
                server.queues().queueOf(filter),
                SharedRocketMq.get().brokerName(),
                inFlight.offset(),
                inFlight.commitLogOffset());
        assertThat(server.queues().read(entry).toCompletableFuture().get(20, SECONDS))
                .as("in-flight messages can still be read")
                .hasValueSatisfying(
                        read -> assertThat(read.message().payload().utf8()).isEqualTo("m3"));
        routes.add(filter);
        Subscriber again = open.add(Subscriber.resuming(filter, from, server));
        append(server, "new").get(20, SECONDS);
        await().atMost(20, SECONDS).until(() -> again.payloads().contains("new"));
        assertThat(again.payloads()).containsExactly("new");
        assertThat(again.stored().get(0).offset()).isZero();
        await().untilAsserted(() -> assertThat(wild.payloads()).hasSize(6));
    }

    private static void deleteAtBroker(QueueName queue) throws Exception {
        DefaultMQAdminExt admin = SdkClients.admin();
        SdkClients.start(admin, SharedRocketMq.get().namesrvAddr());
        admin.deleteTopicInBroker(Set.of(SharedRocketMq.get().brokerAddr()), queue.value());
        SdkClients.inBackground(admin::shutdown);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void storesAMessageOnceWhenGatewayAndBrokerWereKilled() throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder));
        storesOnceWhenBothAreKilled(broker);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void findsAStoredMessageWithoutTheKeyIndex() throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder, "messageIndexEnable=false"));
        storesOnceWhenBothAreKilled(broker);
    }

    private void storesOnceWhenBothAreKilled(EmbeddedProcess broker) throws Exception {
        broker.start();
        DataServer first = server(broker.namesrvAddr(), metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        for (int i = 0; i < 10; i++) {
            appendOnce(first, i, false).get(20, SECONDS);
        }
        broker.kill();
        first.close();
        broker.start();
        DataServer second = server(broker.namesrvAddr(), metadata);
        for (int i = 0; i < 12; i++) {
            appendOnce(second, i, true).get(20, SECONDS);
        }
        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("once 11"));
        assertThat(back.payloads())
                .containsExactlyElementsOf(
                        IntStream.range(0, 12).mapToObj(i -> "once " + i).toList());
    }

    /** RocketMQ's checksum covers only the body, so it keeps a record whose last properties were never written. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void storesAMessageAgainThatAKilledBrokerHasWrittenInPart() throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder));
        broker.start();
        DataServer first = server(broker.namesrvAddr(), metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        appendOnce(first, 0, false).get(20, SECONDS);
        broker.kill();
        first.close();
        eraseBehindUniqueKey("once 0");

        broker.start();
        DataServer second = server(broker.namesrvAddr(), metadata);
        appendOnce(second, 0, true).get(20, SECONDS);
        appendOnce(second, 1, false).get(20, SECONDS);

        Subscriber back = open.add(Subscriber.resuming(filter, from, second));
        await().atMost(20, SECONDS).until(() -> back.payloads().contains("once 1"));
        assertThat(back.payloads()).containsExactly("once 0", "once 1");
    }

    /** Also deletes the light queues, which the broker fills only after the write. */
    private void eraseBehindUniqueKey(String payload) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        for (Path file : files) {
            if (file.toString().contains("%LMQ%")) {
                Files.delete(file);
            }
        }
        Path first = files.stream()
                .filter(file -> file.getParent().endsWith("commitlog"))
                .findFirst()
                .orElseThrow();
        try (RandomAccessFile log = new RandomAccessFile(first.toFile(), "rw")) {
            byte[] bytes = new byte[256 << 10];
            log.readFully(bytes);
            String text = new String(bytes, StandardCharsets.ISO_8859_1);
            int from = text.indexOf('\2', text.indexOf("UNIQ_KEY", text.indexOf(payload))) + 1;
            log.seek(from);
            log.write(new byte[text.indexOf('\0', from) - from]);
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void storesConcurrentMessagesOnceWhenTheBrokerIsKilled() throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder));
        broker.start();
        DataServer server = server(broker.namesrvAddr(), metadata);
        Subscriber subscriber = open.add(Subscriber.to(topic + "/#", routes, server));
        List<CompletableFuture<Void>> appends = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            appends.add(appendOnce(server, i, false));
            if (i % 100 == 50) {
                CompletableFuture<Void> some = appends.get(i - 25);
                await().atMost(60, SECONDS).until(some::isDone);
                broker.kill();
                broker.start();
            }
        }
        CompletableFuture.allOf(appends.toArray(new CompletableFuture<?>[0])).get(120, SECONDS);
        await().atMost(60, SECONDS).until(() -> subscriber.payloads().contains("once 399"));
        assertThat(subscriber.payloads())
                .containsExactlyElementsOf(
                        IntStream.range(0, 400).mapToObj(i -> "once " + i).toList());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void deliversAllMessagesOfANewDiskToSessionsWithOldPositions() throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder));
        broker.start();
        DataServer first = server(broker.namesrvAddr(), metadata);
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        for (int i = 0; i < 50; i++) {
            appendOnce(first, i, false).get(20, SECONDS);
        }
        StartPoint position =
                first.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        first.close();
        broker.kill();
        broker.forgetData();
        broker.start();
        String large = "x".repeat(4_000); // not compressed
        DefaultMQProducer service = service(broker.namesrvAddr());
        IntStream.range(0, 20).forEach(i -> send(service, large)); // the new log is longer than the old one

        DataServer second = server(broker.namesrvAddr(), metadata);
        append(second, "new 0").get(60, SECONDS);
        append(second, "new 1").get(60, SECONDS);
        second.close();
        DataServer third = server(broker.namesrvAddr(), metadata);
        Subscriber back = open.add(Subscriber.resuming(filter, position, third));
        await().atMost(60, SECONDS).until(() -> back.received().size() >= 22);
        assertThat(back.payloads()).hasSize(22).containsSubsequence("new 0", "new 1");
    }

    private static List<Object> contentOf(Message message) {
        return List.of(message.topic(), message.payload().utf8(), message.qos(), message.properties());
    }

    private boolean hasCheckpoint() {
        return bookmarks().keySet().stream().anyMatch(name -> name.startsWith("feed/routed/" + topic + "/"));
    }

    private Map<String, Long> bookmarks() {
        return metadata.load("").toCompletableFuture().join();
    }

    private List<String> retained() {
        return metadata
                .find(new TopicFilter(topic + "/#"), null, 1_000_000)
                .toCompletableFuture()
                .join()
                .messages()
                .stream()
                .map(message -> message.payload().utf8())
                .toList();
    }

    private DataServer server(String nameServer, InMemoryMetadata known) {
        return server(nameServer, known, known);
    }

    private DataServer server(String nameServer, Bookmarks bookmarks, RetainedStore retained) {
        DataServer server = open.add(new DataServer(
                new TestSettings(nameServer)
                        .storeTimeout(Duration.ofSeconds(60))
                        .build(),
                TestSettings.singleNode(routes, bookmarks, retained),
                open.scheduler(),
                new PauseDetector(),
                Tracer.NONE,
                meters));
        server.start(Duration.ofSeconds(20));
        return server;
    }

    private DefaultMQProducer service(String nameServer) throws Exception {
        DefaultMQProducer service = new DefaultMQProducer("backend-service-" + UUID.randomUUID());
        SdkClients.start(service, nameServer);
        AutoCloseable end = () -> SdkClients.inBackground(service::shutdown);
        open.add(end);
        return service;
    }

    private void send(DefaultMQProducer service, String body) {
        send(service, serviceMessage(body));
    }

    private MessageExt serviceMessage(String body) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        return message;
    }

    private MessageExt belowTopic(String body) {
        MessageExt message = serviceMessage(body);
        message.putUserProperty("originMqttTopic", topic + "/" + topic);
        return message;
    }

    private void retain(DefaultMQProducer service, String mqttTopic, String body, boolean empty) {
        MessageExt message = serviceMessage(body);
        message.putUserProperty("originMqttTopic", mqttTopic);
        message.putUserProperty("retain", "true");
        if (empty) {
            message.putUserProperty("IS_EMPTY_MSG", "true");
        }
        send(service, message);
    }

    private static void send(DefaultMQProducer service, MessageExt message) {
        try {
            // always the same consume queue, to keep the order
            service.send(message, (queues, sent, key) -> queues.get(0), message);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private CompletableFuture<Void> appendOnce(DataServer server, int number, boolean again) {
        return server.store()
                .appendOnce(message("once " + number), "key-" + number, again, () -> true)
                .toCompletableFuture();
    }

    private CompletableFuture<Void> append(DataServer server, String payload) {
        return server.store().append(message(payload)).toCompletableFuture();
    }

    private Message message(String payload) {
        return new Message(
                new TopicName(topic + "/x"), Payload.ofUtf8(payload), Qos.EXACTLY_ONCE, false, new ClientId("device"));
    }
}
