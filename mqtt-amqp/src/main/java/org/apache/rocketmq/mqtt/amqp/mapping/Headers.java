// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import com.rabbitmq.client.AMQP.BasicProperties;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutedMessage;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;

/** The headers that have a meaning for the gateway. They never become user properties, or the reverse. */
final class Headers {

    // in both directions, as in RabbitMQ
    static final String REPLY_TOPIC = "x-reply-to-topic";
    static final String CORRELATION = "x-correlation-id";

    // from publishers
    static final String QOS = "x-mqtt-qos";
    static final String RETAIN = "x-mqtt-retain";

    // further routing keys; consumers get only the first header
    static final String CC = "CC";
    static final String BCC = "BCC";

    // to consumers; they have no effect if a service copies them into its own message
    static final String TOPIC = RoutedMessage.TOPIC_HEADER;
    static final String CLIENT_ID = RoutedMessage.CLIENT_HEADER;
    static final String USER = PublisherNames.USER;
    static final String PUBLISHED_QOS = "x-mqtt-publish-qos";
    static final String PUBLISHED_RETAIN = "x-mqtt-publish-retain";

    static final Set<String> OF_DELIVERIES = Set.of(TOPIC, CLIENT_ID, USER, PUBLISHED_QOS, PUBLISHED_RETAIN);

    private static final Set<String> OTHERS =
            Set.of(REPLY_TOPIC, CORRELATION, QOS, RETAIN, AmqpProperty.NAME, AmqpProperty.ROUTING);

    private Headers() {}

    static boolean isReserved(String name) {
        return OF_DELIVERIES.contains(name) || OTHERS.contains(name);
    }

    static Map<String, Object> of(BasicProperties properties) {
        return properties.getHeaders() == null ? Map.of() : properties.getHeaders();
    }
}
