// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;

/**
 * Finds stored messages by time, for operators. A search reads a limited number of messages, and leaves out brokers
 * that do not answer. Safe for any thread; no method blocks.
 */
public interface MessageSearch {

    /**
     * The latest messages of a topic, also those that nobody subscribed to.
     *
     * @param beforeMillis by the clocks of the brokers; {@link Long#MAX_VALUE} for the latest
     * @param most a page has more if they were stored in the same millisecond as its last message
     */
    CompletionStage<Page> ofTopic(TopicName topic, long beforeMillis, int most);

    /** The same for the messages in a light queue. Never creates the queue. */
    CompletionStage<Page> inQueue(QueueName queue, long beforeMillis, int most);

    /** If the RocketMQ topic of this name is closed to devices, and so not searched: the key that changes that. */
    default Optional<String> keyThatOpens(String firstLevel) {
        return Optional.empty();
    }

    /**
     * All messages of a period.
     *
     * @param entries the newest first; may be empty although there are older ones
     * @param fromMillis start of the period, and {@code beforeMillis} of the next page; 0 if there are no older messages
     * @param silentBrokers names of the brokers whose messages are missing
     */
    record Page(List<Entry> entries, long fromMillis, List<String> silentBrokers) {}
}
