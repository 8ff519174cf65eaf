// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Two gateways beside a broker with so little room for light queues that they use buckets from the first message on. */
@DisabledIfSystemProperty(named = "embedded.rocksdb", matches = "true") // maxFileLightQueues limits only files
final class BucketsTest {

    /** A queue is busy after 30 messages. It needs up to 29 more if a queue of another test holds its counter. */
    private static final int MANY = 160;

    /** Each test has its own, since a gateway remembers which ones it uses. */
    private static final Set<String> BUCKETS_OF_TESTS = ConcurrentHashMap.newKeySet();

    private static TestGateways gateways;
    private static Gateway a;
    private static Gateway b;

    private final String parent = "t" + UUID.randomUUID().toString().replace("-", "");
    private final String first = IntStream.iterate(0, number -> number + 1)
            .mapToObj(number -> parent + "/first/" + number)
            .filter(topic -> BUCKETS_OF_TESTS.add(bucketOf(topic)))
            .findFirst()
            .orElseThrow();
    private final String neighbour = IntStream.iterate(1, number -> number + 1)
            .mapToObj(number -> parent + "/" + number)
            .filter(topic -> bucketOf(topic).equals(bucketOf(first)))
            .findFirst()
            .orElseThrow();

    @BeforeAll
    static void start() {
        gateways = new TestGateways(settings -> settings.maxFileLightQueues(LmqNames.BUCKETS + 2_000));
        a = gateways.start("gateway-a");
        b = gateways.start("gateway-b");
    }

    @AfterAll
    static void stop() {
        gateways.close();
    }

    @Test
    void neighboursInABucketGetOnlyTheirOwnMessagesAlsoWhenTheyReturn() throws Exception {
        try (Subscriber one = b.subscribe(first);
                Subscriber other = b.subscribe(neighbour)) {
            StartPoint before = done(b.server.queues().startPoint(new TopicFilter(first)));
            done(publish(a, first, "1"));
            done(Stages.all(List.of(publish(a, neighbour, "2"), publish(a, first, "3"), publish(a, neighbour, "4"))));

            awaitPayloads(one, List.of("1", "3"));
            awaitPayloads(other, List.of("2", "4"));
            try (Subscriber returned = Subscriber.resuming(new TopicFilter(first), before, a.server)) {
                awaitPayloads(returned, List.of("1", "3"));
            }
            assertThat(b.meters.count("mqtt_bucket_entries_skipped")).isPositive();
            StoredQueues inspector = a.server.inspector();
            assertThat(done(inspector.waiting(queueOf(first), before)).messages())
                    .isEqualTo(2);
            assertThat(done(inspector.latest(queueOf(neighbour), 10)))
                    .extracting(entry -> entry.message().payload().utf8())
                    .containsExactly("4", "2");
        }
    }

    @Test
    void aGatewayWithNewMetadataAndAmpleRoomReadsTheBuckets() throws Exception {
        try (Subscriber live = b.subscribe(first);
                TestGateways others = new TestGateways()) {
            StartPoint before = done(b.server.queues().startPoint(new TopicFilter(first)));
            done(publish(a, first, "1"));
            awaitPayloads(live, List.of("1"));

            try (Subscriber late = Subscriber.resuming(new TopicFilter(first), before, others.start("new").server)) {
                awaitPayloads(late, List.of("1"));
            }
        }
    }

    @Test
    void countsAFewWaitingMessagesBehindManyOfNeighbours() throws Exception {
        List<Subscriber> devices = new ArrayList<>();
        try {
            List<String> others = IntStream.iterate(1, number -> number + 1)
                    .mapToObj(number -> parent + "/" + number)
                    .filter(topic -> bucketOf(topic).equals(bucketOf(first)))
                    .limit(15)
                    .toList();
            for (String topic : others) {
                devices.add(b.subscribe(topic));
            }
            Subscriber device = b.subscribe(first);
            devices.add(device);
            StartPoint before = done(b.server.queues().startPoint(new TopicFilter(first)));
            for (int round = 0; round < 25; round++) { // too few to make a queue busy
                done(Stages.all(
                        others.stream().map(topic -> publish(a, topic, "x")).toList()));
            }
            done(publish(a, first, "1"));
            done(publish(a, first, "2"));
            awaitPayloads(device, List.of("1", "2"));

            await().untilAsserted(() -> {
                StoredQueues.Waiting waiting = done(a.server.inspector().waiting(queueOf(first), before));
                assertThat(waiting.messages()).isEqualTo(2);
                assertThat(waiting.isComplete()).isTrue();
            });
        } finally {
            devices.forEach(Subscriber::close);
        }
    }

    @Test
    void aFilterKeepsItsOrderWhileOneGatewayFindsItBusyAndTheOtherDoesNot() throws Exception {
        try (Subscriber live = b.subscribe(first)) {
            StartPoint before = done(b.server.queues().startPoint(new TopicFilter(first)));
            long inBuckets = a.meters.count("mqtt_store_bucket_entries");
            List<String> sent =
                    IntStream.range(0, MANY).mapToObj(Integer::toString).toList();
            for (int i = 0; i < MANY; i++) {
                done(publish(i % 5 == 4 ? b : a, first, sent.get(i)));
            }

            awaitPayloads(live, sent);
            try (Subscriber returned = Subscriber.resuming(new TopicFilter(first), before, a.server)) {
                awaitPayloads(returned, sent);
            }
            assertThat(a.meters.count("mqtt_store_bucket_entries") - inBuckets).isBetween(1L, MANY / 2L);
        }
    }

    @Test
    void aQuietFilterKeepsTheQueueThatItHas() throws Exception {
        DefaultMQProducer service = startService();
        try (Subscriber device = b.subscribe(first)) {
            done(publish(a, parent + "/without/subscribers", "creates the topic"));
            service.send(ofService("creates the queue", queueOf(first).value()));
            awaitPayloads(device, List.of("creates the queue"));
            long inBuckets = a.meters.count("mqtt_store_bucket_entries");

            done(publish(a, first, "later"));

            awaitPayloads(device, List.of("creates the queue", "later"));
            assertThat(a.meters.count("mqtt_store_bucket_entries")).isEqualTo(inBuckets);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }

    @Test
    void aServiceMayNameTheLightQueueOrLeaveItToTheGateways() throws Exception {
        DefaultMQProducer service = startService();
        try (Subscriber device = b.subscribe(first)) {
            done(publish(a, first, "of a device"));
            service.send(ofService("named", queueOf(first).value()));
            service.send(ofService("not named", ""));

            awaitPayloads(device, List.of("of a device", "named", "not named"));
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }

    private static DefaultMQProducer startService() throws Exception {
        DefaultMQProducer service = new DefaultMQProducer("backend-service-" + UUID.randomUUID());
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
        return service;
    }

    private MessageExt ofService(String body, String queues) {
        MessageExt message = new MessageExt();
        message.setTopic(parent);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty(MessageProperties.TOPIC, first);
        if (!queues.isEmpty()) {
            message.putUserProperty(MessageProperties.DISPATCH_LIST, queues);
        }
        return message;
    }

    private static CompletionStage<Void> publish(Gateway by, String topic, String payload) {
        Message message = new Message(
                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, new ClientId("device"));
        return by.server.store().append(message);
    }

    private static void awaitPayloads(Subscriber subscriber, List<String> expected) {
        await().atMost(20, SECONDS)
                .untilAsserted(() -> assertThat(subscriber.stored())
                        .filteredOn(StoredMessage::isDeliverable)
                        .extracting(each -> each.message().payload().utf8())
                        .containsExactlyElementsOf(expected));
    }

    private static QueueName queueOf(String topic) {
        return LmqNames.of(new TopicFilter(topic));
    }

    private static String bucketOf(String topic) {
        return LmqNames.bucketOf(queueOf(topic).value());
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
