// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/** Reads the messages of a topic filter from RocketMQ's own topics, first old and then new ones. Any thread; never blocks. */
public interface Replays {
    /**
     * Finds where a new replay starts. Fails with REFUSED if the topic cannot be replayed.
     *
     * @param from see {@link ReplayPosition#parse}
     */
    CompletionStage<ReplayPosition> start(TopicFilter topics, String from);

    /** @return null if this node has as many replays as it may */
    @Nullable
    Replay open(TopicFilter topics, ClientId reader, ReplayPosition from);

    /** Reads a message of a replay again. Empty if the broker does not have it any more. */
    CompletionStage<Optional<StoredMessage>> read(Delivery.Queued message);

    /** The replays of this node, for operators. */
    CompletionStage<List<Status>> running();

    interface Replay {
        /**
         * Completes when there are messages, or now and then if only the position has moved. Waits for brokers that are
         * down. One call at a time.
         */
        CompletionStage<Page> next();

        void close();
    }

    /** @param reached log positions before which the replay has had all messages, with those of this page */
    record Page(List<Entry> entries, StartPoint reached) {}

    /** The messages of one broker have ascending log positions. */
    record Entry(String broker, StoredMessage message) {}

    /**
     * @param isLive whether it has had all old messages
     * @param storedAtMillis of the last message; 0 if there was none
     * @param problem why it cannot read a broker; null if it can
     */
    record Status(
            ClientId client,
            TopicFilter topics,
            boolean isLive,
            long messages,
            long storedAtMillis,
            @Nullable String problem) {}
}
