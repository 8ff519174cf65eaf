// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/** Names a shared group as {@code $share/NAME/FILTER}, which is also the client id of its stored session. */
public final class GroupIds {

    private GroupIds() {}

    /** The group of a subscription in any spelling; null if it is not shared, or not valid. */
    public static @Nullable ClientId of(TopicFilter subscribed) {
        if (!subscribed.isShared() || subscribed.withoutGroup() == null) {
            return null;
        }
        String value = subscribed.value();
        String id = TopicFilter.SHARED
                + (value.startsWith(TopicFilter.QUEUE) ? value : value.substring(value.indexOf('/') + 1));
        return ClientId.fault(id) == null ? new ClientId(id) : null;
    }
}
