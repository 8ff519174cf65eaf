// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The group of a shared subscription. {@code $oshare/NAME/FILTER} is the same group as {@code $share/NAME/FILTER}, and
 * {@code $queue/FILTER} is short for {@code $share/$queue/FILTER}.
 *
 * @param session the client id under which the metadata keeps the session of the group
 */
public record Group(ClientId session, TopicFilter filter) {

    /** Null unless the text is a valid shared subscription. */
    public static @Nullable Group of(String subscribed) {
        if (TopicFilter.fault(subscribed) != null) {
            return null;
        }
        TopicFilter shared = new TopicFilter(subscribed);
        ClientId session = GroupIds.of(shared);
        return session == null ? null : new Group(session, Objects.requireNonNull(shared.withoutGroup()));
    }
}
