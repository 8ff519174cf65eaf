// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.directory;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.store.RouteCheck;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.RouteLookup;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * Finds the light queues for a message: one for each subscribed filter that matches its topic. Thread-safe.
 *
 * @param hasPrivateP2p whether a message that addresses one client is kept from subscribers
 * @param skipsSlash whether a topic with a {@link LeadingSlash} addresses a client; turns true when the upgrade ends
 */
public record QueueDirectory(RouteTable routes, boolean hasPrivateP2p, BooleanSupplier skipsSlash) {

    /**
     * For several questions about one message. If the upgrade ended between them, the message could be in the queues of
     * both its subscribers and its addressee, or in none. See {@code QueueDirectoryTest#decidesOnceForAMessage}.
     */
    public QueueDirectory asOfNow() {
        return skipsSlash.getAsBoolean() ? this : new QueueDirectory(routes, hasPrivateP2p, () -> false);
    }

    public RouteLookup lookup() {
        return routes;
    }

    /** Whether the routes of a topic and of further queues are known. Asks for all that are not: see {@link RouteLookup}. */
    public boolean knows(@Nullable TopicName topic, Collection<QueueName> named) {
        RouteLookup lookup = lookup();
        boolean knowsAll = topic == null || lookup.knows(topic);
        for (QueueName queue : named) {
            ClientId client = LmqNames.clientOf(queue);
            TopicFilter filter = client == null ? LmqNames.filterOf(queue) : null;
            knowsAll &= client != null ? lookup.knows(client) : filter == null || lookup.knows(filter);
        }
        return knowsAll;
    }

    /** The queues of all matching subscribed filters, and the direct queue of the client in the topic, if any. */
    public Set<QueueName> queuesFor(TopicName topic) {
        QueueDirectory now = asOfNow();
        return now.withDirectQueue(topic, now.routedTo(topic));
    }

    /** The same, if a message passes a check; otherwise null. */
    public @Nullable Set<QueueName> queuesIfPasses(RouteCheck check, Message message) {
        QueueDirectory now = asOfNow();
        Set<QueueName> queues = new LinkedHashSet<>();
        Consumer<TopicFilter> found =
                now.isPrivate(message.topic()) ? filter -> {} : filter -> queues.add(LmqNames.of(filter));
        return check.passes(message, found) ? now.withDirectQueue(message.topic(), queues) : null;
    }

    /** The client that a p2p topic addresses; null for other topics. */
    public @Nullable ClientId addresseeOf(TopicName topic) {
        return LeadingSlash.addresseeOf(topic, skipsSlash.getAsBoolean());
    }

    private boolean isPrivate(TopicName topic) {
        return hasPrivateP2p && addresseeOf(topic) != null;
    }

    private Set<QueueName> withDirectQueue(TopicName topic, Set<QueueName> queues) {
        QueueName direct = directQueue(topic);
        if (direct != null) {
            queues.add(direct);
        }
        return queues;
    }

    /** The queues of all subscribed filters that get the messages of a topic. */
    public Set<QueueName> routedTo(TopicName topic) {
        return isPrivate(topic) ? new LinkedHashSet<>() : matching(topic);
    }

    private Set<QueueName> matching(TopicName topic) {
        Set<QueueName> queues = new LinkedHashSet<>();
        routes.match(topic, filter -> queues.add(LmqNames.of(filter)));
        return queues;
    }

    /** Whether a queue has a subscribed filter or a known client; true for wildcards, which routes cannot find. */
    public boolean isWanted(QueueName queue) {
        ClientId client = LmqNames.clientOf(queue);
        if (client != null) {
            return LmqNames.ofDirectQueue(client).equals(queue) && routes.hasPeer(client);
        }
        TopicFilter filter = LmqNames.filterOf(queue);
        return filter != null
                && (TopicName.fault(filter.value()) != null
                        || matching(new TopicName(filter.value())).contains(queue));
    }

    /** Whether a topic addresses a client that this node does not know. It may just have connected to another node. */
    public boolean lacksAddressee(TopicName topic) {
        ClientId client = topic.addressee();
        return client != null && !(knowsWhetherExists(client) && routes.hasPeer(client));
    }

    /** Like {@link #lacksAddressee}, for a direct queue that a message names. */
    public boolean lacksClientOf(QueueName direct) {
        ClientId client = LmqNames.clientOf(direct);
        return (client != null && !knowsWhetherExists(client)) || !isWanted(direct);
    }

    private boolean knowsWhetherExists(ClientId client) {
        return lookup().knows(client) || lookup().lists(client);
    }

    /** Completes when this node knows all clients that have connected until now. Fails with RETRY. */
    public CompletionStage<Void> learnClients() {
        RouteCopy copy = RouteCopy.of(routes);
        return copy == null
                ? CompletableFuture.completedStage(null)
                : copy.catchUp().thenAccept(hasAll -> {
                    if (!hasAll) {
                        throw new GatewayException(Category.RETRY, "the metadata does not tell which clients exist");
                    }
                });
    }

    /** The direct queue of the client in {@code {first}/p2p/{clientId}}; null if there is none or it is not known. */
    public @Nullable QueueName directQueue(TopicName topic) {
        ClientId client = addresseeOf(topic);
        return client == null || !routes.hasPeer(client) ? null : LmqNames.ofDirectQueue(client);
    }
}
