// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Starts a gateway for the tests of a class, and calls its REST API. */
abstract class ApiFixture {

    static final String TOKEN = "token-of-this-test";
    static final int PATIENCE_SECONDS = 30;

    static GatewayUnderTest gateway;

    @BeforeAll
    static void start() {
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(),
                Map.of(
                        "MQTT_ADMIN_TOKEN", TOKEN,
                        "MQTT_RETRY_INTERVAL_SECONDS", "2",
                        "MQTT_MAX_RETRY_TIME", "1"));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    JsonObject send(String method, String path, String body) throws Exception {
        return JsonParser.parseString(gateway.api().send(method, path, body).body())
                .getAsJsonObject();
    }

    JsonObject get(String path) throws Exception {
        return send("GET", path, "");
    }

    String publish(String topic, String payload) throws Exception {
        JsonObject published = send("POST", "/publish?topic=" + topic, payload);
        assertThat(published.has("id")).as("%s", published).isTrue();
        return published.get("id").getAsString();
    }

    /** A client with a stored session that subscribes to a topic of QoS 1, and is connected. */
    static Mqtt3BlockingClient subscriber(String id, String topic) {
        Mqtt3BlockingClient client = gateway.hive(id);
        client.connectWith().cleanSession(false).send();
        client.subscribeWith().topicFilter(topic).qos(MqttQos.AT_LEAST_ONCE).send();
        return client;
    }

    /** Connects the client again until it has received the payload. */
    static List<String> receive(Mqtt3BlockingClient client, String last) {
        List<String> received = new CopyOnWriteArrayList<>();
        Mqtt3AsyncClient async = client.toAsync();
        async.publishes(
                MqttGlobalPublishFilter.ALL,
                message -> received.add(new String(message.getPayloadAsBytes(), StandardCharsets.UTF_8)));
        client.connectWith().cleanSession(false).send();
        await().atMost(PATIENCE_SECONDS, SECONDS).until(() -> received.contains(last));
        return received;
    }

    String verdict(String message, String client) throws Exception {
        JsonObject delivery = get("/messages/" + message + "/deliveries?client=" + client);
        assertThat(delivery.has("verdict")).as("%s", delivery).isTrue();
        return delivery.get("verdict").getAsString();
    }
}
