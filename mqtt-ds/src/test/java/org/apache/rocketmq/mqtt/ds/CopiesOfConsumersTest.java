// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer sends received messages again. RocketMQ indexes some of the copies with the offsets of their originals. */
@Tag("slow")
@SuppressWarnings("deprecation") // only the pull consumer can give up a message at once
final class CopiesOfConsumersTest {

    private static final String GROUP = "archiver";

    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final CountingMeters meters = new CountingMeters();
    private final DefaultMQProducer producer = new DefaultMQProducer(GROUP);
    private final DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(GROUP);

    @RegisterExtension
    final CloseAfterEach open = new CloseAfterEach();

    @TempDir
    private Path folder;

    private DataServer server;

    private enum Way {
        ALONE,
        BATCH,
        DEAD_LETTER
    }

    @ParameterizedTest
    @ValueSource(strings = {"storeType=default", "storeType=defaultRocksDB"})
    void anAbsentSubscriberGetsEachMessageOnceAndInOrder(String store) throws Exception {
        start(store);
        for (Way way : Way.values()) {
            check(way, 0); // the queue ends with a copy when the subscriber returns
            check(way, 5);
        }
        assertThat(meters.discarded("displaced_by_copy")).isZero();
    }

    private void check(Way way, int afterCopies) throws Exception {
        String topic = way + "-" + afterCopies;
        TopicFilter filter = new TopicFilter(topic + "/#");
        routes.add(filter);
        StartPoint from =
                server.queues().startPoint(filter).toCompletableFuture().get(20, SECONDS);
        List<String> sent = new ArrayList<>();
        publish(topic, 40, sent);
        List<MessageExt> received =
                await().atMost(30, SECONDS).ignoreExceptions().until(() -> receive(topic), all -> all.size() == 20);
        copy(received, way);
        publish(topic, afterCopies, sent);

        try (Subscriber back = Subscriber.resuming(filter, from, server)) {
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(delivered(back)).as(topic).isEqualTo(sent));
            publish(topic, 3, sent);
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(delivered(back)).as(topic).isEqualTo(sent));
        }
    }

    private void copy(List<MessageExt> received, Way way) throws Exception {
        if (way == Way.DEAD_LETTER) {
            for (MessageExt each : received) {
                consumer.sendMessageBack(each, -1, each.getBrokerName(), GROUP);
            }
            return;
        }
        received.forEach(each -> each.setTopic("archive"));
        if (way == Way.BATCH) {
            producer.send(List.copyOf(received));
            return;
        }
        for (MessageExt each : received) {
            producer.send(each);
        }
    }

    /** The first 20 messages. Those of one device are in one queue. */
    private List<MessageExt> receive(String topic) throws Exception {
        List<MessageExt> all = new ArrayList<>();
        for (MessageQueue queue : producer.fetchPublishMessageQueues(topic)) {
            List<MessageExt> found = consumer.pull(queue, "*", 0, 20).getMsgFoundList();
            all.addAll(found == null ? List.of() : found);
        }
        return all;
    }

    private void publish(String topic, int count, List<String> sent) throws Exception {
        for (int i = 0; i < count; i++) {
            String payload = Integer.toString(sent.size());
            server.store()
                    .append(new Message(
                            new TopicName(topic + "/x"),
                            Payload.ofUtf8(payload),
                            Qos.AT_LEAST_ONCE,
                            false,
                            new ClientId("device")))
                    .toCompletableFuture()
                    .get(30, SECONDS);
            sent.add(payload);
        }
    }

    private static List<String> delivered(Subscriber subscriber) {
        return subscriber.stored().stream()
                .filter(StoredMessage::isDeliverable)
                .map(stored -> stored.message().payload().utf8())
                .toList();
    }

    private void start(String store) throws Exception {
        EmbeddedProcess broker = open.add(new EmbeddedProcess(folder, store));
        broker.start();
        server = open.add(new DataServer(
                new TestSettings(broker.namesrvAddr())
                        .storeTimeout(Duration.ofSeconds(30))
                        .build(),
                TestSettings.singleNode(routes, metadata, metadata),
                open.scheduler(),
                new PauseDetector(),
                Tracer.NONE,
                meters));
        server.start(Duration.ofSeconds(60));
        SdkClients.start(producer, broker.namesrvAddr());
        consumer.setNamesrvAddr(broker.namesrvAddr());
        consumer.start();
        AutoCloseable end = () -> {
            SdkClients.inBackground(producer::shutdown);
            SdkClients.inBackground(consumer::shutdown);
        };
        open.add(end);
    }
}
