// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.model.ClientEvent;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * Passes events of the clients of this node on to those who use them. Safe for any thread; never blocks.
 */
public interface ClientEvents {

    ClientEvents UNUSED = new ClientEvents() {
        @Override
        public boolean areUsed() {
            return false;
        }

        @Override
        public void add(ClientEvent event) {}
    };

    /** Whether anything uses events now. If not, there is no need to create them. */
    boolean areUsed();

    /** Whether anything uses events about subscriptions, of which clients can have many. */
    default boolean areSubscriptionsUsed() {
        return areUsed();
    }

    /** Drops and counts the event if too many wait. */
    void add(ClientEvent event);

    /** Tells that a subscription failed, see {@link ClientEvent.NotSubscribed}. These events are not published. */
    default void notSubscribed(ClientEvent event) {}

    /** See {@link ClientEvent.MessagesExpired}. These events are not published. */
    default void messagesExpired(ClientEvent event) {}

    /**
     * Tells that a client got a subscription that it did not have. These events have no order, and are not published.
     *
     * @param isStored whether the session continues after the connection
     * @param from the first messages that the client gets
     */
    default void subscriptionStarted(ClientId client, boolean isStored, TopicFilter filter, StartPoint from) {
        subscriptionStarted(client, filter, from);
    }

    /** The same for implementations that treat all sessions alike. */
    default void subscriptionStarted(ClientId client, TopicFilter filter, StartPoint from) {}

    /** Tells that a subscription got another QoS or No Local option. These events are not published. */
    default void subscriptionChanged(ClientId client, boolean isStored, TopicFilter filter) {}

    /** Tells that a client ended a subscription. These events have no order, and are not published. */
    default void subscriptionEnded(ClientId client, boolean isStored, TopicFilter filter) {}

    /**
     * Tells that a client got a new session that continues after the connection. These events have no order, and are not
     * published.
     *
     * @param from the first messages that the client gets if they are sent to it
     */
    default void sessionStarted(ClientId client, StartPoint from) {}

    /**
     * Tells that a request was denied. These events have no order, and are not published.
     *
     * @param action as in the metric {@code mqtt_denied}, for example {@code publish}
     * @param topic or topic filter
     */
    default void denied(Authorizer.Person client, String action, String topic, Qos qos) {}

    /**
     * The gateway has paused reading from a client that publishes too fast.
     *
     * @param limit a configuration key; for a rate of the client's tenant, {@code quota} and its kind
     */
    default void slowed(ClientId client, String limit) {}
}
