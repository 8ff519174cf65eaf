// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded.queue;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The offset that the next message of a light queue gets. Only queues with messages that are stored but not yet indexed
 * need memory. Any thread.
 */
final class NextOffsets {

    private final LightQueueIndex index;
    private final Map<String, Long> ahead = new ConcurrentHashMap<>();

    NextOffsets(LightQueueIndex index) {
        this.index = index;
    }

    long of(String queue) {
        Long next = ahead.get(queue);
        return Math.max(next == null ? 0 : next, index.use(queue).end());
    }

    /** The offsets before this one are in use. Their messages may be indexed already. */
    void advance(String queue, long next) {
        ahead.merge(queue, next, Math::max);
        indexed(queue);
    }

    void indexed(String queue) {
        Long next = ahead.get(queue);
        if (next != null && next <= index.range(queue).end()) {
            ahead.remove(queue, next);
        }
    }
}
