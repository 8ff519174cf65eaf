// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;

/**
 * Answers {@link RouteRequest}s: copies the message into the light queues that its gateway did not know. The holder of a
 * duty has all filters while its assignment is sure. No state; any thread.
 *
 * @param announce tells the readers of a queue on all nodes that it may have new messages
 */
public record RouteRequestHandler(
        QueueDirectory queues,
        RouteCopy routes,
        Nodes nodes,
        LightQueueDispatcher dispatcher,
        LightQueueDispatcher.QueueStore copies,
        Consumer<QueueName> announce) {

    private static final String NAME = "route-requests";

    public OrderedHandler inOrder() {
        return new OrderedHandler(NAME, (stored, again, assignment) -> handle(stored, again, assignment));
    }

    private CompletionStage<Void> handle(MessageExt stored, boolean again, ShardAssignment assignment) {
        RouteRequest request = RouteRequest.decode(stored);
        if (request == null) { // the topic has other uses, too
            return CompletableFuture.completedStage(null);
        }
        Message message = request.message();
        if (!isListed(request)) { // its gateway does not know where the subscribers are now
            queues.queuesFor(message.topic()).stream()
                    .filter(request::hasServed)
                    .forEach(announce);
        }
        String key = NAME + '-' + MessageCodec.uniqueKey(stored);
        // After a loss, its gateway stores a request again, and at QoS 2 the repeat of its client can do so too.
        boolean mayBeAnswered = again || !message.formerPlaces().isEmpty() || message.qos() == Qos.EXACTLY_ONCE;
        return dispatcher
                .untilDone(message, assignment, () -> lacking(request))
                .thenCompose(lacking -> lacking.isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : dispatcher.write(
                                message,
                                assignment,
                                repeated -> copies.store(
                                        message, lacking, key, mayBeAnswered || repeated, assignment::isActive)));
    }

    private boolean isListed(RouteRequest request) {
        return nodes.find(request.node())
                .filter(node -> node.incarnation() == request.run())
                .isPresent();
    }

    private CompletionStage<Set<QueueName>> lacking(RouteRequest request) {
        TopicName topic = request.message().topic();
        CompletionStage<Void> known = !routes.knows(topic) || queues.lacksAddressee(topic)
                ? queues.learnClients()
                : CompletableFuture.completedStage(null);
        return known.thenCompose(done -> lackingFilters(request)).thenApply(lacking -> {
            QueueName direct = queues.directQueue(topic);
            if (direct != null && !request.hasServed(direct)) {
                lacking.add(direct);
            }
            return lacking;
        });
    }

    /** If the run still has its lease, each subscription has waited for it: the other filters came after the message. */
    private CompletionStage<Set<QueueName>> lackingFilters(RouteRequest request) {
        Set<QueueName> others = queues.routedTo(request.message().topic());
        others.removeIf(request::hasServed);
        return others.isEmpty() || !isListed(request)
                ? CompletableFuture.completedStage(others)
                : routes.hasEnded(request.node(), request.run())
                        .thenApply(hasEnded -> hasEnded ? others : new LinkedHashSet<>());
    }
}
