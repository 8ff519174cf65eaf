// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * The topic aliases that a client has chosen (MQTT 5.0 section 3.3.2.3.4). They end with the connection
 * [MQTT5-3.3.2-7]. Event loop only.
 */
final class TopicAliases {

    /** The highest alias. Each keeps a topic in memory for as long as the client is connected. */
    static final int MAXIMUM = 16;

    private @Nullable TopicName @Nullable [] topics;

    /** Longer topics get no alias: messages to them are refused. */
    int maxTopicLength = Integer.MAX_VALUE;

    void set(int alias, TopicName topic) {
        if (topics == null) {
            topics = new TopicName[MAXIMUM + 1];
        }
        topics[alias] = topic.value().length() <= maxTopicLength ? topic : null;
    }

    /** Returns null if the client has not set the alias. */
    @Nullable
    TopicName get(int alias) {
        return topics == null ? null : topics[alias];
    }

    Map<Integer, TopicName> all() {
        Map<Integer, TopicName> all = new HashMap<>();
        for (int alias = 1; alias <= MAXIMUM; alias++) {
            TopicName topic = get(alias);
            if (topic != null) {
                all.put(alias, topic);
            }
        }
        return all;
    }
}
