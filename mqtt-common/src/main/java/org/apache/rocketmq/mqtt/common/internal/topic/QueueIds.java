// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/** Names the stored session of a {@linkplain NamedQueues named queue}, which also has its dead letters. Names are qualified. */
public final class QueueIds {
    /** Begins the sessions of all queues and forwards. They are kept from clients: no shared subscription has an empty name. */
    public static final String OF_ALL_TENANTS = TopicFilter.SHARED + "/";

    /** Begins the sessions of the default tenant's queues. */
    public static final String PREFIX = OF_ALL_TENANTS + "queue/";

    private QueueIds() {}

    public static String prefixOf(Tenant tenant) {
        return tenant.qualify(new ClientId(PREFIX)).value();
    }

    /** The id is also a valid topic filter, like that of each group. */
    public static ClientId sessionOf(String name) {
        return new ClientId(prefixOf(Tenant.of(name))
                + Tenant.local(name).replace("%", "%25").replace("+", "%2B").replace("#", "%23"));
    }

    public static boolean isSession(ClientId id) {
        return id.value().startsWith(OF_ALL_TENANTS) && Tenant.local(id.value()).startsWith(PREFIX);
    }

    /** Null if the session is not that of a queue. */
    public static @Nullable String nameOf(ClientId id) {
        return isSession(id)
                ? Tenant.of(id)
                        .qualify(Tenant.local(id.value())
                                .substring(PREFIX.length())
                                .replace("%23", "#")
                                .replace("%2B", "+")
                                .replace("%25", "%"))
                : null;
    }
}
