// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Set;
import java.util.TreeSet;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.jspecify.annotations.Nullable;

/**
 * Says which broker stores a message while none has failed. The gateways change it together: see ADR 013.
 *
 * @param brokers their names; empty if the gateways have agreed on none, so that the routes decide
 * @param skipsSlash whether a topic with a {@link LeadingSlash} has the parent topic and the addressee of the topic
 *     without it. That can move its messages: the parent topic may be on other brokers than the default topic
 */
public record Layout(BrokerChoice choice, Set<String> brokers, boolean skipsSlash) {

    public Layout {
        brokers = Ordered.copyOf(new TreeSet<>(brokers));
    }

    /**
     * Null if no queue is writable.
     *
     * @param queueHash selects the queue at the broker
     */
    @Nullable
    QueueAddress home(TopicQueues queues, TopicName topic, @Nullable ClientId publisher, int queueHash) {
        return queues.home(hashOf(topic, publisher), queueHash, brokers);
    }

    /** Selects the broker. */
    public int hashOf(TopicName topic, @Nullable ClientId publisher) {
        return choice.hashOf(topic, publisher, skipsSlash);
    }

    /** For a message that only one broker may store; null if it has no queue for it. */
    @Nullable
    QueueAddress queueAt(TopicQueues queues, Broker broker, int hash) {
        return queues.drained().contains(broker) && brokers.contains(broker.name())
                ? queues.usedAt(broker, hash)
                : queues.queueAt(broker, hash);
    }
}
