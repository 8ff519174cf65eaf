// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The gateway stores messages without subscribers in batches when many arrive at the same time. */
@Tag(RocketMqUnderTest.ANY)
@Tag(RocketMqUnderTest.SECURED)
@ExtendWith(GatewayExtension.class)
final class BatchesTest {

    private static final int DEVICES = 5;
    private static final int MESSAGES = 400;

    /** Those that differ between all messages, and those that only RocketMQ's clients use. */
    private static final List<String> NOT_COMPARED = List.of(
            "UNIQ_KEY",
            "mqttKey",
            "mqttDigest",
            "TRACE_ON",
            "clientId",
            "originMqttTopic",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME");

    @Test
    void aServiceReceivesManyMessagesInOrderAndLikeASingleOne_MQTT_4_6_0_5(GatewayUnderTest gateway) throws Exception {
        String parent = GatewayUnderTest.fresh();
        List<Mqtt3AsyncClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(gateway.hive().toAsync());
        }
        publish(devices.get(0), parent + "/0", "alone").get(30, SECONDS);
        double retries = gateway.metric("mqtt_store_retries");
        List<CompletableFuture<?>> published = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            for (int device = 0; device < DEVICES; device++) {
                published.add(publish(devices.get(device), parent + "/" + device, Integer.toString(i)));
            }
        }
        CompletableFuture.allOf(published.toArray(new CompletableFuture<?>[0])).get(60, SECONDS);
        assertThat(gateway.metric("mqtt_store_retries") - retries)
                .as("the broker takes batches")
                .isLessThan(DEVICES);
        List<MessageExt> received = receive(gateway, parent, MESSAGES * DEVICES + 1);

        for (int device = 0; device < DEVICES; device++) {
            String topic = parent + "/" + device;
            assertThat(received)
                    .filteredOn(message -> topic.equals(message.getProperty("originMqttTopic")))
                    .extracting(BatchesTest::text)
                    .filteredOn(text -> !text.equals("alone"))
                    .containsExactlyElementsOf(IntStream.range(0, MESSAGES)
                            .mapToObj(Integer::toString)
                            .toList());
        }
        assertThat(received)
                .extracting(BatchesTest::comparedProperties)
                .containsOnly(comparedProperties(received.get(0)));
        assertThat(received)
                .extracting(message -> message.getProperty("UNIQ_KEY"))
                .doesNotHaveDuplicates();
        devices.forEach(device -> device.toBlocking().disconnect());
    }

    private static CompletableFuture<?> publish(Mqtt3AsyncClient device, String topic, String payload) {
        return device.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(StandardCharsets.UTF_8))
                .send();
    }

    private static List<MessageExt> receive(GatewayUnderTest gateway, String topic, int count) throws Exception {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer service = new DefaultMQPushConsumer("service-" + topic, RocketMqUnderTest.service());
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(topic, "MQTT_COMMON");
        service.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            received.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        SdkClients.start(service, gateway.nameServer());
        try {
            await().atMost(60, SECONDS).until(() -> received.size() >= count);
        } finally {
            service.shutdown();
        }
        return received;
    }

    private static Map<String, String> comparedProperties(MessageExt message) {
        Map<String, String> properties = new HashMap<>(message.getProperties());
        properties.keySet().removeAll(NOT_COMPARED);
        return properties;
    }

    private static String text(MessageExt message) {
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }
}
