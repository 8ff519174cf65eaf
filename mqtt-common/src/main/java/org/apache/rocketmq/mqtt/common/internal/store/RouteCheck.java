// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.port.PublisherSteps;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/**
 * Holds a message back while this node may lack a route for it or would assume one, together with the later ones of its publisher.
 *
 * <p>The check must come after the message was received and before its queues are chosen. Then a pause at any point does
 * no harm: a route that is granted after the check is also younger than the message. Safe for any thread.
 */
public final class RouteCheck {

    private final RouteTable routes;
    private final @Nullable RouteCopy copy;
    private final PublisherSteps held = new PublisherSteps();

    public RouteCheck(RouteTable routes) {
        this.routes = routes;
        this.copy = RouteCopy.of(routes);
    }

    /** Whether the queues of a message may be chosen at once. */
    public boolean passes(Message message) {
        return routes.knows(message.topic()) && mayGoOn(message);
    }

    /**
     * The same in one search with the choice of the queues.
     *
     * @param found gets the matching filters, which count only if the message passes
     */
    public boolean passes(Message message, Consumer<TopicFilter> found) {
        TopicName topic = message.topic();
        ClientId addressee = topic.addressee();
        if ((addressee != null && !routes.knows(addressee)) || !mayGoOn(message)) {
            return false;
        }
        if (routes.hasSummaries()) {
            return routes.matchIfKnown(topic, found);
        }
        routes.match(topic, found);
        return true;
    }

    /** @param store is told whether this node has all routes for the message. It may assume more than exist */
    public CompletionStage<Void> hold(Message message, Function<Boolean, CompletionStage<Void>> store) {
        boolean isKnown = routes.knows(message.topic());
        // An assumed client proves nothing: an older answer may deny it before the queues are chosen.
        boolean hasAll =
                copy == null || ((isKnown || message.topic().addressee() == null) && hasRoutes(message.topic()));
        return held.start(
                message,
                isKnown && hasAll
                        ? CompletableFuture.completedStage(true)
                        : routes.catchUp().thenApply(isLatest -> isLatest || hasAll),
                store);
    }

    private boolean mayGoOn(Message message) {
        return hasRoutes(message.topic()) && !held.isWaiting(message);
    }

    private boolean hasRoutes(TopicName topic) {
        if (copy == null) {
            return true;
        }
        ClientId addressee = topic.addressee();
        return copy.hasAllFilters() && (addressee == null || routes.hasPeer(addressee));
    }
}
