// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.function.Predicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;

/**
 * Decides which of the two readers of a RocketMQ topic delivers a message to subscribers. Subscriptions start readers
 * only for their parent topics. But RocketMQ 5 wants delayed, transactional and FIFO messages in topics of their own.
 *
 * @param isFeedTopic whether a topic is read without subscriptions
 */
record ServiceTopics(ParentTopics parents, Predicate<String> isFeedTopic) {

    /** Whether the message is in a feed topic and names an MQTT topic with another parent. */
    boolean isOutsideItsParent(MessageExt stored) {
        String topic = stored.getUserProperty(MessageProperties.TOPIC);
        return topic != null
                && isFeedTopic.test(stored.getTopic())
                && !parents.mayStore(stored.getTopic(), topic.split("/", 2)[0]);
    }
}
