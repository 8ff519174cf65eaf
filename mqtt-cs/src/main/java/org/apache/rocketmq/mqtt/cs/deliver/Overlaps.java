// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other subscriptions of a session whose filters match the topic of a message. It compares no filters for a
 * subscription that cannot overlap with another, and finds filters without wildcards by their text. Event loop only.
 *
 * @param <T> a subscription
 */
final class Overlaps<T> {

    private final List<Filtered<T>> exact = new ArrayList<>(0);
    private final List<Filtered<T>> wildcards = new ArrayList<>(0);

    // Both are computed when a message needs them, and dropped when the filters change.
    private @Nullable Map<String, T> exactByText;
    private @Nullable Map<TopicFilter, Boolean> canOverlap;

    private record Filtered<T>(TopicFilter filter, T subscription) {}

    /** A session has at most one subscription for each filter. */
    void add(TopicFilter filter, T subscription) {
        (filter.hasWildcard() ? wildcards : exact).add(new Filtered<>(filter, subscription));
        exactByText = null;
        canOverlap = null;
    }

    void remove(TopicFilter filter, T subscription) {
        (filter.hasWildcard() ? wildcards : exact).remove(new Filtered<>(filter, subscription));
        exactByText = null;
        canOverlap = null;
    }

    /** The subscriptions with other filters than the given one that match a topic of it. */
    List<T> others(TopicFilter own, TopicName topic) {
        if (wildcards.isEmpty() || wildcards.size() + exact.size() == 1 || !canOverlap(own)) {
            return List.of();
        }
        List<T> others = new ArrayList<>(2);
        T same = own.hasWildcard() ? exactByText().get(topic.value()) : null;
        if (same != null) {
            others.add(same);
        }
        for (Filtered<T> other : wildcards) {
            if (other.filter.matches(topic) && !other.filter.equals(own)) {
                others.add(other.subscription);
            }
        }
        return others;
    }

    private Map<String, T> exactByText() {
        if (exactByText == null) {
            exactByText = new HashMap<>();
            for (Filtered<T> each : exact) {
                exactByText.put(each.filter.value(), each.subscription);
            }
        }
        return exactByText;
    }

    private boolean canOverlap(TopicFilter own) {
        if (canOverlap == null) {
            canOverlap = new HashMap<>(4);
        }
        Boolean known = canOverlap.get(own);
        if (known == null) {
            known = Stream.concat(wildcards.stream(), own.hasWildcard() ? exact.stream() : Stream.empty())
                    .anyMatch(other -> !other.filter.equals(own) && mayMatchOneTopic(own, other.filter));
            canOverlap.put(own, known);
        }
        return known;
    }

    /** Ignores that wildcards do not match topics with {@code $}. */
    static boolean mayMatchOneTopic(TopicFilter one, TopicFilter other) {
        String a = one.value();
        String b = other.value();
        int i = 0;
        int j = 0;
        while (!a.startsWith("#", i) && !b.startsWith("#", j)) { // # also matches its parent level
            if (i > a.length() || j > b.length()) {
                return i > a.length() && j > b.length();
            }
            int aEnd = levelEnd(a, i);
            int bEnd = levelEnd(b, j);
            boolean isEqual = aEnd - i == bEnd - j && a.regionMatches(i, b, j, aEnd - i);
            if (!isEqual && !a.startsWith("+", i) && !b.startsWith("+", j)) {
                return false;
            }
            i = aEnd + 1;
            j = bEnd + 1;
        }
        return true;
    }

    private static int levelEnd(String filter, int from) {
        int slash = filter.indexOf('/', from);
        return slash < 0 ? filter.length() : slash;
    }
}
