// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/**
 * Learns of messages that the reader of another queue has found. A pull can be faster than the announcement. A session must
 * not get later messages of one queue before it knows that its other queues have this entry, too. Any thread.
 */
@FunctionalInterface
public interface OtherQueues {

    void expect(QueueName queue, Broker broker, long position);

    /**
     * @param isUnannounced gets the index of an entry
     * @param except a queue that knows of these entries
     */
    default void tellOf(
            List<MessageExt> entries, IntPredicate isUnannounced, Broker broker, @Nullable QueueName except) {
        Map<String, Long> latest = new HashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            MessageExt entry = entries.get(i);
            if (isUnannounced.test(i)) {
                long position = broker.positionOf(Reference.lastOffsetOf(entry));
                MessageCodec.indexedQueues(entry).forEach(name -> latest.merge(name, position, Math::max));
            }
        }
        latest.forEach((name, position) -> {
            QueueName other = MessageCodec.queueName(name);
            if (other != null && !other.equals(except)) {
                expect(other, broker, position);
            }
        });
    }
}
