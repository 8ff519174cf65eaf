// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteTable;

/**
 * A {@link RouteTable} that has only a summary of a large fleet. Where it does not know a route, it answers as if the route
 * existed at all nodes. That loses nothing, but costs light queues and notifications, so callers ask {@code knows} first.
 * After a false, the next {@link #catchUp} fetches the routes. See ADR 043. Safe for any thread.
 */
public interface RouteLookup {

    /** For a table that has all routes. */
    RouteLookup COMPLETE = new RouteLookup() {
        @Override
        public CompletionStage<Boolean> catchUp() {
            return CompletableFuture.completedStage(true);
        }

        @Override
        public CompletionStage<Void> requireLatest() {
            return CompletableFuture.completedStage(null);
        }
    };

    static RouteLookup of(RouteTable routes) {
        return routes instanceof RouteLookup lookup ? lookup : COMPLETE;
    }

    /** If not, all routes are known. */
    default boolean hasSummaries() {
        return false;
    }

    /** Whether the answers about the matching filters and the addressed client are exact. Cheap. */
    default boolean knows(TopicName topic) {
        return true;
    }

    /**
     * Like {@link RouteTable#match}, for a table with summaries. Returns false instead if the filters are not known; the
     * caller then ignores those that were found.
     */
    default boolean matchIfKnown(TopicName topic, Consumer<TopicFilter> found) {
        return false;
    }

    default boolean knows(TopicFilter filter) {
        return true;
    }

    default boolean knows(ClientId client) {
        return true;
    }

    /** If so, the client exists, even if its nodes are not known. The clients of this node are listed. */
    default boolean lists(ClientId client) {
        return false;
    }

    /**
     * Whether the table has got all changes up to this call, and the routes that it was asked for. Completes soon, and never
     * fails.
     */
    CompletionStage<Boolean> catchUp();

    /** Like {@link #catchUp}, for work that cannot continue without metadata. Fails with RETRY. */
    CompletionStage<Void> requireLatest();

    /** Completes when each node with a lease has all changes up to this call. Fails with RETRY. */
    default CompletionStage<Void> knownToAll() {
        return requireLatest();
    }

    /** Completes when the routes of a topic are known. Fails with RETRY. */
    default CompletionStage<Void> require(TopicName topic) {
        return knows(topic) ? CompletableFuture.completedStage(null) : requireLatest();
    }

    /** Calls {@code node} for each other node that may have a route of which the listeners were not told. */
    default void othersOfUnlisted(Consumer<String> node) {}
}
