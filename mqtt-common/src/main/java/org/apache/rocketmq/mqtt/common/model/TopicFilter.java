// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/** A topic filter, which may contain the wildcards {@code +} and {@code #} (MQTT 3.1.1 section 4.7). */
public record TopicFilter(String value) implements Comparable<TopicFilter> {

    /** Begin of a shared subscription, {@code $share/NAME/FILTER} (MQTT 5.0 section 4.8.2). */
    public static final String SHARED = "$share/";

    /** Begin of a shared subscription that keeps the order of each topic. */
    public static final String SHARED_IN_ORDER = "$oshare/";

    /** Begin of a shared subscription without a name, {@code $queue/FILTER}. Its group is named {@code $queue}. */
    public static final String QUEUE = "$queue/";

    /** @throws IllegalArgumentException if {@link #fault} reports a fault */
    public TopicFilter {
        MqttText.require("topic filter", fault(value));
    }

    public static TopicFilter exactly(TopicName topic) {
        return new TopicFilter(topic.value());
    }

    /** The reason why a string is not a valid topic filter, for a log line; null if it is valid. */
    public static @Nullable String fault(String value) {
        if (value.isEmpty()) {
            return "empty (expected: at least one character) [MQTT-4.7.3-1]";
        }
        int last = value.length() - 1;
        for (int i = 0; i <= last; i++) {
            char c = value.charAt(i);
            boolean opensLevel = i == 0 || value.charAt(i - 1) == '/';
            if (c == '#' && (i != last || !opensLevel)) {
                return "# at index " + i + " (expected: only as the whole last level) [MQTT-4.7.1-2]";
            }
            if (c == '+' && !(opensLevel && (i == last || value.charAt(i + 1) == '/'))) {
                return "+ at index " + i + " (expected: only as a whole level) [MQTT-4.7.1-3]";
            }
        }
        return MqttText.fault(value);
    }

    public boolean isShared() {
        return value.startsWith(SHARED) || value.startsWith(SHARED_IN_ORDER) || value.startsWith(QUEUE);
    }

    /**
     * The filter for topics: this one, unless it is shared. Null if a shared subscription lacks a filter or a name without
     * wildcards [MQTT5-4.8.2-1] [MQTT5-4.8.2-2].
     */
    public @Nullable TopicFilter withoutGroup() {
        if (!isShared()) {
            return this;
        }
        int nameAt = value.startsWith(QUEUE) ? 0 : value.indexOf('/') + 1;
        int nameEnd = levelEnd(value, nameAt);
        boolean isValid = nameEnd > nameAt && nameEnd < value.length() - 1 && value.charAt(nameAt) != '+';
        return isValid ? new TopicFilter(value.substring(nameEnd + 1)) : null;
    }

    public boolean hasWildcard() {
        return value.indexOf('+') >= 0 || value.charAt(value.length() - 1) == '#';
    }

    /** The text before the first {@code /}, which may be {@code +} or {@code #}. */
    public String firstLevel() {
        return value.substring(0, levelEnd(value, 0));
    }

    public boolean startsWithWildcard() {
        char c = value.charAt(0);
        return c == '+' || c == '#';
    }

    /** Whether the filter matches a topic (MQTT 3.1.1 sections 4.7.1 and 4.7.2). Allocates no memory for filters of clients. */
    public boolean matches(TopicName topic) {
        if (topic.isReserved() && startsWithWildcard()) {
            return false; // [MQTT-4.7.2-1]
        }
        return DottedFilters.isOne(this) ? DottedFilters.matches(this, topic) : matchesLevels(value, topic.value());
    }

    static boolean matchesLevels(String value, String t) {
        int f = 0;
        int i = 0;
        while (true) {
            char c = f < value.length() ? value.charAt(f) : '/';
            if (c == '#') {
                return true;
            }
            int filterEnd = levelEnd(value, f);
            int topicEnd = levelEnd(t, i);
            if (c != '+') {
                int length = filterEnd - f;
                if (length != topicEnd - i || !value.regionMatches(f, t, i, length)) {
                    return false;
                }
            }
            boolean filterDone = filterEnd == value.length();
            boolean topicDone = topicEnd == t.length();
            if (topicDone) {
                // "a/#" also matches "a", because # includes the parent level
                return filterDone || (filterEnd + 2 == value.length() && value.endsWith("/#"));
            }
            if (filterDone) {
                return false;
            }
            f = filterEnd + 1;
            i = topicEnd + 1;
        }
    }

    /** The end of the level that starts at an index (MQTT 3.1.1 section 4.7.1.1). */
    static int levelEnd(String text, int from) {
        int slash = text.indexOf('/', from);
        return slash < 0 ? text.length() : slash;
    }

    /** Keeps hash maps fast when clients choose filters with equal {@link String#hashCode}. */
    @Override
    public int compareTo(TopicFilter other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
