// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What to store for a message that is published to an exchange. Its topics are qualified.
 *
 * @param exchange null if there is no such exchange
 * @param messages to be stored in this order: one for each routing key, and none without an exchange
 * @param isRouted false if it is certain that no queue takes the message
 * @param passedTo the topics that its keys have in the further exchanges which it reaches
 * @param onFinished must run once, when the messages are stored or given up: the removal of a binding may wait for it
 */
public record Routed(
        @Nullable Exchange exchange,
        List<Message> messages,
        boolean isRouted,
        List<TopicName> passedTo,
        Runnable onFinished) {
    /** For a result that relies on no binding. */
    public Routed(@Nullable Exchange exchange, List<Message> messages, boolean isRouted, List<TopicName> passedTo) {
        this(exchange, messages, isRouted, passedTo, () -> {});
    }
}
