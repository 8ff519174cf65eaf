// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.ds.TestGateways.Gateway;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.Test;

/** The bodies that a service reads at a real broker, for properties that an ordinary message cannot hold. */
final class ServiceBodyTest {

    private static final List<String> CONTENT_TYPES =
            List.of("text/plain", "", "a\2b", "x".repeat(12_000), "x".repeat(29_000), "x".repeat(33_000), "last");

    private final String topic = "t" + UUID.randomUUID().toString().replace("-", "");

    @Test
    void theBodyIsThePayloadUnlessThePropertiesAreTooLargeForRocketMq() throws Exception {
        assertThat(publish(EnumSet.allOf(Feature.class)))
                .extracting(stored -> new String(stored.getBody(), UTF_8).equals("21.5"))
                .containsExactly(true, true, true, true, true, false, true);
    }

    @Test
    void untilTheUpgradeIsFinishedThePropertiesAreWhereFormat6ReadsThem() throws Exception {
        assertThat(publish(EnumSet.range(Feature.REFERENCES, Feature.FORMAT_6)))
                .noneMatch(stored -> stored.getProperties().containsKey("mqttEscapedProperties"))
                .extracting(stored -> stored.getProperties().containsKey("mqttPropertiesInBody"))
                .containsExactly(false, true, true, true, true, true, false);
    }

    /** Returns what the service reads. A subscriber at another gateway must get each message as it was published. */
    private List<MessageExt> publish(Set<Feature> features) throws Exception {
        try (TestGateways gateways = new TestGateways().with(features)) {
            Gateway one = gateways.start("one");
            try (Subscriber subscriber = gateways.start("two").subscribe(topic + "/#")) {
                List<CompletableFuture<Void>> stored = new ArrayList<>();
                for (String type : CONTENT_TYPES) {
                    stored.add(one.server.store().append(reading(type)).toCompletableFuture());
                }
                CompletableFuture.allOf(stored.toArray(CompletableFuture[]::new))
                        .get(30, SECONDS);

                await().atMost(30, SECONDS).until(() -> subscriber.received().size() == CONTENT_TYPES.size());
                assertThat(subscriber.payloads()).containsOnly("21.5");
                assertThat(subscriber.received())
                        .extracting(message -> message.properties().contentType())
                        .isEqualTo(CONTENT_TYPES);
            }
        }
        return consume();
    }

    private Message reading(String contentType) {
        return new Message(
                        new TopicName(topic + "/1"),
                        Payload.ofUtf8("21.5"),
                        Qos.AT_LEAST_ONCE,
                        false,
                        new ClientId("device"))
                .with(new PublishProperties(false, 0, contentType, null, null, List.of()));
    }

    private List<MessageExt> consume() throws Exception {
        List<MessageExt> consumed = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer service = new DefaultMQPushConsumer("service-" + topic);
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(topic, "MQTT_COMMON");
        service.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            consumed.addAll(messages);
            return ConsumeOrderlyStatus.SUCCESS;
        });
        SdkClients.start(service, SharedRocketMq.get().namesrvAddr());
        try {
            await().atMost(60, SECONDS).until(() -> consumed.size() == CONTENT_TYPES.size());
            return consumed;
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }
}
