// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient.Mqtt5Publishes;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PayloadFormatIndicator;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** MQTT 5.0 devices and backend services that use only the RocketMQ SDK: properties, requests and answers. */
@Tag(RocketMqUnderTest.ANY)
@Tag(RocketMqUnderTest.SECURED)
@ExtendWith(GatewayExtension.class)
final class Mqtt5BackendTest {

    private static final Mqtt5UserProperties SENT = Mqtt5UserProperties.builder()
            .add("unit", "K")
            .add("DELAY", "18")
            .add("unit", "C")
            .build();

    private final String first = GatewayUnderTest.fresh();

    @Test
    void aServiceAnswersTheRequestOfADevice(GatewayUnderTest gateway) throws Exception {
        Mqtt5BlockingClient device = connect(gateway);
        DefaultMQProducer answers = producer(gateway);
        try (Mqtt5Publishes received = device.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            subscribe(device, first + "/answers/#");
            device.publishWith()
                    .topic(first + "/ask")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payloadFormatIndicator(Mqtt5PayloadFormatIndicator.UTF_8)
                    .contentType("text/plain")
                    .messageExpiryInterval(600)
                    .responseTopic(first + "/answers/7")
                    .correlationData(bytes("request-7"))
                    .userProperties(SENT)
                    .payload(bytes("how warm?"))
                    .send();

            MessageExt request = firstMessage(gateway);
            assertThat(request.getBody()).isEqualTo(bytes("how warm?"));
            assertThat(request.getKeys()).isEqualTo("request-7");
            assertThat(request.getProperties())
                    .containsAllEntriesOf(Map.of(
                            "mqttPayloadFormat",
                            "1",
                            "mqttContentType",
                            "text/plain",
                            "mqttResponseTopic",
                            first + "/answers/7",
                            "mqttCorrelation",
                            Base64.getEncoder().encodeToString(bytes("request-7")),
                            "mqttUserProperties",
                            "[[\"unit\",\"K\"],[\"DELAY\",\"18\"],[\"unit\",\"C\"]]",
                            "unit",
                            "K"))
                    .containsKey("mqttExpireAt")
                    .doesNotContainKey("DELAY");

            Message answer = new Message(first, bytes("294"));
            answer.putUserProperty("originMqttTopic", request.getUserProperty("mqttResponseTopic"));
            answer.putUserProperty("mqttCorrelation", request.getUserProperty("mqttCorrelation"));
            answer.putUserProperty("mqttUserProperties", request.getUserProperty("mqttUserProperties"));
            answer.putUserProperty("mqttContentType", "text/number");
            answer.putUserProperty("mqttPayloadFormat", "1");
            answer.putUserProperty("mqttExpirySeconds", "600");
            answers.send(answer);

            Mqtt5Publish read = received.receive(30, SECONDS).orElseThrow();
            assertThat(read.getTopic()).hasToString(first + "/answers/7");
            assertThat(read.getPayloadAsBytes()).isEqualTo(bytes("294"));
            assertThat(read.getCorrelationData()).contains(ByteBuffer.wrap(bytes("request-7")));
            assertThat(read.getUserProperties()).isEqualTo(SENT);
            assertThat(read.getContentType().orElseThrow()).hasToString("text/number");
            assertThat(read.getPayloadFormatIndicator()).contains(Mqtt5PayloadFormatIndicator.UTF_8);
            assertThat(read.getMessageExpiryInterval().orElseThrow()).isBetween(1L, 600L);
        } finally {
            SdkClients.inBackground(answers::shutdown);
            device.disconnect();
        }
    }

    @Test
    void aDeviceAnswersTheRequestOfAProducer(GatewayUnderTest gateway) throws Exception {
        Mqtt5BlockingClient device = connect(gateway);
        DefaultMQProducer service = producer(gateway);
        try (Mqtt5Publishes received = device.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            subscribe(device, first + "/ask");
            CompletableFuture<Message> answer =
                    CompletableFuture.supplyAsync(() -> request(service), Thread::startVirtualThread);

            Mqtt5Publish request = received.receive(30, SECONDS).orElseThrow();
            assertThat(request.getPayloadAsBytes()).isEqualTo(bytes("how warm?"));
            assertThat(request.getMessageExpiryInterval()).isPresent();
            device.publishWith()
                    .topic(request.getResponseTopic().orElseThrow())
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .correlationData(request.getCorrelationData().orElseThrow())
                    .userProperties(SENT)
                    .payload(bytes("294"))
                    .send();

            Message read = answer.get(30, SECONDS);
            assertThat(read.getBody()).isEqualTo(bytes("294"));
            assertThat(read.getUserProperty("unit")).isEqualTo("K");
        } finally {
            SdkClients.inBackground(service::shutdown);
            device.disconnect();
        }
    }

    @Test
    void aReturningDeviceGetsTheCommandsBetweenManyExpiredMessages_MQTT5_3_3_2_5(GatewayUnderTest gateway)
            throws Exception {
        Mqtt5BlockingClient observer = connect(gateway);
        Mqtt5BlockingClient device = connect(gateway);
        device.disconnect();
        device.connectWith().sessionExpiryInterval(600).send();
        device.publishWith().topic(first + "/state").qos(MqttQos.AT_LEAST_ONCE).send(); // creates the RocketMQ topic
        subscribe(device, first + "/in/#");
        device.disconnect();
        DefaultMQProducer service = producer(gateway);
        try (Mqtt5Publishes observed = observer.publishes(MqttGlobalPublishFilter.ALL);
                Mqtt5Publishes received = device.publishes(MqttGlobalPublishFilter.ALL)) {
            subscribe(observer, first + "/in/cmd");
            for (String command : List.of("unlock", "lock")) {
                List<Message> batch = new ArrayList<>();
                for (int i = 0; i < 1_000; i++) {
                    batch.add(expiringAt(1, "/in/traffic", "jam"));
                }
                batch.add(expiringAt(System.currentTimeMillis() + 600_000, "/in/cmd", command));
                service.send(batch);
                assertThat(observed.receive(30, SECONDS)).isPresent();
            }

            device.connectWith().cleanStart(false).send();

            assertThat(received.receive(30, SECONDS).orElseThrow().getPayloadAsBytes())
                    .isEqualTo(bytes("unlock"));
            assertThat(received.receive(30, SECONDS).orElseThrow().getPayloadAsBytes())
                    .isEqualTo(bytes("lock"));
            device.disconnect();
        } finally {
            SdkClients.inBackground(service::shutdown);
            observer.disconnect();
        }
    }

    private Message expiringAt(long millis, String levels, String payload) {
        Message message = new Message(first, bytes(payload));
        message.putUserProperty("originMqttTopic", first + levels);
        message.putUserProperty("mqttExpireAt", Long.toString(millis));
        return message;
    }

    private Message request(DefaultMQProducer service) {
        Message request = new Message(first, bytes("how warm?"));
        request.putUserProperty("originMqttTopic", first + "/ask");
        try {
            return service.request(request, 60_000);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private MessageExt firstMessage(GatewayUnderTest gateway) throws Exception {
        CompletableFuture<MessageExt> received = new CompletableFuture<>();
        DefaultMQPushConsumer service =
                new DefaultMQPushConsumer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(first, "MQTT_COMMON");
        service.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            received.complete(messages.get(0));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        SdkClients.start(service, gateway.nameServer());
        try {
            return received.get(90, SECONDS);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }

    private static DefaultMQProducer producer(GatewayUnderTest gateway) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        SdkClients.start(producer, gateway.nameServer());
        return producer;
    }

    private static Mqtt5BlockingClient connect(GatewayUnderTest gateway) {
        Mqtt5BlockingClient device = Mqtt5Client.builder()
                .identifier("device-" + UUID.randomUUID())
                .serverHost(gateway.address().getAddress().getHostAddress())
                .serverPort(gateway.address().getPort())
                .buildBlocking();
        device.connect();
        return device;
    }

    private static void subscribe(Mqtt5BlockingClient device, String filter) {
        device.subscribeWith().topicFilter(filter).qos(MqttQos.AT_LEAST_ONCE).send();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
