// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.diagnosis;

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
        TopicFilter filter = shared.isShared() ? shared.withoutGroup() : null;
        int nameAt = subscribed.startsWith(TopicFilter.QUEUE) ? 0 : subscribed.indexOf('/') + 1;
        String session = TopicFilter.SHARED + subscribed.substring(nameAt);
        return filter == null || ClientId.fault(session) != null ? null : new Group(new ClientId(session), filter);
    }
}
