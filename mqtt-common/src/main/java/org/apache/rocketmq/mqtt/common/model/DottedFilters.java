// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;

/**
 * Filters that match topics by the words of AMQP, in which a dot separates like a slash. {@code $dotted/+/a/b/#} matches
 * {@code a.b/c}, but not the topics of {@code a/b/#} itself. Only queues have such filters. Not for plug-ins.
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
        return filter.value().startsWith(PREFIX);
    }

    /** Whether any such filter can match a topic. */
    public static boolean apply(TopicName topic) {
        return topic.value().indexOf('.') >= 0
                && !topic.isReserved()
                && topic.value().length() <= MAX_TOPIC_LENGTH;
    }

    /**
     * The topics that the text of such a filter is compared with. The slashes of a device separate words, and those in a
     * routing key do not.
     */
    public static List<TopicName> spellingsOf(TopicName topic) {
        String text = topic.value();
        TopicName ofDevice = new TopicName(OF_SPELLINGS + text.replace('.', '/'));
        return text.indexOf('/') < 0
                ? List.of(ofDevice)
                : List.of(
                        ofDevice,
                        new TopicName(OF_SPELLINGS + text.replace("/", "%2F").replace('.', '/')));
    }

    static boolean matches(TopicFilter filter, TopicName topic) {
        return apply(topic)
                && !TopicFilter.matchesLevels(filter.value().substring(PREFIX.length()), topic.value())
                && spellingsOf(topic).stream()
                        .anyMatch(each -> TopicFilter.matchesLevels(filter.value(), each.value()));
    }
}
