// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.e2e.RestApi;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The REST API uses the same stores as MQTT clients, also if an extension replaces them. */
final class ReplacedStoresTest {

    private static final InMemoryRoutes ROUTES = new InMemoryRoutes();
    private static final InMemoryMessageStore MESSAGES = new InMemoryMessageStore(ROUTES);
    private static final InMemoryMetadata RETAINED = new InMemoryMetadata(ROUTES);

    @Configuration(proxyBeanMethods = false)
    public static class InMemory {

        @Bean
        RouteTable routeTable() {
            return ROUTES;
        }

        @Bean
        MessageStore messageStore() {
            return MESSAGES;
        }

        @Bean
        LightQueues lightQueues() {
            return MESSAGES;
        }

        @Bean
        RetainedStore retainedStore() {
            return RETAINED;
        }
    }

    @Test
    void apiPublishesToTheStoresOfTheExtension(@TempDir Path home) throws Exception {
        Settings settings = Settings.load(
                home.resolve("conf"),
                home,
                TestEnvironment.ofGateway(Map.of("MQTT_EXTENSION", InMemory.class.getName())));
        try (Gateway gateway = Gateway.start(settings);
                MqttClient client = new MqttClient(
                        "tcp://127.0.0.1:" + gateway.mqttAddress().getPort(), "device", new MemoryPersistence())) {
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            client.connect();
            client.subscribe("replaced/#", 1, (topic, message) -> received.add(topic));

            send(gateway, home, "POST", "/publish?topic=replaced/1&retain=true");

            assertThat(received.poll(30, TimeUnit.SECONDS)).isEqualTo("replaced/1");
            assertThat(RETAINED.find(new TopicFilter("#"), null, 1_000)
                            .toCompletableFuture()
                            .join()
                            .messages())
                    .hasSize(1)
                    .isSubsetOf(MESSAGES.appended());
            assertThat(send(gateway, home, "GET", "/retained")).contains("replaced/1");
            client.disconnect();
        }
    }

    private static String send(Gateway gateway, Path home, String method, String path) throws Exception {
        return RestApi.of(gateway, home).done(method, path, "on");
    }
}
