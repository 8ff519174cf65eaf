// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** First levels that have no RocketMQ topic when devices subscribe to them. */
final class FirstLevelsTest {

    private final String level = "t" + UUID.randomUUID().toString().replace("-", "");
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final DefaultMQProducer service = new DefaultMQProducer("backend-service-" + level);
    private final DataServer server = new DataServer(
            new TestSettings(SharedRocketMq.get().namesrvAddr()).build(),
            TestSettings.singleNode(routes, metadata, metadata),
            scheduler,
            new PauseDetector(),
            Tracer.NONE,
            new CountingMeters());

    @BeforeEach
    void start() throws Exception {
        server.start(Duration.ofSeconds(20));
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
    }

    @AfterEach
    void stop() {
        SdkClients.inBackground(service::shutdown);
        server.close();
        scheduler.close();
    }

    @Test
    void aSubscriptionStoresNothingButGetsTheFirstMessageOfALaterTopic() throws Exception {
        try (Subscriber subscriber = Subscriber.to(level + "/cmd", routes, server)) {
            send("MQTT_DEFAULT", "shared");
            await().atMost(30, SECONDS).until(() -> subscriber.payloads().contains("shared"));
            assertThat(done(metadata.load("")).keySet()).noneMatch(name -> name.contains(level));

            send(level, "first"); // the broker creates the topic
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactly("shared", "first"));
        }
    }

    @Test
    void servesAFleetInOrderAndFindsItsMessagesById() throws Exception {
        List<String> serials = IntStream.range(0, 500).mapToObj(n -> level + n).toList();
        try (Subscriber subscriber = Subscriber.to("+/" + level, routes, server)) {
            done(Stages.all(serials.stream()
                    .map(serial -> server.store().append(message(serial + "/online", serial, serial)))
                    .toList()));
            done(Stages.all(serials.stream()
                    .map(serial -> server.store().append(message(serial + "/" + level, serial, "sender")))
                    .toList()));
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyElementsOf(serials));
        }
        assertThat(done(metadata.load("topic/" + level))).hasSizeLessThanOrEqualTo(TestSettings.MAX_NUMBERED_TOPICS);

        Message last = message(level + "500/state", "on", "sender");
        done(server.store().appendOnce(last, level, false, () -> true));
        String id = server.archive().idOf(last.topic(), level);
        await().atMost(30, SECONDS).until(() -> done(server.archive().find(id)).isPresent());
    }

    private static Message message(String topic, String payload, String client) {
        return new Message(
                new TopicName(topic), Payload.ofUtf8(payload), Qos.AT_LEAST_ONCE, false, new ClientId(client));
    }

    private void send(String topic, String body) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", level + "/cmd");
        service.send(message);
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, SECONDS);
    }
}
