// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.amqp.mapping.Addresses;
import org.apache.rocketmq.mqtt.amqp.mapping.AmqpMessage;
import org.apache.rocketmq.mqtt.amqp.mapping.HeaderValues;
import org.apache.rocketmq.mqtt.amqp.mapping.RoutingKeys;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutedMessage;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutingNote;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.TenantMessages;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.jspecify.annotations.Nullable;

/**
 * Follows a published message through the exchanges. Queues find their messages themselves, so this decides only what they
 * cannot know: whether any of them takes it, and where it goes to an alternate exchange. Any thread.
 */
record Router(RouteTable routes, Nodes nodes, ListedBindings listed) {

    /**
     * @param message has a local topic
     * @param isCurrent false if the topology may lack links
     * @param isMandatory whether the caller needs {@link Routed#isRouted}
     * @param batch was current before the topology was read
     * @return null if the bindings have changed meanwhile
     */
    @Nullable
    Routed route(
            Tenant tenant,
            Topology topology,
            boolean isCurrent,
            AmqpMessage sent,
            Message message,
            boolean isMandatory,
            RoutedSends.Batch batch) {
        Exchange exchange = topology.require(sent.exchange());
        String origin = ExchangeTopics.exchangeOf(message.topic().value());
        RoutingKeys keys = RoutingKeys.of(sent, message.topic());
        boolean needsHeaders = !origin.isEmpty() && (!isCurrent || topology.comparesHeaders(origin));
        RoutingNote note = new RoutingNote(
                keys.keys(),
                keys.copies(),
                List.of(),
                needsHeaders ? HeaderValues.beyondUserProperties(sent.properties()) : Map.of());
        // RocketMQ keeps the messages of devices for its own consumers, and a gateway without a lease may lack
        // bindings.
        boolean needsAnswer = isMandatory && !origin.equals(Addresses.TOPIC_EXCHANGE) && nodes.isLeaseSure();
        if (!needsAnswer && topology.followedFrom(origin).isEmpty()) {
            return new Routed(exchange, copiesOf(tenant, message, note), true, List.of());
        }
        Walk walk = new Walk(tenant, topology, new RoutedMessage(message, note));
        walk.run(needsAnswer);
        List<Message> copies =
                copiesOf(tenant, message, new RoutingNote(note.keys(), note.copies(), walk.unrouted, note.headers()));
        boolean isRouted = walk.hasQueue || !needsAnswer;
        // A queue keeps its binding to the default exchange as long as it exists.
        if (!walk.hasAlternate && (!needsAnswer || origin.isEmpty())) {
            return new Routed(exchange, copies, isRouted, walk.passedTo);
        }
        return batch.add() ? new Routed(exchange, copies, isRouted, walk.passedTo, batch::remove) : null;
    }

    private static List<Message> copiesOf(Tenant tenant, Message message, RoutingNote note) {
        Message first = TenantMessages.into(tenant, note.addTo(message));
        return note.copies().isEmpty()
                ? List.of(first)
                : note.copies().stream()
                        .map(topic -> new Message(
                                tenant.qualify(topic),
                                first.payload(),
                                first.qos(),
                                first.retain(),
                                first.publisher(),
                                0,
                                first.properties()))
                        .toList();
    }

    /** Visits each exchange that one message reaches, once. */
    private final class Walk {
        final List<String> unrouted = new ArrayList<>(0);
        final List<TopicName> passedTo = new ArrayList<>(0);
        boolean hasQueue;
        boolean hasAlternate;

        private final Tenant tenant;
        private final Topology topology;
        private final RoutedMessage message;
        private final Set<String> reached = new HashSet<>();
        private final Deque<String> open = new ArrayDeque<>();

        Walk(Tenant tenant, Topology topology, RoutedMessage message) {
            this.tenant = tenant;
            this.topology = topology;
            this.message = message;
        }

        void run(boolean needsQueue) {
            reached.add(message.exchange());
            for (String name = message.exchange(); name != null; name = open.poll()) {
                Binding alternate = null;
                boolean isPassedOn = false;
                for (Binding link : topology.followedFrom(name)) {
                    if (link.isAlternate()) {
                        alternate = link;
                        hasAlternate = true;
                    } else if (link.matches(message)) {
                        isPassedOn = true;
                        follow(link);
                    }
                }
                boolean mayBeUnrouted = alternate != null && !isPassedOn;
                if ((mayBeUnrouted || (needsQueue && !hasQueue)) && hasQueueIn(name)) {
                    hasQueue = true;
                } else if (alternate != null && !isPassedOn) {
                    unrouted.add(name);
                    follow(alternate);
                }
            }
        }

        private void follow(Binding link) {
            String next = Topology.destinationOf(link);
            if (topology.find(next) != null && reached.add(next)) {
                open.add(next);
                passedTo.addAll(topicsIn(next));
            }
        }

        private List<TopicName> topicsIn(String exchange) {
            return message.keys().stream()
                    .map(levels -> tenant.qualify(new TopicName(ExchangeTopics.below(exchange, levels))))
                    .toList();
        }

        /** Filters that begin with {@code $} have no summary, so no route is assumed for these topics. */
        private boolean hasQueueIn(String exchange) {
            if (topology.isListed(exchange)) {
                return listed.take(tenant, exchange, message);
            }
            List<TopicFilter> found = new ArrayList<>(1);
            topicsIn(exchange).forEach(topic -> routes.match(topic, found::add));
            return !found.isEmpty();
        }
    }
}
