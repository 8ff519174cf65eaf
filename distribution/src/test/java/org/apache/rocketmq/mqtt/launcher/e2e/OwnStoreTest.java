// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** MQTT, AMQP and the API of a gateway without RocketMQ. */
final class OwnStoreTest {

    private static GatewayUnderTest gateway;
    private static Map<String, String> keys;
    private static Path outage;

    private final String first = GatewayUnderTest.fresh();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        outage = folder.resolve("outage");
        Path parameters = Files.writeString(folder.resolve("store.properties"), "outage=" + outage);
        Path rules = Files.writeString(
                folder.resolve("acl.conf"),
                "allow replay\nallow subscribe topic=$SYS/brokers/+/clients/#\nallow both\n");
        keys = Map.of(
                "MQTT_STORE_CLASS",
                BareStore.class.getName(),
                "MQTT_STORE_PLUGIN_FILE",
                parameters.toString(),
                "MQTT_ACL_FILE",
                rules.toString(),
                "MQTT_AMQP_PORT",
                "0");
        gateway = ExampleStore.gateway(keys);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** The status, a blank and the body. */
    private String api(String method, String path, String body) throws Exception {
        HttpResponse<String> response = gateway.api().send(method, path, body, "Idempotency-Key", first);
        return response.statusCode() + " " + response.body();
    }

    @Test
    void anAbsentDeviceAndAQueueGetTheMessagesOfAllProtocols() throws Exception {
        new Device(gateway, first, true).subscribe(first + "/#").close();
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(gateway.address("amqp").getPort());
        try (Connection connection = factory.newConnection();
                Device publisher = new Device(gateway)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", first + ".#");

            publisher.publish(first + "/a", "mqtt");
            String published = api("POST", "/publish?topic=" + first + "/b", "api");
            assertThat(api("POST", "/publish?topic=" + first + "/b", "api")).isEqualTo(published);
            channel.basicPublish("amq.topic", first + ".c", null, "amqp".getBytes(UTF_8));
            channel.waitForConfirmsOrDie();

            BlockingQueue<String> consumed = new LinkedBlockingQueue<>();
            channel.basicConsume(
                    queue, true, (tag, delivery) -> consumed.add(new String(delivery.getBody(), UTF_8)), tag -> {});
            assertThat(List.of(consumed.take(), consumed.take(), consumed.take()))
                    .containsExactly("mqtt", "api", "amqp");
            assertThat(api("GET", "/messages/" + published.replaceAll("(?s).*(store\\.\\w+).*", "$1"), ""))
                    .startsWith("200")
                    .contains(first + "/b");
        }
        try (Device back = new Device(gateway, first, true)) {
            assertThat(back.next(3)).map(Device::payloadOf).containsExactly("mqtt", "api", "amqp");
        }
    }

    @Test
    void publishesEventsDelayedMessagesAndReceipts() throws Exception {
        String events = "$SYS/brokers/+/clients/" + first;
        try (Device service =
                        new Device(gateway).subscribe(events + "/connected").subscribe(events + "/receipt");
                Device device = new Device(gateway, first, false)) {
            assertThat(service.nextText()).contains(first + "/connected");

            service.publish("$delayed/1/" + first + "/p2p/" + first, "open", "mqttReceipt", "order 7");

            assertThat(device.nextText()).endsWith(" open");
            assertThat(service.nextText()).contains("acknowledged", "order 7");
        }
    }

    @Test
    void keepsTheOrderOfAPublisherAcrossFilters() throws Exception {
        try (Device publisher = new Device(gateway);
                Device subscriber = new Device(gateway).subscribe(first + "/0").subscribe(first + "/1")) {
            publisher.publishNumbers(number -> first + "/" + number % 2, 0, 500).join();

            assertThat(subscriber.next(500))
                    .map(message -> Integer.parseInt(Device.payloadOf(message)))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void saysWhatTheStoreLacks() throws Exception {
        try (Device device = new Device(gateway, first, true).subscribe(first)) {
            assertThatThrownBy(() -> device.subscribe("$s/-15m/" + first))
                    .isInstanceOfSatisfying(
                            Mqtt5SubAckException.class,
                            refused -> assertThat(refused.getMqttMessage().toString())
                                    .contains("replays are not available", "storeClass"));
        }
        for (String path : List.of("/messages?topic=a", "/retained/deleted?topic=a", "/receipts/store.1")) {
            assertThat(api("GET", path, "")).startsWith("400").contains("are not available", "storeClass");
        }
        assertThat(api("GET", "/clients/" + first + "/deadletters", ""))
                .startsWith("400")
                .contains("BareStore cannot list messages");
        assertThat(api("GET", "/clients/" + first, "")).startsWith("200");
    }

    @Test
    void reportsAnOutageOfTheStore() throws Exception {
        Files.createFile(outage);
        try {
            assertThat(gateway.admin("/readyz")).contains("the store does not work: disk is full");
            assertThat(gateway.admin("/status")).contains("store not ready").doesNotContain("\nrocketmq");
            assertThat(api("GET", "/cluster", "")).contains(BareStore.class.getName(), "disk is full");
            assertThat(api("GET", "/overview", "")).contains("clients cannot publish");
            assertThat(api("POST", "/publish?topic=a", "m")).startsWith("503").contains("disk is full");
            assertThatThrownBy(() -> ExampleStore.gateway(keys))
                    .hasMessageContainingAll("BareStore does not start", "disk is full");
        } finally {
            Files.delete(outage);
        }
        assertThat(gateway.admin("/status")).contains("state ready\n", "store ready\n");
    }
}
