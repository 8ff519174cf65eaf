// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;

/**
 * The messages that wait for a session. One that is in several of its light queues counts once.
 *
 * @param oldestAtMillis when the oldest one that was seen was stored; 0 if none was
 * @param unseenEntries entries that are known to exist, and were not read
 * @param byQueue the same for each light queue alone
 */
public record BacklogCount(
        Count messages, long oldestAtMillis, long unseenEntries, Map<QueueName, BacklogCount> byQueue) {

    public static final BacklogCount NONE = of(Count.ZERO);
    public static final BacklogCount UNKNOWN = of(Count.UNKNOWN);

    public static BacklogCount of(Count messages) {
        return new BacklogCount(messages, 0, 0, Map.of());
    }

    /** With further messages, which belong to none of the queues. */
    public BacklogCount plus(Count more) {
        return plus(of(more));
    }

    BacklogCount plus(BacklogCount other) {
        long oldest = oldestAtMillis == 0 || other.oldestAtMillis == 0
                ? oldestAtMillis + other.oldestAtMillis
                : Math.min(oldestAtMillis, other.oldestAtMillis);
        return new BacklogCount(messages.plus(other.messages), oldest, unseenEntries + other.unseenEntries, byQueue);
    }

    BacklogCount with(Count total, Map<QueueName, BacklogCount> parts) {
        return new BacklogCount(total, oldestAtMillis, unseenEntries, parts);
    }

    public BacklogCount of(QueueName queue) {
        return byQueue.getOrDefault(queue, NONE);
    }
}
