// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;

/**
 * Which RocketMQ topics devices reach, beside those that gateways created.
 *
 * @param open names that an operator has listed; a {@code *} at the end of one stands for any rest
 * @param closed names that devices never reach
 * @param implied names that are open because other keys name them. They are no list of the operator, which would close all others
 */
public record TopicAccess(Others others, Set<String> open, Set<String> closed, Set<String> implied) {

    public static final TopicAccess ALL = new TopicAccess(Others.OPEN, Set.of(), Set.of());

    /** The state of all other topics. */
    public enum Others {
        OPEN,
        CLOSED,
        /** An upgrade of a container replaces its configuration, and must not take topics from running devices. */
        CLOSED_IF_NEW
    }

    public TopicAccess {
        open = Ordered.copyOf(open);
        closed = Ordered.copyOf(closed);
        implied = Ordered.copyOf(implied);
    }

    public TopicAccess(Others others, Set<String> open, Set<String> closed) {
        this(others, open, closed, Set.of());
    }

    public boolean lists(String topic) {
        return implied.contains(topic)
                || open.contains(topic)
                || open.stream()
                        .anyMatch(name -> name.endsWith("*") && topic.regionMatches(0, name, 0, name.length() - 1));
    }

    public TopicAccess alsoOpen(Collection<String> topics) {
        Set<String> all = new HashSet<>(implied);
        all.addAll(topics);
        return new TopicAccess(others, open, closed, all);
    }
}
