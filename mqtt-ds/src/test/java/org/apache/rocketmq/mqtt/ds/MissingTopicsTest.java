// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A gateway that creates no topics, with devices that each use their own first topic level. */
final class MissingTopicsTest {

    private static final InMemoryRoutes ROUTES = new InMemoryRoutes();
    private static final InMemoryMetadata METADATA = new InMemoryMetadata(ROUTES);
    private static final ThreadScheduler SCHEDULER = new ThreadScheduler("test-scheduler");
    private static DataServer server;
    private static DefaultMQProducer service;

    @BeforeAll
    static void start() throws Exception {
        String nameServer = SharedRocketMq.get().namesrvAddr();
        TestSettings settings = new TestSettings(nameServer).refreshInterval(Duration.ofMillis(200));
        try (DataServer creating = server(settings.build())) { // creates the gateway's own topics
            creating.start(Duration.ofSeconds(20));
        }
        server = server(settings.withoutTopicCreation().build());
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
    void findsARepeatedMessageInTheDefaultTopicAndInItsOwn_MQTT_4_3_3_2() throws Exception {
        String first = "t" + UUID.randomUUID().toString().replace("-", "");
        try (TestGateways creating = new TestGateways();
                TestGateways others = new TestGateways(
                        settings -> settings.withoutTopicCreation().refreshInterval(Duration.ofMinutes(5)))) {
            TestGateways.Gateway withTopic = creating.start("with");
            TestGateways.Gateway without = others.start("without");

            storeOnce(without, first + "/1", false);
            storeOnce(withTopic, first + "/1", true);
            storeOnce(withTopic, first + "/2", false);
            storeOnce(without, first + "/2", true);

            assertThat(withTopic.meters.count("mqtt_store_searches_found")).isOne();
            assertThat(without.meters.count("mqtt_store_searches_found")).isOne();
        }
    }

    /** As after a change of {@code skipLeadingSlash}. */
    @Test
    void findsARepeatedMessageWhetherOrNotItsLeadingSlashWasSkipped_MQTT_4_3_3_2() throws Exception {
        String first = "/t" + UUID.randomUUID().toString().replace("-", "");
        try (TestGateways skipping = new TestGateways();
                TestGateways others = new TestGateways(TestSettings::withSlashesInDefaultTopic)) {
            TestGateways.Gateway inOwn = skipping.start("own");
            TestGateways.Gateway inDefault = others.start("default");

            storeOnce(inDefault, first + "/1", false);
            storeOnce(inOwn, first + "/1", true);
            storeOnce(inOwn, first + "/2", false);
            storeOnce(inDefault, first + "/2", true);

            assertThat(inOwn.meters.count("mqtt_store_searches_found")).isOne();
            assertThat(inDefault.meters.count("mqtt_store_searches_found")).isOne();
        }
    }

    private static void storeOnce(TestGateways.Gateway gateway, String topic, boolean isRepeated) {
        assertThat(gateway.server
                        .store()
                        .appendOnce(DeviceMessage.of(topic, "once", Qos.EXACTLY_ONCE), topic, isRepeated, () -> true))
                .succeedsWithin(20, SECONDS);
    }

    @Test
    void deliversInOrderFromTheDefaultTopicAndThenFromACreatedTopic() throws Exception {
        String first = "t" + UUID.randomUUID().toString().replace("-", "");
        try (Subscriber subscriber = Subscriber.to(first + "/+", ROUTES, server)) {
            List<String> published = new ArrayList<>();
            for (int number : IntStream.range(0, 20).toArray()) {
                published.add("missing " + number);
                publish(first + "/online", "missing " + number);
            }
            send("MQTT_DEFAULT", first + "/online", "by a service");
            published.add("by a service");
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyElementsOf(published));

            send(first, first + "/online", "creates the topic"); // the broker creates it
            published.add("creates the topic");
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyElementsOf(published));
            for (int number : IntStream.range(0, 20).toArray()) {
                published.add("existing " + number);
                publish(first + "/online", "existing " + number);
            }
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(subscriber.payloads()).containsExactlyElementsOf(published));
        }
    }

    private static void publish(String topic, String payload) throws Exception {
        server.store()
                .append(new Message(
                        new TopicName(topic),
                        Payload.ofUtf8(payload),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("device")))
                .toCompletableFuture()
                .get(20, SECONDS);
    }

    private static void send(String topic, String mqttTopic, String body) throws Exception {
        MessageExt message = new MessageExt();
        message.setTopic(topic);
        message.setBody(body.getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", mqttTopic);
        service.send(message);
    }

    private static DataServer server(StoreSettings settings) {
        return new DataServer(
                settings,
                TestSettings.singleNode(ROUTES, METADATA, METADATA),
                SCHEDULER,
                new PauseDetector(),
                Tracer.NONE,
                new CountingMeters());
    }
}
