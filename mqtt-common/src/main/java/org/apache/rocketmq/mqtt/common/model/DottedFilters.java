// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;

/**
 * Filters that match topics by the words of AMQP, in which a dot separates like a slash. {@code $dotted/+/a/b/#} matches
 * {@code a.b/c}, but not the topics of {@code a/b/#} itself. They match only in their own tenant. Only queues have such filters.
 */
public final class DottedFilters {
    private static final String FIRST_LEVEL = "$dotted";

    /** With the wildcard, no table takes such a filter for the name of one topic. */
    private static final String PREFIX = FIRST_LEVEL + "/+/";

    private static final String OF_SPELLINGS = FIRST_LEVEL + "//";

    /** The spellings of a longer topic may not fit into a topic name. */
    private static final int MAX_TOPIC_LENGTH = 16_000;

    private DottedFilters() {}

    public static TopicFilter of(String levels) {
        return new TopicFilter(PREFIX + levels);
    }

    public static boolean isOne(TopicFilter filter) {
        String text = filter.value();
        return text.startsWith(PREFIX)
                || (text.startsWith(Tenant.MARK)
                        && text.contains(PREFIX)
                        && Tenant.local(text).startsWith(PREFIX));
    }

    /** Whether any such filter can match a topic. */
    public static boolean apply(TopicName topic) {
        if (topic.value().indexOf('.') < 0) {
            return false;
        }
        String local = Tenant.local(topic.value());
        return !local.startsWith("$") && local.length() <= MAX_TOPIC_LENGTH;
    }

    /**
     * The topics that the text of such a filter is compared with. The slashes of a device separate words, and those in a
     * routing key do not.
     */
    public static List<TopicName> spellingsOf(TopicName topic) {
        String text = Tenant.local(topic.value());
        String prefix = Tenant.of(topic).qualify(OF_SPELLINGS);
        TopicName ofDevice = new TopicName(prefix + text.replace('.', '/'));
        return text.indexOf('/') < 0
                ? List.of(ofDevice)
                : List.of(
                        ofDevice,
                        new TopicName(prefix + text.replace("/", "%2F").replace('.', '/')));
    }

    static boolean matches(TopicFilter filter, TopicName topic) {
        return apply(topic)
                && !TopicFilter.matchesLevels(
                        Tenant.local(filter.value()).substring(PREFIX.length()), Tenant.local(topic.value()))
                && spellingsOf(topic).stream()
                        .anyMatch(each -> TopicFilter.matchesLevels(filter.value(), each.value()));
    }
}
