// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The names of RocketMQ topics in the namespaces of tenants, such as {@code acme%demo}.
 *
 * <p>A stored message belongs to the tenant of its topic. RocketMQ's access control guards only that name: a service can
 * set any property and any body. So a message counts only in the light queues of this tenant, and refers only to its
 * messages.
 */
public final class Namespaces {
    private static final char SEPARATOR = '%';

    private Namespaces() {}

    /** Also for the id of a message, which begins with its topic. */
    public static Tenant tenantOf(String topic) {
        int end = topic.indexOf(SEPARATOR);
        String name = end <= 0 ? null : topic.substring(0, end);
        return name == null || Tenant.fault(name) != null ? Tenant.DEFAULT : new Tenant(name);
    }

    public static Tenant tenantOf(MessageExt stored) {
        String topic = stored.getTopic();
        return topic == null ? Tenant.DEFAULT : tenantOf(topic);
    }

    public static boolean isOfTenant(String topic) {
        return !tenantOf(topic).isDefault();
    }

    /** The name that the tenant's services use. */
    public static String local(String topic) {
        return isOfTenant(topic) ? topic.substring(topic.indexOf(SEPARATOR) + 1) : topic;
    }

    public static String topicIn(Tenant tenant, String local) {
        return tenant.isDefault() ? local : tenant.name() + SEPARATOR + local;
    }

    /** The topic with a local name that stores messages of an MQTT topic. */
    public static String topicFor(TopicName topic, String local) {
        return topicIn(Tenant.of(topic), local);
    }

    /** The topic with a local name in the namespace of another one. */
    public static String beside(String topic, String local) {
        return topicIn(tenantOf(topic), local);
    }

    /** Whether a message may count in a light queue. Brokers add it to any queue that it names. */
    public static boolean mayEnter(MessageExt stored, String queue) {
        return tenantOf(stored).equals(LmqNames.tenantOf(queue));
    }
}
