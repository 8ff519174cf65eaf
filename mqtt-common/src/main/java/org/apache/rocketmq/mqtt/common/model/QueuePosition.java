// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.jspecify.annotations.Nullable;

/**
 * How far a session has read a light queue.
 *
 * @param start where the subscription began; null unless that was during the present connection
 * @param next the session has taken all messages from its start up to this point
 * @param early log positions of further messages that it took from memory, by broker
 */
public record QueuePosition(@Nullable StartPoint start, StartPoint next, Map<String, List<Long>> early) {

    public QueuePosition {
        early = Ordered.copyOf(early);
    }

    /** The position in a stored session. */
    public static QueuePosition at(StartPoint next) {
        return new QueuePosition(null, next, Map.of());
    }

    /** Whether the message at a log position was sent or omitted, or is older than the subscription. */
    public boolean hasPassed(String broker, long position) {
        return position < next.at(broker) || earlyAt(broker).contains(position);
    }

    public List<Long> earlyAt(String broker) {
        return early.getOrDefault(broker, List.of());
    }
}
