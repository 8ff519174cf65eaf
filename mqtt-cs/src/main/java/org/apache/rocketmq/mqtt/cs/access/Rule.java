// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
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
 * @param name of a group or queue; null: any
 */
record Rule(
        int line,
        String text,
        boolean allows,
        Actions actions,
        NamePattern user,
        NamePattern client,
        List<NameExpression> expressions,
        @Nullable Network network,
        @Nullable Boolean retain,
        Qos minQos,
        Qos maxQos,
        @Nullable TopicPattern topic,
        @Nullable TopicPattern filter,
        @Nullable NameTemplate name) {

    enum Actions {
        PUBLISH,
        SUBSCRIBE,
        BOTH,
        /** A filter to which the client may not subscribe as a whole. */
        PARTIAL,
        /** Of a filter to which the client may subscribe. */
        REPLAY,
        /** A shared subscription. */
        JOIN,
        CONSUME,
        PURGE,
        DELETE;

        boolean includes(Actions other) {
            return this == other || (this == BOTH && (other == PUBLISH || other == SUBSCRIBE));
        }

        boolean isForQueues() {
            return this == CONSUME || this == PURGE || this == DELETE;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The topic, or else the filter; null if the rule is for all topics. */
    @Nullable
    TopicPattern pattern() {
        return topic == null ? filter : topic;
    }

    /** Whether the local names of a client fit. */
    boolean isFor(Person person) {
        return client.matches(person.client().value())
                && user.matches(person.user())
                && (expressions.isEmpty() || expressions.stream().allMatch(each -> each.matches(person, allows)));
    }

    boolean matches(AccessRequest request) {
        return request.matchesAction(this)
                && isFor(request.person)
                && request.qos.level() >= minQos.level()
                && request.qos.level() <= maxQos.level()
                && (retain == null || request.matchesRetain(retain))
                && (network == null || request.matchesNetwork(network, allows))
                && (topic == null || request.matchesTopic(topic, allows))
                && (filter == null || request.matchesFilter(filter, allows))
                && (name == null || name.matches(request.person, request.name, allows));
    }
}
