// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import com.rabbitmq.client.AMQP.BasicProperties;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.ServiceIds;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutingNote;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Converts AMQP messages to those of the gateway and back, as RabbitMQ 4 does for MQTT 5.0. Bodies are not copied. */
public final class MessageMapping {

    private MessageMapping() {}

    /**
     * Converts a published message. The caller checks that its {@code user-id} is the user of the connection.
     *
     * @throws IllegalArgumentException if the key or a property is not valid
     */
    public static Message toMessage(AmqpMessage sent, ClientId publisher, long nowMillis) {
        TopicName topic = Addresses.topicOf(sent.exchange(), sent.routingKey());
        PublishedProperties properties = new PublishedProperties(sent.properties());
        return new Message(
                topic,
                Payload.of(sent.body()),
                properties.qos(),
                properties.retain(),
                publisher,
                0,
                properties.forTopic(topic, nowMillis));
    }

    /** Messages that were not published with AMQP have the lowest priority, 0. */
    public static int priorityOf(Message message) {
        BasicProperties original = OriginalProperties.of(message);
        return original == null || original.getPriority() == null ? 0 : original.getPriority() & 0xFF;
    }

    /** Names a message by its position in RocketMQ, as forwards do, so that each repeat has the same id. */
    public static String idOf(Delivery.Queued source) {
        return source.broker() + "-" + source.place();
    }

    /** Converts any message for a consumer. The properties of the result fit into a frame of 128 KiB. */
    public static AmqpMessage toAmqp(Message message, Delivery.Queued source, long nowMillis) {
        boolean choosesId = message.publisher() != null && ServiceIds.serviceOf(message.publisher()) != null;

        String topic = message.topic().value();
        List<String> keys = RoutingNote.of(message).keys();
        return new AmqpMessage(
                ShortStrings.truncate(ExchangeTopics.exchangeOf(topic)),
                ShortStrings.truncate(keys.isEmpty() ? Addresses.routingKeyOf(topic) : keys.get(0)),
                DeliveredProperties.of(message, choosesId ? null : idOf(source), nowMillis),
                message.payload().bytes());
    }
}
