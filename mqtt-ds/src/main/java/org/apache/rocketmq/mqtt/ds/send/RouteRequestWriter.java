// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.PublisherSteps;
import org.apache.rocketmq.mqtt.common.internal.RouteCopy;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;

/**
 * Stores a {@link RouteRequest} for each message for which this gateway may lack routes. The requests of a publisher
 * share a consume queue, so they keep its order across topics. Any thread.
 */
final class RouteRequestWriter {

    private final Senders senders;
    private final Nodes nodes;
    private final @Nullable RouteCopy routes;
    private final Meters.Counter requests;
    private final PublisherSteps steps = new PublisherSteps();

    RouteRequestWriter(Senders senders, Nodes nodes, @Nullable RouteCopy routes, Meters meters) {
        this.senders = senders;
        this.nodes = nodes;
        this.routes = routes;
        this.requests = meters.counter("mqtt_store_route_requests");
    }

    /** Gateways of earlier releases read no requests. */
    boolean hasReaders() {
        return nodes.allSupport(Feature.FLEETS) || nodes.living().isEmpty(); // no features are known without nodes
    }

    /** To be read before the queues of a message are chosen. */
    long run() {
        return routes == null ? RouteCopy.NO_RUN : routes.run();
    }

    /** Stores a message and then its request, so that no queue gets a message that has failed. */
    CompletionStage<Void> store(Publication publication, long run, Function<Publication, CompletionStage<Void>> store) {
        List<QueueName> served = publication.queues();
        if (served.size() > RouteRequest.MOST_QUEUES) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.RETRY,
                    "matching filters: " + served.size() + " (expected: at most " + RouteRequest.MOST_QUEUES
                            + " while the metadata does not answer)"));
        }
        Message message = publication.message();
        return steps.start(
                message,
                store.apply(publication),
                stored -> wasStoredEarlier(publication)
                        ? CompletableFuture.completedStage(null)
                        : send(RouteRequest.of(message, nodes.self(), run, served), publication.deduplication()));
    }

    /** Then another attempt has chosen the queues, and a request could give them the message twice [MQTT-4.3.3-2]. */
    private static boolean wasStoredEarlier(Publication publication) {
        Outgoing original = publication.original().outgoing();
        Stored stored = original.stored.getNow(null);
        return stored != null && stored.wasFound() && !original.mayHaveCopy();
    }

    private CompletionStage<Void> send(RouteRequest request, @Nullable Once original) {
        Message message = request.message();
        ClientId publisher = message.publisher();
        TopicName order = publisher == null
                ? message.topic()
                : new TopicName(Integer.toHexString(publisher.value().hashCode()));
        Publication.Send send = senders.prepare(
                new OrderedSender.Key(senders.settings().notifyRetryTopic(), order, publisher),
                MessageCodec.encode(message),
                List.of(),
                original == null ? null : new Once(original.key() + "/request", false, () -> true));
        request.writeTo(send.outgoing().properties);
        requests.increment();
        return senders.submit(send.sender(), send.outgoing()).thenApply(stored -> null);
    }
}
