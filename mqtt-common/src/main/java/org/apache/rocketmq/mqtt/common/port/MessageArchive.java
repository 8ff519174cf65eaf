// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Finds stored messages by their ids, for operators. Safe for any thread; no method blocks.
 *
 * <p>Internal: it connects the modules of the gateway, and a {@link Store} needs only its records. Its methods stay as they are; new
 * ones belong in {@code common.internal}.
 */
public interface MessageArchive {

    /** {@link #lastRetained} searches so many of the latest messages in the queue of the topic. */
    int RETAINED_SEARCHED = 50_000;

    /**
     * The id of a message that is stored with {@link MessageStore#appendOnce}.
     *
     * @param key the same key
     */
    String idOf(TopicName topic, String key);

    /**
     * Reads a message. Brokers find a new message some milliseconds after it was stored.
     *
     * @return empty if no broker has the message. Fails with category RETRY if one does not answer and the others do not
     *     have it, and with {@link IllegalArgumentException} if the id is not valid
     */
    CompletionStage<Optional<Found>> find(String id);

    /** The last message with a payload that was retained for a topic, also if it was deleted since. */
    CompletionStage<Optional<Message>> lastRetained(TopicName topic);

    /**
     * A stored message.
     *
     * @param position log position at its broker, see {@link org.apache.rocketmq.mqtt.common.model.StartPoint}
     * @param queues light queues that have the message
     * @param isFromGateway whether a gateway stored it, and not a backend service
     */
    record Found(
            Message message,
            String broker,
            long position,
            long storedAtMillis,
            Set<QueueName> queues,
            boolean isFromGateway) {
        public Found {
            queues = Ordered.copyOf(queues);
        }

        /** A message without a publisher and without light queues counts as one of a backend service. */
        public Found(Message message, String broker, long position, long storedAtMillis, Set<QueueName> queues) {
            this(message, broker, position, storedAtMillis, queues, message.publisher() != null || !queues.isEmpty());
        }
    }
}
