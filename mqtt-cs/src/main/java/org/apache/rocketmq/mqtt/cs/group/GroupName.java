// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.topic.QueueIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a group of clients with a shared subscription: all that subscribe to {@code $share/NAME/FILTER}, with the same
 * name and filter (MQTT 5.0 section 4.8.2). {@code $oshare/NAME/FILTER} is the same group, and asks it to keep the order of
 * each topic. {@code $queue/FILTER} is short for {@code $share/$queue/FILTER}. A named queue is a group with the empty name.
 */
public record GroupName(String name, TopicFilter filter) {

    /**
     * The order that a subscription asks for.
     *
     * @param wanted by the packet with the subscription
     */
    public static OrderBy orderOf(TopicFilter subscribed, OrderBy wanted) {
        return subscribed.value().startsWith(TopicFilter.SHARED_IN_ORDER) && !wanted.isKept()
                ? new OrderBy(OrderBy.TOPIC)
                : wanted;
    }

    /**
     * Returns the group of a shared subscription; null if the name is empty or has a wildcard, or the filter is missing
     * [MQTT5-4.8.2-1] [MQTT5-4.8.2-2].
     */
    public static @Nullable GroupName of(TopicFilter subscribed) {
        TopicFilter filter = subscribed.withoutGroup();
        if (filter == null) {
            return null;
        }
        String value = subscribed.value();
        int nameEnd = value.length() - filter.value().length() - 1;
        return new GroupName(value.substring(value.lastIndexOf('/', nameEnd - 1) + 1, nameEnd), filter);
    }

    public static GroupName ofQueue(String queue) {
        return new GroupName(
                "", new TopicFilter(QueueIds.sessionOf(queue).value().substring(TopicFilter.SHARED.length() + 1)));
    }

    boolean isQueue() {
        return name.isEmpty();
    }

    /** Whether a stored session subscribes to the group, connected or not. Each of its filters is a route. */
    boolean hasStoredMember(RouteTable routes) {
        List<String> spellings =
                new ArrayList<>(List.of(toString(), TopicFilter.SHARED_IN_ORDER + name + "/" + filter));
        if (TopicFilter.QUEUE.equals(name + "/")) {
            spellings.add(TopicFilter.QUEUE + filter);
        }
        Set<String> found = new HashSet<>();
        for (String spelling : spellings) {
            String topic = spelling.replace('+', 'x').replace('#', 'x'); // routes are found by a topic that they match
            if (TopicName.fault(topic) == null) {
                routes.match(new TopicName(topic), route -> found.add(route.value()));
            }
        }
        return spellings.stream().anyMatch(found::contains);
    }

    /** The client id under which the store keeps the group's session. */
    public ClientId session() {
        return new ClientId(toString());
    }

    @Override
    public String toString() {
        return TopicFilter.SHARED + name + "/" + filter;
    }
}
