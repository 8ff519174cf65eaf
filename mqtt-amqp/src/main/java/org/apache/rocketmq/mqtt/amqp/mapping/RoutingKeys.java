// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The routing key of a published message, and those of its headers CC and BCC. A queue reads only the topics of its own
 * bindings, so each key needs a copy of the message.
 *
 * @param keys see {@link RoutingNote#keys}
 * @param copies see {@link RoutingNote#copies}
 */
public record RoutingKeys(List<String> keys, List<TopicName> copies) {
    private static final int MOST = 64;
    private static final RoutingKeys IN_TOPIC = new RoutingKeys(List.of(), List.of());

    /**
     * @param topic of the routing key
     * @throws IllegalArgumentException if the headers are not valid
     */
    public static RoutingKeys of(AmqpMessage sent, TopicName topic) {
        Map<String, Object> headers = Headers.of(sent.properties());
        if (headers.get(Headers.CC) != null || headers.get(Headers.BCC) != null) {
            List<String> keys = Stream.of(
                            Stream.of(sent.routingKey()), keysIn(headers, Headers.CC), keysIn(headers, Headers.BCC))
                    .flatMap(each -> each)
                    .distinct()
                    .toList();
            if (keys.size() > MOST) {
                throw new IllegalArgumentException(keys.size() + " routing keys (expected: at most " + MOST + ")");
            } else if (keys.size() > 1) {
                return new RoutingKeys(
                        keys,
                        keys.stream()
                                .map(key -> topicOfCopy(sent.exchange(), key))
                                .distinct()
                                .toList());
            }
        }
        return sent.exchange().equals(Addresses.TOPIC_EXCHANGE) && Addresses.hidesKey(topic, sent.routingKey())
                ? new RoutingKeys(List.of(sent.routingKey()), List.of())
                : IN_TOPIC;
    }

    /** A text is an ordinary header: devices can set one of this name. RabbitMQ too ignores other values in the array. */
    private static Stream<String> keysIn(Map<String, Object> headers, String name) {
        Object value = headers.get(name);
        if (value instanceof List<?> all) {
            return all.stream().filter(HeaderValues::isText).map(Object::toString);
        } else if (value == null || HeaderValues.isText(value)) {
            return Stream.empty();
        }
        throw new IllegalArgumentException("invalid header " + name + " (expected: an array of routing keys)");
    }

    private static TopicName topicOfCopy(String exchange, String key) {
        if (!ShortStrings.fits(key)) {
            throw new IllegalArgumentException("a key in CC or BCC is too long (expected: at most 255 bytes)");
        }
        TopicName topic = Addresses.topicOf(exchange, key);
        if (exchange.equals(Addresses.TOPIC_EXCHANGE)
                ? topic.isReserved()
                : ExchangeTopics.isOfDevices(topic.value())) {
            throw new IllegalArgumentException(
                    "CC or BCC with the special key '" + key + "' (expected: a message of its own)");
        }
        return topic;
    }
}
