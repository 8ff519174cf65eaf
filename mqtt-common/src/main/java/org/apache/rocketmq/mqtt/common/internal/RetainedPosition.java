// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.HexFormat;
import java.util.List;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * How far a stored session was sent the retained messages of one subscription. Until the last one is sent, the session has
 * this among its queue positions, as it has that of a replay. So each session store can keep it.
 *
 * @param after the last topic that was sent; null before the first
 * @param revision messages with a higher one come from the subscription's queue; 0 if that is not known
 */
public record RetainedPosition(@Nullable TopicName after, long revision) {
    /** For a SUBSCRIBE that was not answered. */
    public static final RetainedPosition UNREAD = new RetainedPosition(null, 0);

    private static final String NAME = "$retained-";

    /** Precedes the topic. Earlier releases ignore the position, but may add the names of brokers to it. */
    private static final String AFTER = "#";

    /** The name of the position that belongs to a subscription's queue. */
    public static QueueName nameFor(QueueName queue) {
        return new QueueName(NAME + HexFormat.of().formatHex(Sha256.of(queue.value()), 0, 16));
    }

    public static boolean isName(QueueName name) {
        return name.value().startsWith(NAME);
    }

    public static RetainedPosition ofStored(StartPoint stored) {
        for (String key : stored.marks().keySet()) {
            if (key.startsWith(AFTER)) {
                return new RetainedPosition(
                        key.equals(AFTER) ? null : new TopicName(key.substring(AFTER.length())), stored.at(key));
            }
        }
        return UNREAD;
    }

    /** The changes that replace the stored position. They must be written together. */
    public List<SessionChange> changes(QueueName name) {
        return List.of(
                removal(name), new SessionChange.Moved(name, after == null ? AFTER : AFTER + after.value(), revision));
    }

    public static SessionChange removal(QueueName name) {
        return new SessionChange.Unsubscribed(new TopicFilter(name.value()), name);
    }
}
