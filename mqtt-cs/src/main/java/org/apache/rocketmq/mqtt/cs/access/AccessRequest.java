// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

import java.net.InetAddress;
import org.apache.rocketmq.mqtt.common.model.Network;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.jspecify.annotations.Nullable;

/** A PUBLISH or SUBSCRIBE for which the rules are searched. Used by one thread for one decision. */
abstract sealed class AccessRequest {

    final Person person;
    final Qos qos;
    private @Nullable InetAddress address;
    private boolean addressParsed;

    private AccessRequest(Person person, Qos qos) {
        this.person = person;
        this.qos = qos;
    }

    /** Whether a rule for this topic applies. To allow, it must cover the whole request; to deny, any part. */
    abstract boolean matchesTopic(TopicPattern topic, boolean allows);

    /** Whether a rule applies that is restricted to subscriptions with this very filter. */
    abstract boolean matchesFilter(TopicPattern filter, boolean allows);

    /** Whether a rule applies that is restricted to messages with, or without, the RETAIN flag. */
    abstract boolean matchesRetain(boolean retained);

    /**
     * Whether the client connects from this network. Parses the address only if a rule needs it. A client with an
     * unknown address matches the rules that deny, not those that allow.
     */
    final boolean matchesNetwork(Network network, boolean allows) {
        if (!addressParsed) {
            addressParsed = true;
            address = Network.addressOf(person.address());
        }
        return address == null ? !allows : network.contains(address);
    }

    static final class Publish extends AccessRequest {
        private final TopicName topic;
        private final boolean retain;

        Publish(Person person, TopicName topic, Qos qos, boolean retain) {
            super(person, qos);
            this.topic = topic;
            this.retain = retain;
        }

        @Override
        boolean matchesTopic(TopicPattern pattern, boolean allows) {
            return allows ? pattern.matches(person, topic) : pattern.mayMatch(person, topic);
        }

        @Override
        boolean matchesRetain(boolean retained) {
            return retained == retain;
        }

        @Override
        boolean matchesFilter(TopicPattern pattern, boolean allows) {
            return false;
        }
    }

    static final class Subscribe extends AccessRequest {
        private final TopicFilter filter;

        Subscribe(Person person, TopicFilter filter, Qos qos) {
            super(person, qos);
            this.filter = filter;
        }

        @Override
        boolean matchesTopic(TopicPattern pattern, boolean allows) {
            return allows ? pattern.covers(person, filter) : pattern.overlaps(person, filter);
        }

        @Override
        boolean matchesFilter(TopicPattern pattern, boolean allows) {
            TopicFilter named = pattern.filterFor(person);
            // a client must not evade a denial by a name that yields no filter
            return named == null ? !allows && pattern.overlaps(person, filter) : named.equals(filter);
        }

        @Override
        boolean matchesRetain(boolean retained) {
            return true;
        }
    }
}
