// SPDX-License-Identifier: Apache-2.0

import java.nio.charset.StandardCharsets;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** The backend service of docs/start/tutorial.md. It answers each temperature with a command for the heating. */
public final class Thermostat {

    /** @param args the address of the name server */
    public static void main(String[] args) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("thermostat");
        producer.setNamesrvAddr(args[0]);
        producer.start();

        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("thermostat");
        consumer.setNamesrvAddr(args[0]);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("home", "MQTT_COMMON"); // only messages of devices have this tag
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            try {
                for (MessageExt message : messages) {
                    receive(message, producer);
                }
                return ConsumeOrderlyStatus.SUCCESS;
            } catch (Exception e) {
                System.err.println("cannot answer, will try again: " + e);
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
        });
        consumer.start();
        Runtime.getRuntime().addShutdownHook(new Thread(consumer::shutdown)); // stores how far it has read
    }

    private static void receive(MessageExt message, DefaultMQProducer producer) throws Exception {
        String topic = message.getProperties().getOrDefault("originMqttTopic", "");
        String degrees = payload(message);
        if (topic.endsWith("/temperature") && degrees.matches("-?\\d+(\\.\\d+)?")) {
            String command = Double.parseDouble(degrees) < 20 ? "on" : "off";
            Message answer = new Message("home", command.getBytes(StandardCharsets.UTF_8));
            answer.putUserProperty("originMqttTopic", topic.replace("/temperature", "/heating"));
            producer.send(answer);
            System.out.println(topic + " " + degrees + " -> " + command);
        }
    }

    /** A topic or properties that are too large for RocketMQ come before the payload. */
    private static String payload(MessageExt message) {
        int start = Integer.parseInt(message.getProperties().getOrDefault("mqttTopicInBody", "0"))
                + Integer.parseInt(message.getProperties().getOrDefault("mqttPropertiesInBody", "0"));
        return new String(message.getBody(), start, message.getBody().length - start, StandardCharsets.UTF_8);
    }
}
