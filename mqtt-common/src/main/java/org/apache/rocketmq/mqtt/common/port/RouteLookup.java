// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * What a {@link RouteTable} knows, which has only a summary of a large fleet. Where it does not know a route, it answers as if the route
 * existed at all nodes. That loses nothing, but costs light queues and notifications, so callers ask {@code knows} first.
 * After a false, the next {@link #catchUp} fetches the routes. See ADR 043. Safe for any thread.
 */
public interface RouteLookup {

    /** If not, all routes are known. */
    boolean hasSummaries();

    /** Whether the answers about the matching filters and the addressed client are exact. Cheap. */
    boolean knows(TopicName topic);

    /**
     * Like {@link RouteTable#match}, for a table with summaries. Returns false instead if the filters are not known; the
     * caller then ignores those that were found.
     */
    boolean matchIfKnown(TopicName topic, Consumer<TopicFilter> found);

    boolean knows(TopicFilter filter);

    boolean knows(ClientId client);

    /** If so, the client exists, even if its nodes are not known. The clients of this node are listed. */
    boolean lists(ClientId client);

    /**
     * Whether the table has got all changes up to this call, and the routes that it was asked for. Completes soon, and never
     * fails.
     */
    CompletionStage<Boolean> catchUp();

    /** Like {@link #catchUp}, for work that cannot continue without metadata. Fails with RETRY. */
    CompletionStage<Void> requireLatest();

    /** Completes when each node with a lease has all changes up to this call. Fails with RETRY. */
    CompletionStage<Void> knownToAll();

    /** Completes when the routes of a topic are known. Fails with RETRY. */
    default CompletionStage<Void> require(TopicName topic) {
        return knows(topic) ? CompletableFuture.completedStage(null) : requireLatest();
    }

    /** Calls {@code node} for each other node that may have a route of which the listeners were not told. */
    void othersOfUnlisted(Consumer<String> node);
}
