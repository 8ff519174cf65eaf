// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Changes the names in a message where it enters or leaves its {@link Tenant}. Its properties always have local names. */
public final class TenantMessages {
    private TenantMessages() {}

    /** The message as the clients of its tenant know it. */
    public static Message local(Message message) {
        TopicName topic = Tenant.local(message.topic());
        ClientId publisher = message.publisher() == null ? null : Tenant.local(message.publisher());
        return topic.equals(message.topic()) && Objects.equals(publisher, message.publisher())
                ? message
                : renamed(message, topic, publisher);
    }

    /**
     * Qualifies the topic. The publisher has its tenant already.
     *
     * @throws IllegalArgumentException if the result is too long
     */
    public static Message into(Tenant tenant, Message message) {
        return tenant.isDefault() ? message : renamed(message, tenant.qualify(message.topic()), message.publisher());
    }

    /** Whether a local topic is short enough to be qualified. */
    public static boolean fits(Tenant tenant, TopicName local) {
        return tenant.isDefault() || TopicName.fault(tenant.prefix() + '/' + local.value()) == null;
    }

    private static Message renamed(Message message, TopicName topic, @Nullable ClientId publisher) {
        return new Message(
                topic,
                message.payload(),
                message.qos(),
                message.retain(),
                publisher,
                message.revision(),
                message.properties(),
                null,
                message.user());
    }
}
