// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;

/**
 * A {@link RouteTable} whose routes are in several logs. A route of a session often replaces another, as when it is stored
 * or its connection moves. Other nodes see the two changes in order only if they are in one log. Safe for any thread.
 */
public interface SessionRoutes {

    /** The table to which a session adds its routes. It may have only a part of all routes. */
    static RouteTable of(RouteTable all, Claim claim) {
        return all instanceof SessionRoutes divided ? divided.of(claim) : all;
    }

    /** Completes when a route may be removed that a stored session has replaced, perhaps in another log. */
    static CompletionStage<Void> afterReplacement(RouteTable all) {
        return all instanceof SessionRoutes ? RouteLookup.of(all).knownToAll() : CompletableFuture.completedStage(null);
    }

    RouteTable of(Claim claim);
}
