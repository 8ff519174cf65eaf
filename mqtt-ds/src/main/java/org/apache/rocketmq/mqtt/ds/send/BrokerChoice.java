// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Which messages are stored on the same broker. Only these keep their order. */
public enum BrokerChoice {
    /** All topics with the same first level. */
    FIRST_LEVEL,
    /** All messages of one client. */
    PUBLISHER,
    /** All messages of one topic. */
    TOPIC;

    /** The hash that selects the broker; the same on every gateway. */
    public int hashOf(TopicName topic, @Nullable ClientId publisher) {
        return switch (this) {
            case FIRST_LEVEL -> topic.firstLevel().hashCode();
            case PUBLISHER -> (publisher == null ? topic.value() : publisher.value()).hashCode();
            case TOPIC -> topic.value().hashCode();
        };
    }
}
