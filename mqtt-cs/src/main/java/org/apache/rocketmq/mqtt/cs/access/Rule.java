// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.jspecify.annotations.Nullable;

/**
 * One line of a rules file.
 *
 * @param line number of the line, from 1
 * @param text the words of the line
 * @param allows false: denies
 * @param network from which the client connects; null: any
 * @param retain only messages with the RETAIN flag (true) or without it (false); null: both
 * @param topic null: every topic, including those that begin with {@code $}
 * @param filter the very filter of a subscription; null: any
 */
record Rule(
        int line,
        String text,
        boolean allows,
        Actions actions,
        NamePattern user,
        NamePattern client,
        @Nullable Network network,
        @Nullable Boolean retain,
        Qos minQos,
        Qos maxQos,
        @Nullable TopicPattern topic,
        @Nullable TopicPattern filter) {

    enum Actions {
        PUBLISH,
        SUBSCRIBE,
        BOTH,
        /** Of a filter to which the client may subscribe. */
        REPLAY
    }

    /** Whether the rule applies to a request. The caller has checked the {@link Actions}. */
    boolean matches(AccessRequest request) {
        return client.matches(request.person.client().value())
                && user.matches(request.person.user())
                && request.qos.level() >= minQos.level()
                && request.qos.level() <= maxQos.level()
                && (retain == null || request.matchesRetain(retain))
                && (network == null || request.matchesNetwork(network, allows))
                && (topic == null || request.matchesTopic(topic, allows))
                && (filter == null || request.matchesFilter(filter, allows));
    }
}
