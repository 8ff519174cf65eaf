// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * How far a stored session was sent the retained messages of one subscription. It has this {@link SessionField} until the last one is sent.
 *
 * @param after the last topic that was sent; null before the first
 * @param revision messages with a higher one come from the subscription's queue; 0 if that is not known
 */
public record RetainedPosition(@Nullable TopicName after, long revision) {
    /** For a SUBSCRIBE that was not answered. */
    public static final RetainedPosition UNREAD = new RetainedPosition(null, 0);

    /** By the names of their fields. */
    public static Map<QueueName, RetainedPosition> allIn(SessionState state) {
        Map<QueueName, RetainedPosition> all = new HashMap<>();
        SessionField.allIn(state)
                .filter(field -> SessionField.isRetained(field.name()))
                .forEach(field -> all.put(field.name(), of(field.valuesIn(state))));
        return all;
    }

    private static RetainedPosition of(Map<String, Long> values) {
        return values.entrySet().stream()
                .findFirst()
                .map(only -> new RetainedPosition(
                        only.getKey().isEmpty() ? null : new TopicName(only.getKey()), only.getValue()))
                .orElse(UNREAD);
    }

    /** The changes that replace the stored position. They must be written together. */
    public List<SessionChange> changes(QueueName name) {
        SessionField field = new SessionField(name);
        return List.of(field.removal(), field.put(after == null ? "" : after.value(), revision));
    }
}
