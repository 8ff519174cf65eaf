// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Backend services that use only the RocketMQ SDK. */
@Tag("any-index")
@Tag(RocketMqUnderTest.ANY)
@Tag(RocketMqUnderTest.SECURED)
@ExtendWith(GatewayExtension.class)
final class BackendServiceTest {

    @Test
    void deliversDeviceMessagesToAService(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        String clientId = "sensor-" + first;
        Mqtt3BlockingClient device = gateway.hive(clientId);
        device.connect();
        device.publishWith()
                .topic(first + "/t/1")
                .qos(MqttQos.EXACTLY_ONCE)
                .retain(true)
                .payload(bytes("21.5"))
                .send();
        device.publishWith().topic(first + "/t/2").qos(MqttQos.AT_LEAST_ONCE).send();
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer service =
                new DefaultMQPushConsumer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(first, "MQTT_COMMON");
        service.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        SdkClients.start(service, gateway.nameServer());
        try {
            await().atMost(90, SECONDS).until(() -> received.size() == 2);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        MessageExt full = received.stream()
                .filter(message -> (first + "/t/1").equals(message.getUserProperty("originMqttTopic")))
                .findFirst()
                .orElseThrow();
        assertThat(full.getBody()).isEqualTo(bytes("21.5"));
        assertThat(full.getProperties())
                .containsAllEntriesOf(
                        Map.of("qosLevel", "2", "clientId", clientId, "retain", "true", "IS_EMPTY_MSG", "false"));
        MessageExt empty = received.stream()
                .filter(message -> !message.equals(full))
                .findFirst()
                .orElseThrow();
        assertThat(empty.getProperties())
                .containsAllEntriesOf(Map.of(
                        "originMqttTopic", first + "/t/2",
                        "qosLevel", "1",
                        "clientId", clientId,
                        "retain", "false",
                        "IS_EMPTY_MSG", "true"));
        device.disconnect();
    }

    @Test
    void deliversServiceMessagesToDevices(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        MqttClient device = gateway.paho();
        List<String> received = new CopyOnWriteArrayList<>();
        device.setCallback(new Collecting(received));
        device.subscribe(first, 1);
        device.subscribe(first + "/r/+", 1);
        DefaultMQProducer service = new DefaultMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        try {
            service.send(new Message(first, bytes("plain")));
            Message named = new Message(first, bytes("named"));
            named.putUserProperty("originMqttTopic", first + "/r/1");
            service.send(named);
            Message queued = new Message(first, bytes("queued"));
            queued.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%" + first + "%r%2%");
            service.send(queued);
            Message addressed = new Message(first, bytes("addressed"));
            addressed.putUserProperty("originMqttTopic", first + "/p2p/" + device.getClientId());
            service.send(addressed);
            await().atMost(60, SECONDS)
                    .untilAsserted(() -> assertThat(received)
                            .containsExactlyInAnyOrder(
                                    first + " plain",
                                    first + "/r/1 named",
                                    first + "/r/2 queued",
                                    first + "/p2p/" + device.getClientId() + " addressed"));
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        device.disconnect();
    }

    @Test
    void aNamedFilterThatDoesNotMatchAddsNoSecondCopy_MQTT_3_3_5_1(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        MqttClient device = gateway.paho();
        List<String> received = new CopyOnWriteArrayList<>();
        device.setCallback(new Collecting(received));
        device.subscribe(first + "/named", 1);
        device.subscribe(first + "/matching", 1);
        DefaultMQProducer service = new DefaultMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        try {
            for (String topic : List.of("/matching", "/other")) {
                Message message = new Message(first, bytes("once"));
                message.putUserProperty("originMqttTopic", first + topic);
                message.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%" + first + "%named%");
                service.send(message);
            }
            Message last = new Message(first, bytes("last"));
            last.putUserProperty("originMqttTopic", first + "/matching");
            service.send(last);
            List<String> all = List.of(first + "/matching once", first + "/other once", first + "/matching last");

            await().atMost(60, SECONDS).until(() -> received.containsAll(all));

            assertThat(received).containsExactlyInAnyOrderElementsOf(all);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        device.disconnect();
    }

    /** The reader of the topic is still busy with them when the filter comes. */
    @Test
    void theFirstSubscriberGetsAllValuesThatAServiceHasJustRetained(GatewayUnderTest gateway) throws Exception {
        String first = GatewayUnderTest.fresh();
        MqttClient device = gateway.paho();
        List<String> received = new CopyOnWriteArrayList<>();
        device.setCallback(new Collecting(received));
        device.publish(first + "/created", bytes(""), 1, false);
        DefaultMQProducer service = new DefaultMQProducer("service-" + UUID.randomUUID(), RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        List<String> all = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                Message message = new Message(first, bytes("value"));
                message.putUserProperty("originMqttTopic", first + "/" + i);
                message.putUserProperty("retain", "true");
                service.send(message);
                all.add(first + "/" + i + " value");
            }
        } finally {
            SdkClients.inBackground(service::shutdown);
        }

        device.subscribe(first + "/+", 1);

        await().atMost(60, SECONDS).untilAsserted(() -> assertThat(received).containsExactlyInAnyOrderElementsOf(all));
        device.disconnect();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
