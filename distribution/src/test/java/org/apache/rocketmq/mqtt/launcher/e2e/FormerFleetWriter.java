// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.mqtt.launcher.e2e.FormerDataWriter.expect;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Creates the sessions, queues and messages of format 4 that {@link FormerFleetChecks} expects.
 * {@code distribution/src/test/former/record-data.sh} starts it for each step, and adds tenants, users and quotas.
 */
final class FormerFleetWriter {

    static final Map<String, Object> QUEUE_ARGUMENTS = Map.of("x-max-priority", 5, "x-max-length", 100);

    private static final String SECRET = "secret";

    private final int port;

    private FormerFleetWriter(int port) {
        this.port = port;
    }

    /** @param args the MQTT port, the step, and the further port that the step needs */
    public static void main(String[] args) throws Exception {
        FormerFleetWriter writer = new FormerFleetWriter(Integer.parseInt(args[0]));
        switch (args[1]) {
            case "buckets" -> writer.leaveMessagesInABucket(Integer.parseInt(args[2]));
            case "sessions" -> {
                writer.publish("quiet/x", "3"); // the broker has room now, so this one is not in the bucket
                writer.leaveSessionsWithQuotas();
                leaveQueue(Integer.parseInt(args[2]));
            }
            case "delayed" -> {
                writer.subscribe("patient", "device", "later/#");
                writer.publish("$delayed/60/later/x", "due"); // the gateway is killed before that
            }
            default -> throw new IllegalArgumentException(args[1] + " (expected: buckets, sessions or delayed)");
        }
    }

    private void leaveMessagesInABucket(int adminPort) throws IOException, InterruptedException {
        subscribe("in-bucket", "device", "quiet/x");
        publish("quiet/x", "1");
        publish("quiet/x", "2");
        String metrics = AdminPage.get(adminPort, "/metrics").text();
        expect("2.0", Double.toString(AdminPage.sum(metrics, "mqtt_store_bucket_entries_total")));
    }

    /** The tenant uses a client ID and a topic that the default tenant also has. */
    private void leaveSessionsWithQuotas() throws IOException {
        subscribe("carol-1", "carol", "carol/#");
        subscribe("at-qos-1", "acme:anna", "data/#");
        try (PacketClient publisher = new PacketClient(port)) {
            expect("CONNACK 0", publisher.begin("publisher", "acme:anna", SECRET));
            publisher.retain("data/x", "of acme");
        }
    }

    private static void leaveQueue(int amqpPort) throws IOException, InterruptedException, TimeoutException {
        try (Connection connection = connect(amqpPort)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("shop", "headers", true);
            channel.queueDeclare("orders", true, false, false, QUEUE_ARGUMENTS);
            channel.queueBind("orders", "shop", "", Map.of("kind", "order"));
            order(channel, "usual", 1);
            order(channel, "urgent", 5);
        }
    }

    static Connection connect(int amqpPort) throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(amqpPort);
        factory.setUsername("device");
        factory.setPassword(SECRET);
        return factory.newConnection();
    }

    /** Returns when the message is stored. */
    static void order(Channel channel, String body, int priority) throws IOException, InterruptedException {
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .headers(Map.of("kind", "order"))
                .priority(priority)
                .build();
        channel.confirmSelect();
        channel.basicPublish("shop", "new", properties, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    private void subscribe(String clientId, String user, String filter) throws IOException {
        try (PacketClient session = new PacketClient(port)) {
            expect("CONNACK 0", session.resume(clientId, user, SECRET));
            expect("SUBACK 1", session.subscribe(filter, 1));
            session.leave();
        }
    }

    private void publish(String topic, String payload) throws IOException {
        try (PacketClient publisher = new PacketClient(port)) {
            expect("CONNACK 0", publisher.begin("publisher", "device", SECRET));
            publisher.publish(topic, payload);
        }
    }
}
