// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How far a {@link RouteTable} is behind the routes in the metadata, of which it is a copy. See ADR 036. Safe for any
 * thread.
 */
public interface RouteCopy extends RouteLookup {

    /** Stands for a run that has ended. */
    long NO_RUN = -1;

    /** Null if the table is never behind. */
    static @Nullable RouteCopy of(RouteCopy routes) {
        return routes.canBeBehind() ? routes : null;
    }

    /** False if only this node changes the routes. */
    boolean canBeBehind();

    /**
     * Whether the copy has each filter whose {@link RouteTable#add} has completed on any node. It can still lack a
     * client, because a CONNECT does not wait for other nodes. Cheap.
     */
    boolean hasAllFilters();

    /** A run of this node: unless it has ended, the copy has all filters now. */
    long run();

    /** Asks the metadata whether a run of a node has lost its lease. Fails with RETRY. */
    CompletionStage<Boolean> hasEnded(String node, long run);

    /**
     * Keeps the filters that the metadata deletes with the lease of a node, for as long as that node passes a test.
     *
     * @param mayServeClients is asked about names of nodes, on any thread, and must not block
     */
    void keepFiltersWhile(Predicate<String> mayServeClients);
}
