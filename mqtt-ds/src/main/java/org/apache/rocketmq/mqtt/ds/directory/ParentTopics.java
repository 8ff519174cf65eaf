// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.topic.TopicValidator;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.format.CopiedProperties;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/**
 * Maps the first level of an MQTT topic to a RocketMQ topic in the {@linkplain Namespaces namespace} of its tenant.
 *
 * @param defaultTopic its local name
 * @param reserved local names of the gateway's topics, which devices reach in no namespace
 * @param closed whole names of other topics that they do not reach
 * @param skipsSlash whether messages are stored now as if they had no {@link LeadingSlash}: see {@code Layout}
 */
public record ParentTopics(String defaultTopic, Set<String> reserved, Set<String> closed, BooleanSupplier skipsSlash) {
    private static final int MAX_LENGTH = 127;
    /** Proxies of RocketMQ 5 tell each other about their consumers here. Brokers take it for an ordinary topic. */
    private static final String OF_PROXIES = "DefaultHeartBeatSyncerTopic";

    public ParentTopics {
        reserved = Set.copyOf(reserved);
        closed = Set.copyOf(closed);
    }

    /** The topic for a new message. */
    public String toStore(TopicName topic) {
        return LeadingSlash.isIn(topic.value()) && !skipsSlash.getAsBoolean()
                ? Namespaces.topicIn(Tenant.of(topic), defaultTopic)
                : of(topic);
    }

    public String of(TopicName topic) {
        return of(topic.value());
    }

    /**
     * For a qualified topic or filter: its local first level, or the default topic if that is not allowed as a name.
     * Stored messages are in this topic, or in the default topic beside it.
     */
    public String of(String name) {
        Tenant tenant = Tenant.of(name);
        String level = LeadingSlash.firstLevel(Tenant.local(name));
        String own = Namespaces.topicIn(tenant, level);
        return isOpen(own, level) ? own : Namespaces.topicIn(tenant, defaultTopic);
    }

    /** The default topic in the namespace of another topic. */
    public String defaultBeside(String topic) {
        return Namespaces.topicIn(tenantOf(topic), defaultTopic);
    }

    /** A topic, and then the default topic beside it if that is another one. */
    public List<String> withDefault(String topic) {
        String other = defaultBeside(topic);
        return topic.equals(other) ? List.of(topic) : List.of(topic, other);
    }

    /** The gateway's own topics can have a namespace, too. */
    public Tenant tenantOf(String topic) {
        return topic.equals(defaultTopic) || reserved.contains(topic) ? Tenant.DEFAULT : Namespaces.tenantOf(topic);
    }

    /**
     * Whether a subscription to a qualified topic or filter has always made the gateways read a RocketMQ topic. Behind
     * a leading slash, that holds only for the default topic. The answer divides the messages between the two handlers
     * of a topic. If it changed with an upgrade, the message that one has left to the other could be lost.
     */
    public boolean mayStore(String topic, String name) {
        String parent = of(name);
        return (topic.equals(parent) && !LeadingSlash.isIn(name)) || topic.equals(defaultBeside(parent));
    }

    /** See {@link CopiedProperties#remove}. */
    public void removeCopiedProperties(MessageExt stored) {
        CopiedProperties.remove(
                stored,
                topic -> mayStore(stored.getTopic(), topic.value())
                        || stored.getTopic().equals(toStore(topic)));
    }

    /** Whether a topic can have messages for devices: not if it belongs to RocketMQ or to the gateway. */
    public boolean isOpen(String topic) {
        return isOpen(topic, tenantOf(topic).isDefault() ? topic : Namespaces.local(topic));
    }

    private boolean isOpen(String topic, String local) {
        return !reserved.contains(local) && !closed.contains(topic) && topic.length() <= MAX_LENGTH && isUsable(local);
    }

    /** Whether a local name is that of an ordinary topic. */
    public static boolean isUsable(String topic) {
        if (topic.isEmpty() || topic.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 0; i < topic.length(); i++) {
            char c = topic.charAt(i);
            boolean isAllowed =
                    (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
            if (!isAllowed) {
                return false; // RocketMQ also allows % and |, for its retry topics and namespaces
            }
        }
        return !TopicValidator.isSystemTopic(topic) && !topic.startsWith("RMQ_SYS_") && !topic.equals(OF_PROXIES);
    }
}
