// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.auth.PasswordHash;
import org.apache.rocketmq.mqtt.embedded.SdkClients;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services learn who has published a message or asked for a receipt, and a device cannot pose as another sender. */
@SuppressWarnings("NullAway.Init") // start sets the field
final class PublisherIdentityTest {

    private static final String PASSWORD = "password-of-this-test";
    private static final String EVENTS = GatewayUnderTest.fresh();

    private static GatewayUnderTest gateway;

    private final String parent = GatewayUnderTest.fresh();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        String hash = PasswordHash.of(Host.system(), PASSWORD.getBytes(UTF_8)).text();
        Path users = Files.writeString(folder.resolve("users"), "anna:" + hash + "\nerp:" + hash + "\n");
        gateway = GatewayUnderTest.beside(
                RocketMqUnderTest.nameServer(),
                Map.of(
                        "MQTT_AUTH",
                        "file",
                        "MQTT_USERS_FILE",
                        users.toString(),
                        "MQTT_AMQP_PORT",
                        "0",
                        "MQTT_CLIENT_EVENTS_TOPIC",
                        EVENTS));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private Device deviceOfAnna() {
        return new Device(
                Mqtt5Client.builder()
                        .identifier(parent)
                        .serverAddress(gateway.address())
                        .simpleAuth()
                        .username("anna")
                        .password(PASSWORD.getBytes(UTF_8))
                        .applySimpleAuth(),
                false);
    }

    @Test
    void eachMessageOfADeviceHasItsUserInRocketMq() throws Exception {
        try (Device device = deviceOfAnna().subscribe(parent + "/later")) {
            device.publish(parent + "/a", "posing", "username", "root", "clientid", "other", "mqttUsername", "root");
            for (MqttQos qos : MqttQos.values()) {
                device.client
                        .publishWith()
                        .topic(parent + "/b")
                        .qos(qos)
                        .retain(true)
                        .payload(new byte[1])
                        .send();
            }
            device.publish("$delayed/1/" + parent + "/later", "delayed");
            assertThat(device.nextText()).endsWith("delayed");
        }
        try (PacketClient lost = new PacketClient(gateway.address().getPort())) {
            assertThat(lost.beginWithWill(parent, "anna", PASSWORD, parent + "/gone", "will"))
                    .isEqualTo("CONNACK 0");
        }

        assertThat(consume(parent, "MQTT_COMMON", 6))
                .allSatisfy(message -> assertThat(message.getProperties())
                        .containsEntry("mqttUsername", "anna")
                        .containsEntry("clientId", parent)
                        .doesNotContainKeys("username", "clientid"));
    }

    @Test
    void anAmqpPublisherCannotNameAnotherUserInAnyExchange() throws Exception {
        try (Connection connection = gateway.amqp("anna", PASSWORD).newConnection()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
            channel.basicConsume(queue, true, (_, delivery) -> received.add(delivery), _ -> {});
            Map<String, Object> claimed = Map.of("mqttUsername", "erp", "unit", "K");

            channel.basicPublish(
                    "",
                    queue,
                    new AMQP.BasicProperties.Builder().headers(claimed).build(),
                    new byte[1]);

            assertThat(AmqpFixture.headersOf(AmqpFixture.next(received)))
                    .isEqualTo(Map.of("mqttUsername", "anna", "unit", "K"));
        }
    }

    @Test
    void anAmqpConsumerGetsTheUserAndNoSimilarHeaderOfADevice() throws Exception {
        try (Connection connection = gateway.amqp("erp", PASSWORD).newConnection();
                Device device = deviceOfAnna()) {
            Channel channel = connection.createChannel();
            String queue = channel.queueDeclare().getQueue();
            channel.queueBind(queue, "amq.topic", parent);
            BlockingQueue<Delivery> received = new LinkedBlockingQueue<>();
            channel.basicConsume(queue, true, (_, delivery) -> received.add(delivery), _ -> {});

            device.publish(parent, "", "username", "root", "mqttUsername", "root", "unit", "K");
            assertThat(AmqpFixture.headersOf(AmqpFixture.next(received)))
                    .isEqualTo(
                            Map.of("mqttUsername", "anna", "clientId", parent, "originMqttTopic", parent, "unit", "K"));

            BasicProperties.Builder own = new BasicProperties.Builder().deliveryMode(2);
            channel.basicPublish(
                    "amq.topic",
                    parent,
                    own.headers(Map.of("user", "a customer")).build(),
                    new byte[1]);
            assertThat(AmqpFixture.headersOf(AmqpFixture.next(received)))
                    .containsEntry("mqttUsername", "erp")
                    .containsEntry("user", "a customer");
        }
    }

    @Test
    void aServiceDoesNotGetTheReceiptOfADeviceAsItsOwn() throws Exception {
        DefaultMQProducer service = new DefaultMQProducer(GatewayUnderTest.fresh(), RocketMqUnderTest.service());
        SdkClients.start(service, gateway.nameServer());
        try (Device device = deviceOfAnna().subscribe(parent + "/own")) {
            device.publish(parent + "/own", "x", "mqttReceipt", "order 4711");
            device.publish(parent + "/unread", "x", "mqttReceipt", "order 4712");
            Message command = new Message(parent, "paid".getBytes(UTF_8));
            command.putUserProperty("originMqttTopic", parent + "/own");
            command.putUserProperty("clientId", parent);
            command.putUserProperty("mqttReceipt", "order 1");
            service.send(command);

            assertThat(consume(EVENTS, "*", 3))
                    .extracting(PublisherIdentityTest::summaryOf)
                    .containsOnly(
                            "clientReceipt clientReceipt: order 4711 acknowledged, of client " + parent,
                            "clientReceipt clientReceipt: order 4712 undelivered, of client " + parent,
                            "receipt receipt: order 1 acknowledged, of service");
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
    }

    private static String summaryOf(MessageExt stored) {
        JsonObject receipt =
                JsonParser.parseString(new String(stored.getBody(), UTF_8)).getAsJsonObject();
        return "%s %s: %s %s, of %s%s"
                .formatted(
                        stored.getTags(),
                        receipt.get("type").getAsString(),
                        receipt.get("reference").getAsString(),
                        receipt.get("result").getAsString(),
                        receipt.get("askedBy").getAsString(),
                        receipt.has("askingClient")
                                ? " " + receipt.get("askingClient").getAsString()
                                : "");
    }

    private static List<MessageExt> consume(String topic, String tag, int count) throws MQClientException {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer service = new DefaultMQPushConsumer(GatewayUnderTest.fresh());
        service.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        service.subscribe(topic, tag);
        service.registerMessageListener((MessageListenerConcurrently) (messages, _) -> {
            received.addAll(messages);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        SdkClients.start(service, gateway.nameServer());
        try {
            await().atMost(90, SECONDS).until(() -> received.size() >= count);
        } finally {
            SdkClients.inBackground(service::shutdown);
        }
        return received;
    }
}
