// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SystemTopics;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * Decides what a client may publish and subscribe to. Called on an event loop for each PUBLISH and each filter of a
 * SUBSCRIBE, so it must answer from memory without blocking. An exception denies the request.
 *
 * <p>Topics, filters and queues have the names that the client knows. {@link Person#tenant} tells whose they are.
 */
public interface Authorizer {

    Authorizer OPEN = new Authorizer() {
        @Override
        public boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(Person client, TopicFilter filter, Qos qos) {
            return true;
        }
    };

    /** @param retain whether the message has the RETAIN flag */
    boolean mayPublish(Person client, TopicName topic, Qos qos, boolean retain);

    /** Whether the client may receive every message that matches the filter. */
    boolean maySubscribe(Person client, TopicFilter filter, Qos qos);

    /**
     * Whether the client may have a filter that {@link #maySubscribe} denies. The gateway then asks that method about
     * the topic of each message. Not asked for groups, replays and AMQP.
     */
    default boolean maySubscribeInPart(Person client, TopicFilter filter, Qos qos) {
        return false;
    }

    /**
     * Whether the client may receive events of other clients, see {@link SystemTopics#CLIENTS}. The gateway asks this
     * instead of {@link #maySubscribe} for filters that begin with this text.
     */
    default boolean maySeeClients(Person client, TopicFilter filter, Qos qos) {
        return false;
    }

    /** Whether the client may also receive the messages from before its subscription. Asked after {@link #maySubscribe}. */
    default boolean mayReplay(Person client, TopicFilter filter, Qos qos) {
        return false;
    }

    /** Whether the client may answer a request that it has received. Asked instead of {@link #mayPublish}. */
    default boolean mayReply(Person client, TopicName topic, Qos qos) {
        return true;
    }

    /**
     * Whether the client may be a member of a shared subscription. Asked after {@link #maySubscribe}.
     *
     * @param filter without {@code $share/} and the group
     */
    default boolean mayJoin(Person client, String group, TopicFilter filter, Qos qos) {
        return true;
    }

    /** Whether the client may do this with an AMQP queue. Asked after {@link #maySubscribe} for its topics. */
    default boolean mayUseQueue(Person client, String queue, QueueAction action) {
        return true;
    }

    enum QueueAction {
        CONSUME,
        PURGE,
        /** Also the removal of a binding. */
        DELETE
    }

    /**
     * Names the rule that denies a request, for operators. Empty if none does, or if the rules have no names.
     *
     * @param action as in the metric {@code mqtt_denied}
     * @param topic or topic filter; {@code $share/GROUP/FILTER} for {@code join}; the name of a queue for its actions
     */
    default String ruleAgainst(Person client, String action, String topic, Qos qos) {
        return "";
    }

    /**
     * An authenticated client. In a tenant its id and user are qualified, so that they cannot be taken for those of another.
     *
     * @param user user name from the authenticator; empty if the client has none
     * @param address IP address of the client; behind a load balancer, the one that the load balancer reports
     * @param rules from the login. The gateway applies them; an authorizer need not.
     * @param stamp see {@link Authenticator.Accepted}
     */
    record Person(ClientId client, String user, String address, LoginRules rules, long stamp) {
        public Person(ClientId client, String user, String address, LoginRules rules) {
            this(client, user, address, rules, 0);
        }

        public Person(ClientId client, String user, String address) {
            this(client, user, address, LoginRules.NONE);
        }

        public Tenant tenant() {
            return Tenant.of(client);
        }

        /** With the client id and the user name as its tenant knows them. */
        public Person local() {
            return client.value().contains(Tenant.MARK)
                    ? new Person(Tenant.local(client), Tenant.local(user), address, rules, stamp)
                    : this;
        }
    }
}
