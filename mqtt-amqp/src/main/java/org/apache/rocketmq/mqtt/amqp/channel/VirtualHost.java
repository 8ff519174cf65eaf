// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import java.util.List;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.MessageMapping;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.cs.deliver.GroupMessage;

/** The conventions of the clients of one virtual host. All of one tenant have the same exchanges and queues. Topics are local. Immutable. */
public interface VirtualHost {
    /** The conventions of RabbitMQ. */
    VirtualHost ROOT = new VirtualHost() {};

    /** Whether a publisher names an exchange that must exist. */
    default boolean hasExchanges() {
        return true;
    }

    default Message toMessage(AmqpMessage sent, ClientId publisher, long nowMillis) {
        return MessageMapping.toMessage(sent, publisher, nowMillis);
    }

    default AmqpMessage toSend(GroupMessage message, Message whole, long nowMillis) {
        return MessageMapping.toAmqp(whole, message.source(), nowMillis);
    }

    /** The bindings of a queue that is consumed without a declaration; empty if it needs one. */
    default List<TopicFilter> implicitBindings(String queue) {
        return List.of();
    }
}
