// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.impl.LongStringHelper;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Test;

/** Sends a message with each of MQTT 5.0, AMQP and RocketMQ's SDK, and receives it with the others. */
final class AmqpMessagesTest extends AmqpFixture {

    private static final Mqtt5UserProperties UNIT = Mqtt5UserProperties.of(Mqtt5UserProperty.of("unit", "K"));

    @Test
    void passesTheLargestMessageThatABrokerTakes() throws Exception {
        BlockingQueue<Delivery> queue = subscribe(first + ".#");
        device.subscribe(first + "/map");

        channel.basicPublish("amq.topic", first + ".map", null, new byte[4_190_000]);

        assertThat(next(queue).getBody().length).isEqualTo(4_190_000);
        assertThat(device.next().getPayloadAsBytes().length).isEqualTo(4_190_000);
    }

    @Test
    void storesTheMessageOfADeviceOnceForAllQueues() throws Exception {
        List<BlockingQueue<Delivery>> queues = List.of(
                subscribe(first + ".#"), subscribe(first + ".#"), subscribe(first + ".*"), subscribe(first + "/room"));
        double copies = gateway.metric("mqtt_store_overflow_copies") + gateway.metric("mqtt_store_dispatched");

        device.client
                .publishWith()
                .topic(first + "/room")
                .qos(MqttQos.AT_LEAST_ONCE)
                .contentType("text/plain")
                .messageExpiryInterval(600)
                .responseTopic("answers/7")
                .correlationData("id7".getBytes(UTF_8))
                .userProperties(UNIT)
                .payload("294".getBytes(UTF_8))
                .send();

        for (BlockingQueue<Delivery> queue : queues) {
            Delivery delivery = next(queue);
            assertInAmqp(delivery);
            assertThat(headersOf(delivery)).containsEntry("clientId", deviceId);
        }
        assertOnceInRocketMq();
        assertThat(gateway.metric("mqtt_store_overflow_copies") + gateway.metric("mqtt_store_dispatched"))
                .isEqualTo(copies);
    }

    @Test
    void deliversTheMessageOfAnAmqpService() throws Exception {
        BlockingQueue<Delivery> queue = subscribe(first + ".*");
        device.subscribe(first + "/+");

        publish(
                "amq.topic",
                first + ".room",
                properties()
                        .deliveryMode(2)
                        .contentType("text/plain")
                        .expiration("600000")
                        .correlationId("id7")
                        .headers(Map.of("unit", "K", "x-reply-to-topic", "answers.7")),
                "294");

        assertInAmqp(next(queue));
        assertInMqtt(device.next());
        assertOnceInRocketMq();
    }

    @Test
    void deliversTheMessageOfARocketMqService() throws Exception {
        BlockingQueue<Delivery> queue = subscribe(first + ".*");
        device.subscribe(first + "/+").publish(first, "creates the topic");
        Message message = new Message(first, "294".getBytes(UTF_8));
        rocketMqProperties().forEach(message::putUserProperty);
        message.putUserProperty("mqttExpirySeconds", "600");
        message.putUserProperty("mqttUserProperties", "[[\"unit\",\"K\"]]");
        DefaultMQProducer producer = new DefaultMQProducer(first);
        SdkClients.start(producer, gateway.nameServer());
        try {
            producer.send(message);
        } finally {
            SdkClients.inBackground(producer::shutdown);
        }

        assertInAmqp(next(queue));
        assertInMqtt(device.next());
    }

    @Test
    void aBacklogKeepsAllPropertiesAndMessagesOfQos0() throws Exception {
        channel.queueDeclare(first, true, false, false, null);
        BasicProperties.Builder sent = properties()
                .deliveryMode(1)
                .messageId("m1")
                .priority(3)
                .type("reading")
                .userId(USER)
                .headers(Map.of(
                        "nested",
                        Map.of("list", List.of(1, 2L, true)),
                        "large",
                        LongStringHelper.asLongString("x".repeat(40_000))));

        publish("", first, sent, "");

        Delivery delivery = next(consume(first, Map.of()));
        assertThat(delivery.getProperties()).isEqualTo(sent.build());
        assertThat(delivery.getBody()).isEmpty();
    }

    @Test
    void aDeviceCannotPoseAsAService() throws Exception {
        BlockingQueue<Delivery> queue = subscribe(first);
        String userIdRoot = Base64.getEncoder().encodeToString(new byte[] {0, 0x10, 4, 'r', 'o', 'o', 't'});

        device.publish(first, "", AmqpProperty.NAME, userIdRoot, "clientId", "other");

        Delivery delivery = next(queue);
        assertThat(delivery.getProperties().getUserId()).isNull();
        assertThat(headersOf(delivery)).isEqualTo(Map.of("clientId", deviceId, "originMqttTopic", first));
    }

    @Test
    void aServiceRetainsAMessage() throws Exception {
        publish(
                "amq.topic",
                first + "/v1.0",
                properties().headers(Map.of("x-mqtt-retain", true, "x-mqtt-qos", 2)),
                "on");

        Mqtt5Publish retained = device.subscribe(first + "/v1.0").next();
        assertThat(retained.isRetain()).isTrue();
        assertThat(Device.payloadOf(retained)).isEqualTo("on");
        assertThat(retained.getUserProperties().asList()).isEmpty();
    }

    private void assertInAmqp(Delivery delivery) {
        BasicProperties properties = delivery.getProperties();
        assertThat(delivery.getEnvelope().getExchange()).isEqualTo("amq.topic");
        assertThat(delivery.getEnvelope().getRoutingKey()).isEqualTo(first + ".room");
        assertThat(delivery.getBody()).asString(UTF_8).isEqualTo("294");
        assertThat(properties.getDeliveryMode()).isEqualTo(2);
        assertThat(properties.getContentType()).isEqualTo("text/plain");
        assertThat(properties.getCorrelationId()).isEqualTo("id7");
        assertThat(Long.parseLong(properties.getExpiration())).isBetween(1_000L, 600_000L);
        assertThat(headersOf(delivery))
                .containsAllEntriesOf(
                        Map.of("unit", "K", "x-reply-to-topic", "answers.7", "originMqttTopic", first + "/room"));
    }

    private void assertInMqtt(Mqtt5Publish message) {
        assertThat(message.getTopic()).hasToString(first + "/room");
        assertThat(Device.payloadOf(message)).isEqualTo("294");
        assertThat(message.getContentType().orElseThrow()).hasToString("text/plain");
        assertThat(message.getResponseTopic().orElseThrow()).hasToString("answers/7");
        assertThat(message.getCorrelationData()).contains(ByteBuffer.wrap("id7".getBytes(UTF_8)));
        assertThat(message.getMessageExpiryInterval().orElseThrow()).isBetween(1L, 600L);
        assertThat(message.getUserProperties()).isEqualTo(UNIT);
    }

    private Map<String, String> rocketMqProperties() {
        return Map.of(
                "originMqttTopic",
                first + "/room",
                "mqttContentType",
                "text/plain",
                "mqttResponseTopic",
                "answers/7",
                "mqttCorrelation",
                "aWQ3",
                "unit",
                "K");
    }

    @SuppressWarnings("deprecation") // only this consumer reads a whole topic without joining a group
    private void assertOnceInRocketMq() throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(first);
        consumer.setNamesrvAddr(gateway.nameServer());
        consumer.start();
        List<MessageExt> stored = new ArrayList<>();
        try {
            await().atMost(PATIENCE_SECONDS, TimeUnit.SECONDS).until(() -> {
                for (MessageQueue queue : consumer.fetchSubscribeMessageQueues(first)) {
                    stored.addAll(Objects.requireNonNullElse(
                            consumer.pull(queue, "*", 0, 32).getMsgFoundList(), List.of()));
                }
                return !stored.isEmpty();
            });
        } finally {
            SdkClients.inBackground(consumer::shutdown);
        }
        assertThat(stored).hasSize(1);
        assertThat(stored.get(0).getBody()).asString(UTF_8).isEqualTo("294");
        assertThat(stored.get(0).getProperties())
                .containsAllEntriesOf(rocketMqProperties())
                .containsKey("mqttExpireAt");
    }
}
