// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * Takes the orders of devices with RocketMQ's gRPC SDK, and answers with each type of message. The SDK sends only one
 * type to a RocketMQ topic, so the property {@code originMqttTopic} says where devices get a message.
 *
 * @param topic the parent topic of the devices; in a tenant, with its namespace, such as {@code acme%demo}
 */
public record GrpcService(Producer producer, String topic) {

    private static final ClientServiceProvider SDK = ClientServiceProvider.loadService();

    public static void main(String[] args) throws Exception {
        if (args.length != 2) {
            System.err.println("usage: GrpcService PROXY_HOST:PORT PARENT_TOPIC");
            System.exit(64);
        }
        String topic = args[1];
        ClientConfiguration proxy = ClientConfiguration.newBuilder()
                .setEndpoints(args[0])
                .enableSsl(false)
                .setRequestTimeout(Duration.ofSeconds(30))
                .build();
        try (Producer producer = SDK.newProducerBuilder()
                        .setClientConfiguration(proxy)
                        // After a crash, a real service looks the order up in its database.
                        .setTransactionChecker(message -> {
                            restoreNamespace(message, topic + "_transaction");
                            return TransactionResolution.COMMIT;
                        })
                        .build();
                PushConsumer consumer = SDK.newPushConsumerBuilder()
                        .setClientConfiguration(proxy)
                        .setConsumerGroup(topic + "_service")
                        .setSubscriptionExpressions(Map.of(topic, new FilterExpression("MQTT_COMMON")))
                        .setMessageListener(new GrpcService(producer, topic)::take)
                        .build()) {
            System.out.println(consumer.getConsumerGroup() + " waits for messages of devices");
            new CountDownLatch(1).await(); // until the process is stopped
        }
    }

    /**
     * The proxy removes the namespace from the topic of a message, and the SDK acknowledges under that name. The SDK has no way to
     * change it, so this sets its field.
     */
    private static void restoreNamespace(MessageView message, String fullTopic) {
        if (!message.getTopic().equals(fullTopic)) {
            try {
                Field field = message.getClass().getDeclaredField("topic");
                field.setAccessible(true);
                field.set(message, fullTopic);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this release of the SDK cannot consume in a namespace", e);
            }
        }
    }

    private ConsumeResult take(MessageView order) {
        restoreNamespace(order, topic);
        try {
            answer(order);
            return ConsumeResult.SUCCESS;
        } catch (ClientException e) {
            System.err.println("RocketMQ will deliver " + order.getMessageId() + " again: " + e);
            return ConsumeResult.FAILURE;
        }
    }

    private void answer(MessageView order) throws ClientException {
        String item = payload(order);
        String firstLevel = topic.substring(topic.indexOf('%') + 1); // devices do not see the namespace
        String device = firstLevel + "/answers/" + order.getProperties().get("clientId");

        // A record for other services. The subscribers of the order do not get it.
        producer.send(copy(order, topic + "_archive", item).build());

        producer.send(copy(order, topic, "received " + item)
                .addProperty("originMqttTopic", device)
                .build());

        producer.send(copy(order, topic + "_delay", "remember " + item)
                .addProperty("originMqttTopic", device)
                .setDeliveryTimestamp(System.currentTimeMillis() + 1_000)
                .build());

        Transaction transaction = producer.beginTransaction();
        producer.send(
                copy(order, topic + "_transaction", "paid " + item)
                        .addProperty("originMqttTopic", device)
                        .build(),
                transaction);
        transaction.commit(); // after the commit in the service's database

        for (String step : List.of("packed", "shipped", "delivered")) {
            producer.send(copy(order, topic + "_fifo", step + " " + item)
                    .addProperty("originMqttTopic", device + "/" + step)
                    .setMessageGroup(order.getMessageId().toString())
                    .build());
        }
    }

    /** A topic or properties that are too large for RocketMQ come before the payload. */
    private static String payload(MessageView order) {
        Map<String, String> properties = order.getProperties();
        int start = Integer.parseInt(properties.getOrDefault("mqttTopicInBody", "0"))
                + Integer.parseInt(properties.getOrDefault("mqttPropertiesInBody", "0"));
        return StandardCharsets.UTF_8.decode(order.getBody().position(start)).toString();
    }

    /** A message with the properties of the order. They include the Correlation Data of MQTT 5.0. */
    private static MessageBuilder copy(MessageView order, String to, String text) {
        MessageBuilder message = SDK.newMessageBuilder().setTopic(to).setBody(text.getBytes(StandardCharsets.UTF_8));
        order.getProperties().forEach((name, value) -> {
            if (!name.equals("__SHARDINGKEY")) { // the proxy accepts a message group only in a FIFO topic
                message.addProperty(name, value);
            }
        });
        return message;
    }
}
