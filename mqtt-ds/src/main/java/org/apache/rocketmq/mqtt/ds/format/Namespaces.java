// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The names of RocketMQ topics in the namespaces of tenants, such as {@code acme%demo}.
 *
 * <p>A stored message belongs to the tenant of its topic. RocketMQ's access control guards only that name: a service can
 * set any property and any body. So a message counts only in the light queues of this tenant, and refers only to its
 * messages. A namespace can also be no tenant's: {@link NamespaceOwners} decides that for each message, while the methods
 * for names look only at the spelling.
 */
public final class Namespaces {
    /** A property that exists only in memory. No producer can set it, because it contains the end of a name. */
    private static final String OF_DEFAULT_TENANT = "ofDefaultTenant" + MessageDecoder.NAME_VALUE_SEPARATOR;

    /** Another one: see {@link NamespaceOwners#isInHistory}. */
    private static final String BEFORE_TENANT = "beforeTenant" + MessageDecoder.NAME_VALUE_SEPARATOR;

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
        Tenant named = topic == null ? Tenant.DEFAULT : tenantOf(topic);
        return named.isDefault() || stored.getProperty(OF_DEFAULT_TENANT) == null ? named : Tenant.DEFAULT;
    }

    static void giveToDefaultTenant(MessageExt stored) {
        MessageAccessor.putProperty(stored, OF_DEFAULT_TENANT, "1");
    }

    /** The message keeps its offsets, but has no MQTT topic, and counts in no light queue. */
    static void hide(MessageExt stored) {
        MessageAccessor.putProperty(stored, BEFORE_TENANT, "1");
    }

    static boolean isHidden(MessageExt stored) {
        return stored.getProperty(BEFORE_TENANT) != null;
    }

    /** The name of its topic within its tenant. */
    static String localTopicOf(MessageExt stored) {
        return tenantOf(stored).isDefault() ? stored.getTopic() : local(stored.getTopic());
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
        return tenantOf(stored).equals(LmqNames.tenantOf(queue)) && !isHidden(stored);
    }
}
