// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.mqtt.embedded.EmbeddedProcess;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With RocketMQ's default settings, light queues are off. Then the gateway refuses subscriptions, and devices can still
 * publish to backend services.
 */
@Tag("slow")
final class DefaultSettingsTest {

    @Test
    void refusesSubscriptionsAndStoresMessagesForServices(@TempDir Path folder) throws Exception {
        try (EmbeddedProcess broker = new EmbeddedProcess(folder, "enableLmq=false", "enableMultiDispatch=false")) {
            broker.start();
            try (GatewayUnderTest gateway = GatewayUnderTest.beside(broker.namesrvAddr())) {
                assertThat(gateway.admin("/readyz")).contains(broker.brokerAddr(), "enableLmq=false (expected: true)");
                MqttClient device = gateway.paho();
                assertThat(device.subscribeWithResponse("plant/#", 1).getGrantedQos())
                        .containsExactly(0x80);
                device.publish("plant/1", "21.5".getBytes(StandardCharsets.UTF_8), 1, false); // waits for PUBACK

                List<String> received = new CopyOnWriteArrayList<>();
                DefaultMQPushConsumer service = new DefaultMQPushConsumer("service");
                service.setNamesrvAddr(broker.namesrvAddr());
                service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
                service.subscribe("plant", "*");
                service.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                    messages.forEach(message -> received.add(new String(message.getBody(), StandardCharsets.UTF_8)));
                    return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                });
                service.start();
                try {
                    await().atMost(40, SECONDS)
                            .untilAsserted(() -> assertThat(received).containsExactly("21.5"));
                } finally {
                    SdkClients.inBackground(service::shutdown);
                }
                device.disconnect();
            }
        }
    }
}
