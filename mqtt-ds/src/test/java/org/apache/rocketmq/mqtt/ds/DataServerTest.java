// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data server with a real name server and broker. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DataServerTest {

    /** Long enough for a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final InMemoryRoutes ROUTES = new InMemoryRoutes();
    private static final InMemoryMetadata METADATA = new InMemoryMetadata(ROUTES);
    private static final DataServer.Metadata METADATA_VIEW = TestSettings.singleNode(ROUTES, METADATA, METADATA);
    private static final CountingMeters METERS = new CountingMeters();
    private static final ThreadScheduler SCHEDULER = new ThreadScheduler("test-scheduler");
    private static DataServer server;
    private static DefaultMQProducer service;

    @BeforeAll
    static void start() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        StoreSettings settings = new TestSettings(nameServer)
                .storeTimeout(TIMEOUT)
                .refreshInterval(Duration.ofSeconds(1))
                .build();
        server = new DataServer(settings, METADATA_VIEW, SCHEDULER, new PauseDetector(), Tracer.NONE, METERS);
        server.start(Duration.ofSeconds(20));
        service = new DefaultMQProducer("backend-service-" + UUID.randomUUID());
        SdkClients.start(service, nameServer);
    }

    @AfterAll
    static void stop() {
        SdkClients.inBackground(service::shutdown);
        server.close();
        SCHEDULER.close();
    }

    @Test
    void deliversMessagesOfAnyValidTopicUnchanged() throws Exception {
        String fresh = fresh();
        List<String> topics = List.of(
                "/" + fresh,
                fresh + "//b",
                "é" + fresh + "/x",
                fresh + "%b",
                fresh + ",b",
                fresh + "/",
                fresh + " with space/x",
                "$" + fresh + "/x",
                fresh + "/" + "x".repeat(65_000 - fresh.length() - 1),
                fresh);
        for (String topic : topics) {
            try (Subscriber subscriber = Subscriber.to(topic, ROUTES, server)) {
                publish(topic, "hello");
                await().atMost(20, SECONDS)
                        .untilAsserted(() -> assertThat(subscriber.received())
                                .extracting(message -> message.topic().value())
                                .containsExactly(topic));
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // its wildcards make the server read all topics, also for the tests that would follow
    void deliversOnlyMatchingMessagesToAnyValidFilter() throws Exception {
        String fresh = fresh();
        try (Subscriber all = Subscriber.to("#", ROUTES, server);
                Subscriber second = Subscriber.to("+/" + fresh, ROUTES, server);
                Subscriber afterSlash = Subscriber.to("/+", ROUTES, server);
                Subscriber system = Subscriber.to("$SYS/#", ROUTES, server)) {
            publish(fresh + "x/" + fresh, "1");
            publish("/" + fresh, "2");
            publish("$SYS/" + fresh, "3");
            publish(fresh, "last");
            await().atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(all.payloads()).contains("1", "2", "last");
                assertThat(second.payloads()).contains("1", "2");
                assertThat(afterSlash.payloads()).contains("2");
                assertThat(system.payloads()).contains("3");
            });
            assertThat(all.payloads()).doesNotContain("3");
            assertThat(afterSlash.payloads()).doesNotContain("1");
        }
    }

    @Test
    void startsASubscriptionAtItsStartPointAndNotAtTheStartOfTheQueue() throws Exception {
        String topic = fresh() + "/x";
        try (Subscriber early = Subscriber.to(topic, ROUTES, server)) {
            for (int i = 0; i < 50; i++) {
                publish(topic, "before " + i);
            }
            await().atMost(20, SECONDS).until(() -> early.received().size() == 50);
            try (Subscriber late = Subscriber.to(topic, ROUTES, server)) {
                publish(topic, "after");
                await().atMost(20, SECONDS).until(() -> late.payloads().contains("after"));
                assertThat(late.payloads()).containsExactly("after");
            }
        }
    }

    @Test
    void keepsTheOrderOfATopicWithManyConcurrentMessages() throws Exception {
        String topic = fresh() + "/order";
        try (Subscriber subscriber = Subscriber.to(topic, ROUTES, server)) {
            List<CompletableFuture<Void>> stored = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                stored.add(append(topic, Integer.toString(i)));
            }
            CompletableFuture.allOf(stored.toArray(new CompletableFuture<?>[0])).get(TIMEOUT.toSeconds(), SECONDS);
            await().atMost(TIMEOUT).until(() -> subscriber.received().size() == 2_000);
            assertThat(subscriber.payloads())
                    .containsExactlyElementsOf(IntStream.range(0, 2_000)
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    @Test
    void sharesPullsBetweenTheSubscribersOfAQueue() throws Exception {
        String topic = fresh() + "/shared";
        List<Subscriber> subscribers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            subscribers.add(Subscriber.to(topic, ROUTES, server));
        }
        long before = METERS.count("mqtt_pulls", "kind", "tail");
        for (int i = 0; i < 100; i++) {
            publish(topic, Integer.toString(i));
        }
        await().atMost(30, SECONDS)
                .until(() ->
                        subscribers.stream().allMatch(each -> each.received().size() == 100));
        assertThat(METERS.count("mqtt_pulls", "kind", "tail") - before).isLessThanOrEqualTo(110);
        subscribers.forEach(Subscriber::close);
    }

    @Test
    void deliversAMessageToMoreQueuesThanOneCopyCanName() throws Exception {
        String parent = fresh();
        String topic = parent + "/" + "l/".repeat(10) + "x";
        List<Subscriber> subscribers = new ArrayList<>();
        List<String> filters = new ArrayList<>();
        String[] levels = topic.split("/", -1);
        for (int mask = 0; mask < 450; mask++) {
            StringBuilder filter = new StringBuilder(parent);
            for (int level = 1; level < levels.length; level++) {
                filter.append('/').append((mask >> (level - 1) & 1) == 1 ? "+" : levels[level]);
            }
            filters.add(filter.toString());
            subscribers.add(Subscriber.to(filter.toString(), ROUTES, server));
        }
        assertThat(filters).doesNotHaveDuplicates();
        publish(topic, "one for all");
        await().atMost(60, SECONDS)
                .until(() ->
                        subscribers.stream().allMatch(each -> each.received().size() == 1));
        assertThat(METERS.count("mqtt_store_overflow_copies")).isPositive();
        subscribers.forEach(Subscriber::close);
        filters.forEach(filter -> ROUTES.remove(new TopicFilter(filter)));
    }

    @Test
    void deliversABackendMessageToSubscribersOfItsRocketMqTopic() throws Exception {
        String topic = fresh();
        try (Subscriber exact = Subscriber.to(topic, ROUTES, server);
                Subscriber below = Subscriber.to(topic + "/#", ROUTES, server)) {
            send(topic, "from the service", null, null);
            await().atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(exact.payloads()).containsExactly("from the service");
                assertThat(below.payloads()).containsExactly("from the service");
            });
        }
    }

    @Test
    void deliversABackendMessageToTheMqttTopicThatItNames() throws Exception {
        String topic = fresh();
        try (Subscriber exact = Subscriber.to(topic + "/r/1", ROUTES, server);
                Subscriber wild = Subscriber.to(topic + "/+/1", ROUTES, server);
                Subscriber other = Subscriber.to(topic, ROUTES, server)) {
            send(topic, "named", topic + "/r/1", null);
            await().atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(exact.payloads()).containsExactly("named");
                assertThat(wild.payloads()).containsExactly("named");
            });
            assertThat(other.payloads()).isEmpty();
        }
    }

    @Test
    void deliversABackendMessageToTheLightQueuesThatItNamesAndToMatchingWildcards() throws Exception {
        String topic = fresh();
        try (Subscriber exact = Subscriber.to(topic + "/r1", ROUTES, server);
                Subscriber wild = Subscriber.to(topic + "/+", ROUTES, server)) {
            send(topic, "queued", null, "%LMQ%" + topic + "%r1%");
            await().atMost(20, SECONDS).untilAsserted(() -> {
                assertThat(exact.payloads()).containsExactly("queued");
                assertThat(wild.payloads()).containsExactly("queued");
            });
            assertThat(exact.received().get(0).topic().value()).isEqualTo(topic + "/r1");
        }
    }

    @Test
    void deliversMessagesToASingleClientWithoutASubscription() throws Exception {
        String first = fresh();
        String client = "client-" + first;
        send(first, "makes the topic", null, null);
        try (Subscriber direct = Subscriber.ofDirectQueue(client, ROUTES, server)) {
            publish(first + "/p2p/" + client, "from a device");
            send(first, "from a service", first + "/p2p/" + client, null);
            send(first, "by queue", null, "%LMQ%%p2p%" + client + "%");
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(direct.payloads())
                            .containsExactlyInAnyOrder("from a device", "from a service", "by queue"));
        }
    }

    @Test
    void deliversDelayedTransactionalAndFifoMessagesOutsideTheirParentTopicOnce() throws Exception {
        String parent = fresh();
        String other = fresh();
        String unsubscribed = fresh();
        try (Subscriber device = Subscriber.to(parent + "/+", ROUTES, server);
                Subscriber ofOther = Subscriber.to(other, ROUTES, server)) { // so both readers see the message
            MessageExt fifo = message(other, "fifo", parent + "/1");
            fifo.putUserProperty(MessageConst.PROPERTY_SHARDING_KEY, "group");
            service.send(fifo);
            send(other, "plain", null, null);
            send(unsubscribed, "record in an archive", parent + "/1", null);
            MessageExt delayed = message(unsubscribed, "delayed", parent + "/1");
            delayed.setDeliverTimeMs(System.currentTimeMillis() + 1_000);
            service.send(delayed);
            Transactions.commit(service.getNamesrvAddr(), message(unsubscribed, "committed", parent + "/1"));
            await().atMost(TIMEOUT)
                    .until(() -> device.payloads().containsAll(List.of("fifo", "delayed", "committed"))
                            && !ofOther.payloads().isEmpty());
            publish(parent + "/1", "last");
            await().atMost(TIMEOUT).until(() -> device.payloads().contains("last"));
            assertThat(device.payloads()).containsExactlyInAnyOrder("fifo", "delayed", "committed", "last");
            assertThat(ofOther.payloads()).containsExactly("plain");
        }
    }

    /** @param whole whether the service sends the very message that it received, or copies its user properties */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void takesAMessageWithCopiedPropertiesForOneOfAService(boolean whole) throws Exception {
        String parent = fresh();
        String archive = fresh();
        try (Subscriber original = Subscriber.to(parent + "/state", ROUTES, server);
                Subscriber answers = Subscriber.to(parent + "/answer", ROUTES, server);
                Subscriber archived = Subscriber.to(archive, ROUTES, server)) {
            publish(parent + "/state", "of the device");
            MessageExt received = consumeOne(parent);
            service.send(copyOf(received, whole, archive, "record"));
            MessageExt answer = copyOf(received, whole, parent, "answer");
            answer.putUserProperty("originMqttTopic", parent + "/answer");
            service.send(answer);
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(answers.payloads()).containsExactly("answer");
                assertThat(archived.payloads()).containsExactly("record");
            });
            publish(parent + "/state", "last");
            await().atMost(TIMEOUT).until(() -> original.payloads().contains("last"));
            assertThat(original.stored())
                    .filteredOn(StoredMessage::isDeliverable)
                    .extracting(stored -> stored.message().payload().utf8())
                    .containsExactly("of the device", "last");
        }
    }

    private static MessageExt consumeOne(String topic) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("group-" + topic);
        consumer.setNamesrvAddr(service.getNamesrvAddr());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.start();
        try {
            consumer.assign(consumer.fetchMessageQueues(topic));
            return consumer.poll(TIMEOUT.toMillis()).get(0);
        } finally {
            SdkClients.inBackground(consumer::shutdown);
        }
    }

    private static MessageExt copyOf(MessageExt received, boolean whole, String topic, String body) {
        Map<String, String> properties = new HashMap<>(received.getProperties());
        if (!whole) {
            properties.keySet().removeAll(MessageConst.STRING_HASH_SET);
        }
        MessageExt copy = new MessageExt();
        copy.setTopic(topic);
        copy.setBody(body.getBytes(StandardCharsets.UTF_8));
        MessageAccessor.setProperties(copy, properties);
        return copy;
    }

    @Test
    void skipsABackendMessageWithAnInvalidTopic() throws Exception {
        String topic = fresh();
        try (Subscriber exact = Subscriber.to(topic, ROUTES, server)) {
            send(topic, "poison", "a/#/b", null);
            send(topic, "next", null, null);
            await().atMost(20, SECONDS).until(() -> exact.payloads().contains("next"));
            await().atMost(20, SECONDS).until(() -> METERS.discarded("feed_no_topic") > 0);
        }
    }

    @Test
    void namesTheNameServerThatDoesNotAnswer() {
        try (DataServer lost = new DataServer(
                new TestSettings("127.0.0.1:1").build(),
                METADATA_VIEW,
                SCHEDULER,
                new PauseDetector(),
                Tracer.NONE,
                METERS)) {
            assertThatThrownBy(() -> lost.start(Duration.ofMillis(500)))
                    .isInstanceOf(GatewayException.class)
                    .hasMessageContaining("127.0.0.1:1");
        }
    }

    private static String fresh() {
        return "t" + UUID.randomUUID().toString().replace("-", "");
    }

    private static void publish(String topic, String payload) throws Exception {
        append(topic, payload).get(20, SECONDS);
    }

    private static CompletableFuture<Void> append(String topic, String payload) {
        return server.store()
                .append(new Message(
                        new TopicName(topic),
                        Payload.ofUtf8(payload),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("device")))
                .toCompletableFuture();
    }

    private static void send(String topic, String body, @Nullable String mqttTopic, @Nullable String queues)
            throws Exception {
        MessageExt message = message(topic, body, mqttTopic);
        if (queues != null) {
            message.putUserProperty("INNER_MULTI_DISPATCH", queues);
        }
        service.send(message);
    }

    private static MessageExt message(String topic, String body, @Nullable String mqttTopic) {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        if (mqttTopic != null) {
            message.putUserProperty("originMqttTopic", mqttTopic);
        }
        return message;
    }
}
