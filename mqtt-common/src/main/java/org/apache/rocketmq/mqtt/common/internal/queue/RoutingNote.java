// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the gateway of an AMQP publisher tells the queues about a message, in a hidden user property. Most messages need
 * no note.
 *
 * @param keys the routing key, then those of the headers CC and BCC; empty if the topic tells the only key
 * @param copies the local topics of all stored copies, in their order; empty if there is only one
 * @param unrouted the exchanges in which no binding matched, and which have an alternate exchange
 * @param headers as {@link Binding.Headers} has them, as far as the user properties do not tell them
 */
public record RoutingNote(
        List<String> keys, List<TopicName> copies, List<String> unrouted, Map<String, String> headers) {

    public static final RoutingNote NONE = new RoutingNote(List.of(), List.of(), List.of(), Map.of());

    private static final Logger LOG = LoggerFactory.getLogger(RoutingNote.class);

    /** In Base64, they fit into a text of MQTT. */
    private static final int MAX_BYTES = 48_000;

    private static final Codec<RoutingNote> FORMAT = Codec.versions(
            "routing note",
            List.of(Codec.record(
                    RoutingNote.class,
                    Codec.TEXT.list(),
                    Codec.TEXT.as(TopicName::new, TopicName::value).list(),
                    Codec.TEXT.list(),
                    Codec.map(Codec.TEXT, Codec.TEXT))));

    /** Only clients are trusted: the API and RocketMQ producers can set any property. */
    public static RoutingNote of(Message message) {
        String text = message.publisher() == null
                ? null
                : AmqpProperty.valueIn(message.properties().userProperties(), AmqpProperty.ROUTING);
        if (text == null) {
            return NONE;
        }
        try {
            return FORMAT.decode(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            LOG.debug(
                    "topic={} routed without its damaged {}: {}", message.topic(), AmqpProperty.ROUTING, e.toString());
            return NONE;
        }
    }

    public boolean isEmpty() {
        return keys.isEmpty() && copies.isEmpty() && unrouted.isEmpty() && headers.isEmpty();
    }

    /** @throws IllegalArgumentException if the note is too large */
    public Message addTo(Message message) {
        if (isEmpty()) {
            return message;
        }
        byte[] bytes = FORMAT.encode(this);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "keys and headers for routing of " + bytes.length + " bytes (expected: at most " + MAX_BYTES + ")");
        }
        List<PublishProperties.UserProperty> all =
                new ArrayList<>(message.properties().userProperties());
        all.add(new PublishProperties.UserProperty(
                AmqpProperty.ROUTING, Base64.getEncoder().encodeToString(bytes)));
        return message.with(message.properties().withUserProperties(all));
    }
}
