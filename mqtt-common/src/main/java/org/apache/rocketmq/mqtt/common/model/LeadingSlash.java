// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/**
 * One leading slash does not count when the RocketMQ topic or the addressee of a message is chosen: {@code /a/b} is
 * stored like {@code a/b}. For MQTT, the two stay different topics. Two slashes count, and so does the slash of
 * {@code /p2p/ID}, which addresses a client as it is.
 */
public final class LeadingSlash {
    private static final String TO_CLIENT = "/p2p";

    private LeadingSlash() {}

    /** Whether the local name of a topic or filter begins with a slash that does not count. */
    public static boolean isIn(String name) {
        return begins(name.startsWith(Tenant.MARK) ? Tenant.local(name) : name);
    }

    private static boolean begins(String local) {
        return local.length() > 1
                && local.charAt(0) == '/'
                && local.charAt(1) != '/'
                && !(local.startsWith(TO_CLIENT) && TopicFilter.levelEnd(local, 1) == TO_CLIENT.length());
    }

    /** A local topic or filter without such a slash. */
    public static String skip(String local) {
        return begins(local) ? local.substring(1) : local;
    }

    /** The level of a local topic or filter that names its RocketMQ topic. In a filter, it can be a wildcard. */
    public static String firstLevel(String local) {
        int from = begins(local) ? 1 : 0;
        return local.substring(from, TopicFilter.levelEnd(local, from));
    }

    /** Whether the topics of a filter can have any {@link #firstLevel}, like those of {@code +/a} and {@code /#}. */
    public static boolean hasAnyFirstLevel(TopicFilter filter) {
        String level = firstLevel(Tenant.local(filter.value()));
        return level.equals("+") || level.equals("#");
    }

    /** @param isSkipped false for the choice of release 2.2.0, in which {@code /a/p2p/ID} addresses no client */
    public static @Nullable ClientId addresseeOf(TopicName topic, boolean isSkipped) {
        return isSkipped || !isIn(topic.value()) ? topic.addressee() : null;
    }
}
