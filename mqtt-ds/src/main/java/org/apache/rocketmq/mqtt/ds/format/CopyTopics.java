// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.Set;

/** RocketMQ's topics with copies of messages. Copies have all properties, so some are in light queues, too. */
public final class CopyTopics {

    /** The topics of delayed messages and of transactions without a decision. */
    private static final Set<String> NAMES = Set.of("SCHEDULE_TOPIC_XXXX", "TRANS_CHECK_MAX_TIME_TOPIC");

    private CopyTopics() {}

    public static boolean contain(String topic) {
        return NAMES.contains(topic)
                || topic.startsWith("%RETRY%")
                || topic.startsWith("%DLQ%")
                || topic.startsWith("RMQ_SYS_")
                || topic.startsWith("rmq_sys_");
    }
}
