// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.embedded.EmbeddedRocketMq;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** MQTT 5.0 properties between a real producer and devices. */
final class ServiceRequestTest {

    private static final EmbeddedRocketMq ROCKETMQ = SharedRocketMq.get();
    private static final TestGateways GATEWAYS = new TestGateways();
    private static final Gateway GATEWAY = GATEWAYS.start("gateway");
    private static final DefaultMQProducer SERVICE = new DefaultMQProducer("service-requests");

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");

    @BeforeAll
    static void connect() throws Exception {
        SdkClients.start(SERVICE, ROCKETMQ.namesrvAddr());
    }

    @AfterAll
    static void close() {
        SdkClients.inBackground(SERVICE::shutdown);
        GATEWAYS.close();
    }

    @Test
    void aProducerReceivesTheAnswerOfADevice() throws Exception {
        Subscriber device = GATEWAY.subscribe(topic);
        CompletableFuture<Message> answered = CompletableFuture.supplyAsync(this::request, Thread::startVirtualThread);
        await().atMost(20, SECONDS).until(() -> device.received().size() == 1);
        PublishProperties request = device.received().get(0).properties();
        assertThat(request.expiresAtMillis()).isPositive();
        publish(
                Objects.requireNonNull(request.responseTopic()),
                new PublishProperties(
                        false, 0, null, null, request.correlationData(), List.of(new UserProperty("unit", "K"))));
        Message answer = answered.get(20, SECONDS);
        assertThat(answer.getBody()).asString().isEqualTo("294");
        assertThat(answer.getProperties()).containsEntry("clientId", "device").containsEntry("unit", "K");
        device.close();
    }

    @Test
    void subscribersReceiveThePropertiesOfAService() throws Exception {
        Subscriber device = GATEWAY.subscribe(topic + "/x");
        Message message = new Message(topic, "hello".getBytes(StandardCharsets.UTF_8));
        message.putUserProperty("originMqttTopic", topic + "/x");
        message.putUserProperty("mqttContentType", "text/plain");
        message.putUserProperty("mqttExpirySeconds", "600");
        message.putUserProperty("mqttPayloadFormat", "maybe");
        message.putUserProperty("mqttUserProperties", "[[\"a\",\"1\"],[\"a\",\"2\"]]");
        message.putUserProperty("other", "x");
        long before = System.currentTimeMillis();
        SERVICE.send(message);
        await().atMost(20, SECONDS).until(() -> device.received().size() == 1);
        PublishProperties read = device.received().get(0).properties();
        assertThat(read.contentType()).isEqualTo("text/plain");
        assertThat(read.expiresAtMillis()).isBetween(before + 600_000, System.currentTimeMillis() + 600_000);
        assertThat(read.userProperties()).containsExactly(new UserProperty("a", "1"), new UserProperty("a", "2"));
        assertThat(GATEWAY.meters.discarded("feed_invalid_property")).isEqualTo(1);
        device.close();
    }

    private Message request() {
        try {
            return SERVICE.request(new Message(topic, "how warm?".getBytes(StandardCharsets.UTF_8)), 30_000);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static void publish(TopicName to, PublishProperties properties) throws Exception {
        GATEWAY.server
                .store()
                .append(DeviceMessage.of(to, "294", properties))
                .toCompletableFuture()
                .get(20, SECONDS);
    }
}
