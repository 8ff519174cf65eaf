// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * The copies that wait while a broker has no room for further light queues. Only some of them need a new queue, so they do
 * not hold up other MQTT topics. The checkpoints stay before them. Guarded by this.
 */
final class WaitingCopies {

    /** Above this, the reader waits for each further copy. */
    private static final long MOST_BYTES = 4 << 20;

    /** The same for MQTT topics: the first copy of each is sent again and again. */
    private static final int MOST_TOPICS = 256;

    private final Map<TopicName, CompletionStage<Void>> last = new HashMap<>();
    private long bytes;
    private boolean hasFailed;

    /** Whether all copies are stored. After a failure, the next reader has to store them. */
    synchronized boolean areStored() {
        return last.isEmpty() && !hasFailed;
    }

    /** The latest copy that waits for a topic; null if there is none. */
    synchronized @Nullable CompletionStage<Void> lastOf(TopicName topic) {
        return last.get(topic);
    }

    /** Returns false if there is no room. */
    synchronized boolean add(Message message, CompletionStage<Void> stored) {
        if (bytes > MOST_BYTES || (last.size() >= MOST_TOPICS && !last.containsKey(message.topic()))) {
            return false;
        }
        bytes += message.weight();
        last.put(message.topic(), stored);
        stored.whenComplete((done, fault) -> remove(message, stored, fault != null));
        return true;
    }

    private synchronized void remove(Message message, CompletionStage<Void> stored, boolean isFailure) {
        bytes -= message.weight();
        last.remove(message.topic(), stored);
        hasFailed |= isFailure;
    }
}
