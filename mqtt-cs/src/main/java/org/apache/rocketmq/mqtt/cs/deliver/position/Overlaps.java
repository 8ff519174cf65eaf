// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.position;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimMaps;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.topic.FilterIndex;
import org.jspecify.annotations.Nullable;

/**
 * Finds the other subscriptions of a session whose filters match the topic of a message. A few filters with wildcards
 * are compared one by one; more get an index. Event loop only.
 *
 * @param <T> a subscription
 */
public final class Overlaps<T> {
    private static final int MOST_COMPARED = 8;

    private Map<String, T> byText = Map.of();

    /** Empty once there is an index. */
    private List<TopicFilter> wildcards = List.of();

    private @Nullable FilterIndex index;

    /** A session has at most one subscription for each filter. */
    public void add(TopicFilter filter, T subscription) {
        byText = SlimMaps.put(byText, filter.value(), subscription);
        if (!filter.hasWildcard()) {
            return;
        }
        wildcards = wildcards.isEmpty() ? new ArrayList<>(1) : wildcards;
        wildcards.add(filter);
        if (index == null && wildcards.size() > MOST_COMPARED) {
            index = new FilterIndex();
        }
        if (index != null) {
            wildcards.forEach(index::add);
            wildcards.clear();
        }
    }

    public void remove(TopicFilter filter, T subscription) {
        if (!subscription.equals(byText.get(filter.value()))) {
            return;
        }
        byText = SlimMaps.remove(byText, filter.value());
        if (!filter.hasWildcard()) {
            return;
        }
        if (index == null) {
            wildcards.remove(filter);
        } else {
            index.remove(filter);
        }
    }

    /** The subscriptions with other filters than the given one that match a topic. */
    public List<T> others(TopicFilter own, TopicName topic) {
        if (byText.size() == 1
                || (index == null && wildcards.isEmpty() && own.value().equals(topic.value()))) {
            return List.of();
        }
        List<T> others = new ArrayList<>(0);
        addOther(topic.value(), own, others);
        for (TopicFilter other : wildcards) {
            if (!other.equals(own) && other.matches(topic)) {
                addOther(other.value(), own, others);
            }
        }
        if (index != null) {
            index.match(topic, other -> addOther(other.value(), own, others));
        }
        return Collections.unmodifiableList(others);
    }

    private void addOther(String filter, TopicFilter own, List<T> others) {
        T other = filter.equals(own.value()) ? null : byText.get(filter);
        if (other != null) {
            others.add(other);
        }
    }
}
