// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.clients;

import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.history.History;
import org.apache.rocketmq.mqtt.simulation.history.Message;

/** What to publish: one message for each topic, without waiting for answers. */
public record Content(List<String> topics, int qos, Option option, int amount) {
    /** Matches no topic, and has a first level of its own. */
    public static final String OTHER_FILTER = "other/1";

    public enum Option {
        NONE,
        RETAIN,
        CLEAR_RETAINED,
        RECEIPT,
        /** AMQP consumers reject it for good. */
        REJECT,
        /** AMQP consumers give it back once. */
        REQUEUE,
        /** A limit for backlogs must keep it from all subscribers. */
        DISCARD,
        /** The same, with RETAIN. */
        RETAIN_AND_DISCARD,
        /** The amount is in seconds. */
        EXPIRY,
        /** The amount is in seconds. */
        DELAY,
        /** The amount is in bytes. */
        PADDING,
        /** A service names the light queue of the topic. With an amount, it sends to the RocketMQ topic {@code b}. */
        NAMED_QUEUE,
        /** It also names the queue of the filter that has {@code +} for the first level of the topic. */
        NAMED_QUEUES,
        /** Like {@link #NAMED_QUEUE}, but it also names the queue of {@link #OTHER_FILTER}. */
        NAMED_OTHER_QUEUE,
        /** A service sends it to {@code MQTT_DEFAULT}. */
        IN_DEFAULT_TOPIC
    }

    public static Content of(String topic, int qos) {
        return new Content(List.of(topic), qos, Option.NONE, 0);
    }

    Message newMessage(History history, Message.Origin origin, String publisher, String topic) {
        Message message = history.newMessage(origin, publisher, topic, qos);
        message.empty = option == Option.CLEAR_RETAINED;
        message.retain = option == Option.RETAIN || option == Option.RETAIN_AND_DISCARD || message.empty;
        message.mustBeDiscarded = option == Option.DISCARD || option == Option.RETAIN_AND_DISCARD;
        message.wantsReceipt = option == Option.RECEIPT;
        message.namesQueues =
                option == Option.NAMED_QUEUE || option == Option.NAMED_QUEUES || option == Option.NAMED_OTHER_QUEUE;
        message.rejected = option == Option.REJECT;
        message.requeued = option == Option.REQUEUE;
        message.expirySeconds = option == Option.EXPIRY ? amount : 0;
        message.delaySeconds = option == Option.DELAY ? amount : 0;
        message.padding = option == Option.PADDING ? amount : 0;
        return message;
    }

    Stream<Content> halves() {
        int size = topics.size();
        return size == 1
                ? Stream.empty()
                : Stream.of(topics.subList(0, size / 2), topics.subList(size / 2, size))
                        .map(half -> new Content(half, qos, option, amount));
    }

    @Override
    public String toString() {
        return String.join(", ", topics) + " with QoS " + qos + (option == Option.NONE ? "" : ", " + option)
                + (amount == 0 ? "" : " " + amount);
    }
}
