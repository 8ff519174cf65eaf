// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Compares the sets of topics that two topic filters match (MQTT 3.1.1 sections 4.7.1 and 4.7.2): {@code #} also
 * matches the parent level, and a leading wildcard does not match topics that begin with {@code $}.
 */
public final class FilterComparison {

    private static final int MAX_SAMPLED_LEVELS = 16;

    private FilterComparison() {}

    /** Whether {@code wide} matches every topic that {@code narrow} matches. */
    public static boolean covers(TopicFilter wide, TopicFilter narrow) {
        if (wide.startsWithWildcard() && isReserved(narrow)) {
            return false; // [MQTT-4.7.2-1]
        }
        String[] w = levels(wide);
        String[] n = levels(narrow);
        for (int i = 0; ; i++) {
            if (i < w.length && w[i].equals("#")) {
                return true;
            }
            if (i >= w.length || i >= n.length) {
                return w.length == n.length;
            }
            // if narrow continues with #, it also matches the parent level
            if (n[i].equals("#") || !(w[i].equals("+") || w[i].equals(n[i]))) {
                return false;
            }
        }
    }

    /** Whether any topic matches both filters. */
    public static boolean overlap(TopicFilter one, TopicFilter other) {
        if ((one.startsWithWildcard() && isReserved(other)) || (other.startsWithWildcard() && isReserved(one))) {
            return false; // [MQTT-4.7.2-1]
        }
        String[] a = levels(one);
        String[] b = levels(other);
        for (int i = 0; ; i++) {
            if ((i < a.length && a[i].equals("#")) || (i < b.length && b[i].equals("#"))) {
                return true;
            }
            if (i >= a.length || i >= b.length) {
                return a.length == b.length;
            }
            if (!a[i].equals("+") && !b[i].equals("+") && !a[i].equals(b[i])) {
                return false;
            }
        }
    }

    /** The filter for the topics that both match; null if there are none. */
    public static @Nullable TopicFilter intersection(TopicFilter one, TopicFilter other) {
        if (!overlap(one, other)) {
            return null;
        }
        List<String> a = List.of(levels(one));
        List<String> b = List.of(levels(other));
        List<String> common = new ArrayList<>();
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
            if (a.get(i).equals("#") || b.get(i).equals("#")) {
                common.addAll(a.get(i).equals("#") ? b.subList(i, b.size()) : a.subList(i, a.size()));
                break;
            }
            common.add(a.get(i).equals("+") ? b.get(i) : a.get(i));
        }
        String text = String.join("/", common);
        return TopicFilter.fault(text) == null ? new TopicFilter(text) : null;
    }

    /** A topic of the filter for each depth, with levels that no rule names for its wildcards. It may be too long. */
    public static Stream<String> samplesOf(TopicFilter filter) {
        String text = String.join("/", levels(filter)).replace('+', '~');
        return text.endsWith("#")
                ? IntStream.rangeClosed(0, MAX_SAMPLED_LEVELS).mapToObj(depth -> text.replace("/#", "/~".repeat(depth)))
                : Stream.of(text);
    }

    /** Returns the levels. Replaces {@code #} and {@code /#} by equivalent filters in which {@code #} has a parent. */
    private static String[] levels(TopicFilter filter) {
        String text = filter.value();
        return (text.equals("#") ? "+/#" : text.equals("/#") ? "/+/#" : text).split("/", -1);
    }

    private static boolean isReserved(TopicFilter filter) {
        return filter.value().charAt(0) == '$';
    }
}
