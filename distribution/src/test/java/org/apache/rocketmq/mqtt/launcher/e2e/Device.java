// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** HiveMQ's client with MQTT 5.0, which keeps what it receives. */
final class Device implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 60;

    final Mqtt5BlockingClient client;
    private final BlockingQueue<Mqtt5Publish> received = new LinkedBlockingQueue<>();

    Device(GatewayUnderTest gateway) {
        this(gateway, GatewayUnderTest.fresh(), false);
    }

    Device(GatewayUnderTest gateway, String id, boolean isStored) {
        this(gateway.address(), id, isStored);
    }

    Device(InetSocketAddress server, String id, boolean isStored) {
        this(Mqtt5Client.builder().identifier(id).serverAddress(server), isStored);
    }

    Device(Mqtt5ClientBuilder builder, boolean isStored) {
        client = builder.buildBlocking();
        client.toAsync().publishes(MqttGlobalPublishFilter.ALL, received::add);
        client.connectWith()
                .cleanStart(!isStored)
                .sessionExpiryInterval(isStored ? 600 : 0)
                .send();
    }

    /** @param properties names and values in turn */
    private static Mqtt5UserProperties userProperties(String... properties) {
        var all = Mqtt5UserProperties.builder();
        for (int i = 0; i < properties.length; i += 2) {
            all = all.add(properties[i], properties[i + 1]);
        }
        return all.build();
    }

    Device subscribe(String filter, String... properties) {
        client.subscribeWith()
                .topicFilter(filter)
                .qos(MqttQos.AT_LEAST_ONCE)
                .userProperties(userProperties(properties))
                .send();
        return this;
    }

    void publish(String topic, String payload, String... properties) {
        client.publish(message(topic, payload, properties));
    }

    private static Mqtt5Publish message(String topic, String payload, String... properties) {
        return Mqtt5Publish.builder()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .userProperties(userProperties(properties))
                .build();
    }

    /** Publishes the numbers from {@code from} up to {@code to} without waiting for each. */
    CompletableFuture<Void> publishNumbers(IntFunction<String> topics, int from, int to) {
        return CompletableFuture.allOf(IntStream.range(from, to)
                .mapToObj(number -> client.toAsync()
                        .publish(message(topics.apply(number), Integer.toString(number)))
                        .thenAccept(Device::requireStored))
                .toArray(CompletableFuture[]::new));
    }

    private static void requireStored(Mqtt5PublishResult result) {
        assertThat(result.getError()).isEmpty();
    }

    Mqtt5Publish next() throws InterruptedException {
        return Objects.requireNonNull(received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), "no message");
    }

    List<Mqtt5Publish> next(int count) throws InterruptedException {
        List<Mqtt5Publish> messages = new ArrayList<>();
        while (messages.size() < count) {
            messages.add(next());
        }
        return messages;
    }

    /** Topic and payload of the next message. */
    String nextText() throws InterruptedException {
        Mqtt5Publish message = next();
        return message.getTopic() + " " + payloadOf(message);
    }

    static String payloadOf(Mqtt5Publish message) {
        return new String(message.getPayloadAsBytes(), UTF_8);
    }

    static String propertyOf(Mqtt5Publish message, String name) {
        return message.getUserProperties().asList().stream()
                .filter(each -> each.getName().toString().equals(name))
                .map(each -> each.getValue().toString())
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        if (client.getState().isConnected()) {
            client.disconnect();
        }
    }
}
