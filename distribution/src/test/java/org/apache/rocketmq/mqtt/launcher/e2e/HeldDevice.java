// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/** A client with a will that never reconnects. It publishes numbers to itself at each QoS. One thread uses it at a time. */
final class HeldDevice implements AutoCloseable {
    private final String topic;
    private final Mqtt5AsyncClient client;
    private final List<String> sent = new ArrayList<>();
    private final List<CompletableFuture<?>> answers = new ArrayList<>();
    private final Queue<String> received = new ConcurrentLinkedQueue<>();

    /** @param root first level of its topics; the will goes to {@code root/will} */
    HeldDevice(MqttClientBuilder transport, String root, String id, boolean isStored) {
        topic = root + "/" + id;
        client = transport.identifier(id).useMqttVersion5().buildAsync();
        client.publishes(
                MqttGlobalPublishFilter.ALL,
                message -> received.add(
                        message.getQos() + " " + new String(message.getPayloadAsBytes(), StandardCharsets.UTF_8)));
        client.connectWith()
                .sessionExpiryInterval(isStored ? 600 : 0)
                .willPublish()
                .topic(root + "/will")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(id.getBytes(StandardCharsets.UTF_8))
                .applyWillPublish()
                .send()
                .join();
        client.subscribeWith()
                .topicFilter(topic)
                .qos(MqttQos.EXACTLY_ONCE)
                .send()
                .join();
    }

    /** Skips its turn if many messages are on their way, because the library would block. */
    void publish() {
        if (sent.size() - received.size() >= 48) {
            return;
        }
        for (MqttQos qos : MqttQos.values()) {
            String number = Integer.toString(sent.size());
            sent.add(qos + " " + number);
            answers.add(client.publishWith()
                    .topic(topic)
                    .qos(qos)
                    .payload(number.getBytes(StandardCharsets.UTF_8))
                    .send());
        }
    }

    void assertHasAllOnceAndInOrder() {
        await().pollDelay(Duration.ZERO)
                .atMost(FrontUnderTest.PATIENCE)
                .failFast(topic + " is disconnected", () -> !client.getState().isConnected())
                .untilAsserted(() -> assertThat(List.copyOf(received)).as(topic).containsAll(sent));
        for (MqttQos qos : MqttQos.values()) {
            Predicate<String> hasQos = text -> text.startsWith(qos.name());
            assertThat(received.stream().filter(hasQos))
                    .as(topic)
                    .containsExactlyElementsOf(sent.stream().filter(hasQos).toList());
        }
        assertThat(CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(FrontUnderTest.PATIENCE);
    }

    @Override
    public void close() {
        if (client.getState().isConnected()) {
            client.disconnect().join();
        }
    }
}
