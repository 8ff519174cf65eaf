// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.example;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.stereotype.Service;

/** Takes the orders of devices with rocketmq-spring, and answers with each type of message. */
@SpringBootApplication(proxyBeanMethods = false)
public class SpringService {

    public static void main(String[] args) {
        SpringApplication.run(SpringService.class, args);
    }

    @Service
    @RocketMQMessageListener(topic = "${topic}", selectorExpression = "MQTT_COMMON", consumerGroup = "${topic}_spring")
    static class Orders implements RocketMQListener<MessageExt> {

        private final RocketMQTemplate rocketMq;

        Orders(RocketMQTemplate rocketMq) {
            this.rocketMq = rocketMq;
        }

        /** After an exception, RocketMQ delivers the order again. */
        @Override
        public void onMessage(MessageExt order) {
            String topic = order.getTopic();
            String item = payload(order);
            String device = topic + "/answers/" + order.getProperty("clientId");

            // A record for other services. The subscribers of the order do not get it.
            rocketMq.syncSend(topic + "_archive", copy(order, item).build());

            rocketMq.syncSend(topic, answer(order, device, "received " + item));
            rocketMq.syncSendDelayTimeSeconds(topic, answer(order, device, "remember " + item), 1);
            rocketMq.sendMessageInTransaction(topic, answer(order, device, "paid " + item), null);
            for (String step : List.of("packed", "shipped", "delivered")) {
                rocketMq.syncSendOrderly(topic, answer(order, device, step + " " + item), device);
            }
        }

        /** A topic or properties that are too large for RocketMQ come before the payload. */
        private static String payload(MessageExt order) {
            Map<String, String> properties = order.getProperties();
            int start = Integer.parseInt(properties.getOrDefault("mqttTopicInBody", "0"))
                    + Integer.parseInt(properties.getOrDefault("mqttPropertiesInBody", "0"));
            return new String(order.getBody(), start, order.getBody().length - start, StandardCharsets.UTF_8);
        }

        private static Message<String> answer(MessageExt order, String mqttTopic, String text) {
            return copy(order, text).setHeader("originMqttTopic", mqttTopic).build();
        }

        /** A message with the properties of the order. They include the Correlation Data of MQTT 5.0. */
        private static MessageBuilder<String> copy(MessageExt order, String text) {
            return MessageBuilder.withPayload(text).copyHeaders(order.getProperties());
        }
    }

    /** A real service stores the payment in its database here, and looks it up after a crash. */
    @RocketMQTransactionListener
    static class Payments implements RocketMQLocalTransactionListener {

        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return RocketMQLocalTransactionState.COMMIT;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}
