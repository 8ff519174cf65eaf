// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/**
 * The topic of an application message, 1 to 65,535 UTF-8 bytes without wildcards (MQTT 3.1.1 section 4.7). Every
 * character counts: {@code a/b}, {@code /a/b} and {@code a/b/} are different topics.
 */
public record TopicName(String value) implements Comparable<TopicName> {

    /**
     * Beginning of the topics to which devices answer producers that wait in RocketMQ's {@code request()}. The topic
     * that a gateway has delivered with a request needs no access rule.
     */
    public static final String REPLY_PREFIX = "$reply/";

    private static final String CLIENT_LEVEL = "/p2p/";

    /** @throws IllegalArgumentException if {@link #fault} reports a fault */
    public TopicName {
        MqttText.require("topic name", fault(value));
    }

    /** The reason why a string is not a valid topic name, for a log line; null if it is valid. */
    public static @Nullable String fault(String value) {
        if (value.isEmpty()) {
            return "empty (expected: at least one character) [MQTT-4.7.3-1]";
        }
        if (value.indexOf('+') >= 0 || value.indexOf('#') >= 0) {
            return "wildcard in a topic name (expected: neither + nor #) [MQTT-3.3.2-2]";
        }
        return MqttText.fault(value);
    }

    /** The text before the first {@code /}, or the whole topic if it contains none. */
    public String firstLevel() {
        return value.substring(0, TopicFilter.levelEnd(value, 0));
    }

    /** Whether the topic starts with {@code $}: a wildcard in the first level does not match it [MQTT-4.7.2-1]. */
    public boolean isReserved() {
        return value.charAt(0) == '$';
    }

    /** Whether messages go to a waiting RocketMQ producer and are neither stored nor delivered to subscribers. */
    public boolean isReply() {
        return isReserved() && Tenant.localStartsWith(value, REPLY_PREFIX);
    }

    /**
     * The client of a point-to-point message: everything after {@code {first}/p2p/} or {@code /{first}/p2p/}, in the
     * topic's tenant; null for other topics.
     */
    public @Nullable ClientId addressee() {
        String local = LeadingSlash.skip(isReserved() ? Tenant.local(value) : value);
        int slash = local.indexOf('/');
        if (slash < 0 || !local.startsWith(CLIENT_LEVEL, slash)) {
            return null;
        }
        String client = local.substring(slash + CLIENT_LEVEL.length());
        return ClientId.fault(client) == null && Tenant.faultOfLocal(client) == null
                ? Tenant.of(value).qualify(new ClientId(client))
                : null;
    }

    /** Keeps hash maps fast when clients choose topics with equal {@link String#hashCode}. */
    @Override
    public int compareTo(TopicName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
