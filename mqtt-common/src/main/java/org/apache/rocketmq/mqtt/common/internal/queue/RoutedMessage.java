// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.queue;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** A message as bindings see it: its exchange, its keys and its headers, with local names. Immutable. */
public final class RoutedMessage {
    /** Begins the value of a header that is text. */
    public static final String TEXT = "s";

    /** The headers that tell AMQP consumers where a message of {@code amq.topic} comes from. */
    public static final String TOPIC_HEADER = "originMqttTopic";

    public static final String CLIENT_HEADER = "clientId";

    private final Message message;
    private final RoutingNote note;
    private final String exchange;
    private final List<String> keys = new ArrayList<>(2);

    public RoutedMessage(Message message, RoutingNote note) {
        this.message = TenantMessages.local(message);
        String topic = this.message.topic().value();
        this.note = note;
        this.exchange = ExchangeTopics.exchangeOf(topic);
        for (String key : note.keys()) {
            keys.add(ExchangeTopics.levelsOf(key));
            if (isOfDevices() && key.indexOf('/') >= 0) { // it also names an MQTT topic
                keys.add(levelsOfDevice(key));
            }
        }
        if (keys.isEmpty()) {
            keys.add(isOfDevices() ? levelsOfDevice(topic) : ExchangeTopics.levelsIn(topic));
        }
    }

    private static String levelsOfDevice(String topic) {
        return ExchangeTopics.levelsOf(topic.replace('/', '.'));
    }

    /** The exchange to which it was published. */
    public String exchange() {
        return exchange;
    }

    boolean isOfDevices() {
        return exchange.equals(ExchangeTopics.OF_DEVICES);
    }

    /** The levels of each key. */
    public List<String> keys() {
        return keys;
    }

    /** The topics of all copies. */
    List<TopicName> topics() {
        return note.copies().isEmpty() ? List.of(message.topic()) : note.copies();
    }

    boolean isUnroutedIn(String other) {
        return note.unrouted().contains(other);
    }

    /** The value as {@link Binding.Headers} has it; null if there is no such header. */
    @Nullable
    String header(String name) {
        if (isOfDevices() && name.equals(TOPIC_HEADER)) {
            return TEXT + message.topic().value();
        } else if (isOfDevices() && name.equals(CLIENT_HEADER)) {
            return message.publisher() == null
                    ? null
                    : TEXT + message.publisher().value();
        } else if (name.equals(PublisherNames.USER)) {
            return message.user() == null ? null : TEXT + message.user();
        } else if (PublisherNames.includes(name) && isOfMqttClient()) {
            return null;
        }
        String text = AmqpProperty.valueIn(message.properties().userProperties(), name);
        return note.headers().getOrDefault(name, text == null ? null : TEXT + text);
    }

    /** A message of AMQP with a header among the {@link PublisherNames} always has the property. */
    private boolean isOfMqttClient() {
        return message.publisher() != null
                && AmqpProperty.valueIn(message.properties().userProperties()) == null;
    }
}
