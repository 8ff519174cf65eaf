// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The topic filters that have subscribers on any node. Only these get messages in their light queues. Reads are local
 * and lock-free, from any thread. A filter stays until it was removed as often as it was added.
 *
 * <p>For a large fleet, the table of the gateway has only a summary. Then reads can name more filters, clients and nodes
 * than exist, but never fewer, and listeners get one filter of the same first level in place of many similar ones.
 */
public interface RouteTable extends RouteCopy {

    /** @return completes when every node uses the route for new messages; on failure, nothing was added */
    CompletionStage<Void> add(TopicFilter filter);

    void remove(TopicFilter filter);

    /** Like {@link #remove}, for a subscriber that will not return soon, so that the filter needs no grace time. */
    void removeForGood(TopicFilter filter);

    /**
     * The table to which a session adds its routes. It may have only a part of all routes, because these can be in several
     * logs. A route of a session often replaces another, as when it is stored or its connection moves. Other nodes see
     * the two changes in order only if they are in one log.
     */
    RouteTable ofSession(SessionStore.Claim claim);

    /** Completes when a route may be removed that a stored session has replaced, perhaps in another log. */
    CompletionStage<Void> afterReplacement();

    /** Calls {@code found} once for each distinct filter that matches the topic. */
    void match(TopicName topic, Consumer<TopicFilter> found);

    /** False if no node and no stored session has the filter. */
    boolean mayHave(TopicFilter filter);

    /** Whether a client is connected to any node or has a stored session, so that it can receive direct messages. */
    boolean hasPeer(ClientId client);

    /** Calls {@code node} once for each other gateway node that has a connected subscriber to the filter. */
    void others(TopicFilter filter, Consumer<String> node);

    /** Calls {@code node} for each other node to which the client is connected: two while a client changes nodes. */
    void others(ClientId client, Consumer<String> node);

    /** Registers a listener. First reports all existing filters to it, in the calling thread. */
    void listen(RouteListener listener);

    /** Receives changes in order, one at a time, before {@link RouteTable#add} completes. Must not block. */
    interface RouteListener {
        void added(TopicFilter filter);

        void removed(TopicFilter filter);

        /** Another node has a new subscriber to the filter, and may have missed earlier notifications. */
        default void joined(TopicFilter filter, String node) {}

        /** A client has connected to another node. */
        default void joined(ClientId client, String node) {}
    }
}
