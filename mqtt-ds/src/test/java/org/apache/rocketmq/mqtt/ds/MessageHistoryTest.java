// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch.Page;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.MessageArchive.Found;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.inspect.MessageFinder;
import org.apache.rocketmq.mqtt.ds.inspect.MessageHistory;
import org.apache.rocketmq.mqtt.ds.inspect.QueueInspector;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Finds messages by time at a real broker. */
@Tag("any-index")
final class MessageHistoryTest {

    private static final ClientId DEVICE = new ClientId("device");

    private static TestGateways gateways;
    private static Gateway gateway;
    private static DefaultMQProducer service;

    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");
    private final String topic = parent + "/it's/温度";

    @BeforeAll
    static void start() throws Exception {
        gateways = new TestGateways();
        gateway = gateways.start("one");
        service = new DefaultMQProducer("backend-service-" + UUID.randomUUID());
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
    }

    @AfterAll
    static void stop() {
        service.shutdown();
        gateways.close();
    }

    private static MessageSearch searchOf(Gateway gateway) {
        QueueInspector inspector = (QueueInspector) gateway.server.inspector();
        MessageFinder finder = (MessageFinder) gateway.server.archive();
        return new MessageHistory(inspector.cluster(), finder.parents(), inspector.buckets());
    }

    private static Cluster cluster() {
        return ((QueueInspector) gateway.server.inspector()).cluster();
    }

    private static <T> T done(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(30, SECONDS);
    }

    private static CompletionStage<Void> publish(Gateway at, String topic, String payload) {
        Payload bytes = Payload.of(payload.getBytes(StandardCharsets.UTF_8));
        return at.server.store().append(new Message(new TopicName(topic), bytes, Qos.AT_LEAST_ONCE, false, DEVICE));
    }

    private static void publish(String topic, List<String> payloads) throws Exception {
        done(Stages.all(
                payloads.stream().map(each -> publish(gateway, topic, each)).toList()));
    }

    /** Sends one batch. */
    private static void send(String rocketMqTopic, int queueId, String topic, List<String> payloads) throws Exception {
        List<MessageExt> batch = new ArrayList<>();
        for (String payload : payloads) {
            MessageExt message = new MessageExt();
            message.setTopic(rocketMqTopic);
            message.setBody(payload.getBytes(StandardCharsets.UTF_8));
            message.putUserProperty(MessageProperties.TOPIC, topic);
            batch.add(message);
        }
        MessageQueue queue =
                new MessageQueue(rocketMqTopic, SharedRocketMq.get().brokerName(), queueId);
        if (batch.size() == 1) {
            service.send(batch.get(0), queue);
        } else {
            service.send(List.copyOf(batch), queue);
        }
    }

    private void createParent() throws Exception {
        done(publish(gateway, parent + "/other", "creates the topic"));
        await().atMost(20, SECONDS)
                .until(() -> done(cluster().routes().queues(parent)).isPresent());
    }

    private static List<String> numbers(int from, int end) {
        return IntStream.range(from, end).mapToObj(Integer::toString).toList();
    }

    /** Follows the pages to the oldest message, and checks that each covers its own period. */
    private static List<Page> pages(LongFunction<CompletionStage<Page>> before) throws Exception {
        List<Page> pages = new ArrayList<>();
        for (long millis = Long.MAX_VALUE; millis != 0; ) {
            Page page = done(before.apply(millis));
            assertThat(page.silentBrokers()).isEmpty();
            assertThat(page.fromMillis()).isLessThan(millis);
            for (Entry entry : page.entries()) {
                assertThat(entry.storedAtMillis()).isBetween(page.fromMillis(), millis - 1);
            }
            pages.add(page);
            millis = page.fromMillis();
        }
        return pages;
    }

    /** Waits until the pages have these payloads, and returns their entries; both with the oldest first. */
    private static List<Entry> awaitPages(LongFunction<CompletionStage<Page>> before, List<String> expected) {
        List<Entry> all = new ArrayList<>();
        await().atMost(20, SECONDS).untilAsserted(() -> {
            all.clear();
            pages(before).forEach(page -> all.addAll(page.entries()));
            Collections.reverse(all);
            assertThat(all)
                    .extracting(each -> each.message().payload().utf8().strip())
                    .isEqualTo(expected);
        });
        return all;
    }

    private LongFunction<CompletionStage<Page>> ofTopic(String name, int most) {
        return before -> searchOf(gateway).ofTopic(new TopicName(name), before, most);
    }

    /** The id of each entry leads to the position that the message has in the light queue. */
    private void assertLeadTo(List<Entry> entries, QueueName queue, List<String> payloads) throws Exception {
        List<Entry> inQueue = awaitPages(before -> searchOf(gateway).inQueue(queue, before, 7), payloads);
        await().atMost(20, SECONDS).untilAsserted(() -> {
            for (int i = 0; i < inQueue.size(); i++) {
                for (Entry entry : List.of(entries.get(i), inQueue.get(i))) {
                    Optional<Found> found = done(gateway.server.archive().find(entry.id()));
                    assertThat(found.map(Found::queues)).hasValue(Set.of(queue));
                    assertThat(found.map(Found::position))
                            .hasValue(inQueue.get(i).position());
                }
            }
        });
    }

    private static QueueName queueOf(String filter) {
        return LmqNames.of(new TopicFilter(filter));
    }

    @Test
    void pagesThroughAllQueuesOfATopicWithoutSubscribers() throws Exception {
        createParent();
        for (int i = 0; i < 120; i += 10) {
            publish(topic, numbers(i, i + 4));
            send(parent, i / 10 % 4, topic, numbers(i + 4, i + 9));
            send(parent, i / 10 % 4, parent + "/neighbour", numbers(0, 150));
            send("MQTT_DEFAULT", 1, topic, numbers(i + 9, i + 10));
        }

        awaitPages(ofTopic(topic, 7), numbers(0, 120));
        assertThat(done(searchOf(gateway).ofTopic(new TopicName(topic), Long.MAX_VALUE, 20))
                        .entries())
                .hasSizeBetween(20, 119);
    }

    @Test
    void findsAQuietTopicBehindManyNeighboursOnTheFirstPage() throws Exception {
        createParent();
        send(parent, 2, topic, List.of("quiet"));
        for (int i = 0; i < 10; i++) {
            send(parent, 2, parent + "/neighbour", numbers(0, 500));
        }

        awaitPages(ofTopic(topic, 1), List.of("quiet"));
        assertThat(done(searchOf(gateway).ofTopic(new TopicName(topic), Long.MAX_VALUE, 1))
                        .entries())
                .hasSize(1);
    }

    @Test
    void findsTopicsInTheDefaultTopicAndInTheBody() throws Exception {
        for (String name : List.of("no name." + topic, parent + "/" + "x".repeat(5_000))) {
            publish(name, numbers(0, 3));

            awaitPages(ofTopic(name, 2), numbers(0, 3));
        }
    }

    @Test
    void limitsTheBytesOfAPage() throws Exception {
        createParent();
        for (String each : numbers(0, 6)) {
            send(parent, 0, topic, List.of(each + " ".repeat(3 << 20))); // the producer compresses it
        }

        awaitPages(ofTopic(topic, 20), numbers(0, 6));
        assertThat(pages(ofTopic(topic, 20))).hasSizeGreaterThan(1);
    }

    @Test
    void findsBurstsAndWhatWasStoredBeforeTheSubscription() throws Exception {
        publish(topic, List.of("0"));
        done(gateway.routes.add(new TopicFilter(parent + "/neighbour")));
        try (Subscriber subscriber = gateway.subscribe(topic)) {
            long references = gateway.meters.count("mqtt_store_references");
            List<CompletionStage<Void>> all = new ArrayList<>();
            for (String each : numbers(1, 41)) {
                all.add(publish(gateway, topic, each));
                all.add(publish(gateway, parent + "/neighbour", each));
            }
            done(Stages.all(all));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 40);
            assertThat(gateway.meters.count("mqtt_store_references")).isGreaterThan(references);

            List<Entry> entries = awaitPages(ofTopic(topic, 7), numbers(0, 41));
            assertLeadTo(entries.subList(1, 41), queueOf(topic), numbers(1, 41));
        }
    }

    @Test
    void followsMessagesOfAServiceToTheirCopyOrReference() throws Exception {
        createParent();
        try (Subscriber subscriber = gateway.subscribe(topic)) {
            long references = gateway.meters.count("mqtt_store_references");
            send(parent, 1, topic, numbers(0, 1));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 1);
            send(parent, 1, topic, numbers(1, 40));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 40);

            assertLeadTo(awaitPages(ofTopic(topic, 7), numbers(0, 40)), queueOf(topic), numbers(0, 40));
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(gateway.meters.count("mqtt_store_references"))
                            .isGreaterThan(references));
        }
    }

    @Test
    void followsMessagesOfAServiceToAReferenceThatBeginsInAnotherQueue() throws Exception {
        createParent();
        try (Subscriber subscriber = gateway.subscribe(topic)) {
            send(parent, 0, topic, List.of("0"));
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 1);
            long references = gateway.meters.count("mqtt_store_references");
            gateway.member.leaseIsSure(false); // the messages gather
            try {
                for (int i = 1; i < 13; i++) {
                    send(parent, i % 3, topic, numbers(i, i + 1));
                }
            } finally {
                gateway.member.leaseIsSure(true);
            }
            await().atMost(20, SECONDS).until(() -> subscriber.payloads().size() == 13);

            assertLeadTo(awaitPages(ofTopic(topic, 7), numbers(0, 13)), queueOf(topic), numbers(0, 13));
            await().atMost(20, SECONDS)
                    .untilAsserted(() -> assertThat(gateway.meters.count("mqtt_store_references"))
                            .isGreaterThan(references));
        }
    }

    @Test
    void followsACommandToTheQueueOfItsClient() throws Exception {
        String direct = "MQTT_DEFAULT/p2p/" + parent;
        try (Subscriber client = gateway.connect(parent)) {
            publish(direct, List.of("0"));
            send("MQTT_DEFAULT", 3, direct, List.of("1"));
            await().atMost(20, SECONDS).until(() -> client.payloads().size() == 2);

            assertLeadTo(
                    awaitPages(ofTopic(direct, 1), numbers(0, 2)),
                    LmqNames.ofDirectQueue(new ClientId(parent)),
                    numbers(0, 2));
        }
    }

    @Test
    void aMessageOfAServiceWithoutSubscribersHasNoQueues() throws Exception {
        createParent();
        send(parent, 0, topic, numbers(0, 3));
        String id = awaitPages(ofTopic(topic, 7), numbers(0, 3)).get(2).id();

        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(done(gateway.server.archive().find(id)))
                        .hasValueSatisfying(found -> {
                            assertThat(found.isFromGateway()).isFalse();
                            assertThat(found.queues()).isEmpty();
                        }));
    }

    @Test
    void anOffsetTellsMessagesWithTheSameKeyApart() throws Exception {
        createParent();
        MessageExt message = new MessageExt();
        message.setTopic(parent);
        message.putUserProperty(MessageProperties.TOPIC, topic);
        MessageQueue queue = new MessageQueue(parent, SharedRocketMq.get().brokerName(), 0);
        List<String> ids = new ArrayList<>();
        for (String payload : numbers(0, 3)) {
            message.setBody(payload.getBytes(StandardCharsets.UTF_8));
            long offset = service.send(message, queue).getQueueOffset(); // it keeps its key
            ids.add(parent + '.' + MessageCodec.uniqueKey(message) + "-at-" + offset);
        }

        await().atMost(20, SECONDS).untilAsserted(() -> {
            for (int i = 0; i < ids.size(); i++) {
                assertThat(done(gateway.server.archive().find(ids.get(i)))
                                .map(found -> found.message().payload().utf8()))
                        .hasValue(Integer.toString(i));
            }
        });
        assertThat(done(gateway.server.archive().find(ids.get(2) + "000"))).isEmpty();
    }

    @Test
    void createsNoQueue() throws Exception {
        assertThat(done(searchOf(gateway).inQueue(queueOf(topic), System.currentTimeMillis(), 5)))
                .isEqualTo(new Page(List.of(), 0, List.of()));
        for (Broker broker : cluster().brokers()) {
            assertThat(done(cluster()
                            .calls()
                            .queueExists(QueueAddress.ofLightQueue(
                                    broker, queueOf(topic).value()))))
                    .isFalse();
        }
    }

    @Test
    @DisabledIfSystemProperty(named = "embedded.rocksdb", matches = "true") // maxFileLightQueues limits only files
    void readsAQueueTogetherWithItsBucket() throws Exception {
        String bucket = LmqNames.bucketOf(queueOf(topic).value());
        String neighbour = IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> parent + "/" + number)
                .filter(each -> LmqNames.bucketOf(queueOf(each).value()).equals(bucket))
                .findFirst()
                .orElseThrow();
        try (TestGateways scarce =
                new TestGateways(settings -> settings.maxFileLightQueues(LmqNames.BUCKETS + 2_000))) {
            Gateway sharing = scarce.start("sharing");
            done(sharing.routes.add(new TopicFilter(topic)));
            done(sharing.routes.add(new TopicFilter(neighbour)));
            for (String each : numbers(0, 80)) { // so many make the queue busy, and it leaves the bucket
                done(publish(sharing, topic, each));
                done(publish(sharing, neighbour, "other"));
            }

            awaitPages(before -> searchOf(sharing).inQueue(queueOf(topic), before, 7), numbers(0, 80));
            assertThat(((QueueInspector) sharing.server.inspector()).buckets().hasBegun())
                    .isTrue();
        }
    }
}
