// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.rocketmq.mqtt.common.internal.port.PublisherSteps;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a {@link RouteRequest} for each message for which this gateway may lack routes. The requests of a publisher
 * share a consume queue, so they keep its order across topics. Any thread.
 */
final class RouteRequestWriter {

    private static final Logger LOG = LoggerFactory.getLogger(RouteRequestWriter.class);

    private final Senders senders;
    private final Nodes nodes;
    private final @Nullable RouteCopy routes;
    private final AtomicLong pendingBytes;
    private final Meters.Counter requests;
    private final PublisherSteps steps = new PublisherSteps();

    RouteRequestWriter(
            Senders senders, Nodes nodes, @Nullable RouteCopy routes, AtomicLong pendingBytes, Meters meters) {
        this.senders = senders;
        this.nodes = nodes;
        this.routes = routes;
        this.pendingBytes = pendingBytes;
        this.requests = meters.counter("mqtt_store_route_requests");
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
        RouteRequest request = RouteRequest.of(publication.message(), nodes.self(), run, served);
        if (publication.deduplication() != null) {
            request.attachTo(publication.original().outgoing().properties);
        }
        return sendAfter(store.apply(publication), publication, Optional.of(request));
    }

    /** For a message with all routes: an earlier attempt may have stored it without them, and without its request. */
    CompletionStage<Void> completeEarlierAttempt(Publication publication, CompletionStage<Void> stored) {
        Once once = publication.deduplication();
        if (routes == null || once == null) {
            return stored;
        }
        return once.mayBeStored()
                ? sendAfter(stored, publication, Optional.empty())
                : stored.thenCompose(done ->
                        originalOf(publication).wasFound() ? sendAfter(stored, publication, Optional.empty()) : stored);
    }

    private CompletionStage<Void> sendAfter(
            CompletionStage<Void> stored, Publication publication, Optional<RouteRequest> own) {
        long since = senders.context().pauses().now();
        return steps.start(
                publication.message(),
                stored.thenCompose(done -> needed(publication, own)),
                request -> request.isEmpty() ? stored : send(request.get(), onceOf(publication, since)));
    }

    private static Stored originalOf(Publication stored) {
        return stored.original().outgoing().stored.join();
    }

    /** Only the attempt that has stored the message knows which queues must not get it again [MQTT-4.3.3-2]. */
    private CompletionStage<Optional<RouteRequest>> needed(Publication publication, Optional<RouteRequest> own) {
        Stored original = originalOf(publication);
        if (!original.wasFound()) {
            return CompletableFuture.completedStage(own);
        }
        List<QueueName> copied = publication.sends().stream()
                .skip(1)
                .flatMap(send -> send.queues().stream())
                .toList();
        return original.read(senders.context().calls())
                .thenApply(found -> found.flatMap(message -> RouteRequest.neededBy(message, copied)))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() == Category.RETRY) {
                        throw GatewayException.of(fault);
                    }
                    LOG.debug("broker={} may not be read: {}", original.broker(), fault.toString());
                    return own.filter(
                            request -> publication.original().outgoing().mayHaveCopy());
                });
    }

    private @Nullable Once onceOf(Publication publication, long since) {
        Once once = publication.deduplication();
        boolean mayBeStored =
                originalOf(publication).wasFound() || senders.context().pauses().pausedSince(since);
        return once == null ? null : new Once(once.key() + "/request", mayBeStored, once.permit());
    }

    private CompletionStage<Void> send(RouteRequest request, @Nullable Once once) {
        Message message = request.message();
        ClientId publisher = message.publisher();
        TopicName order = publisher == null
                ? message.topic()
                : new TopicName(Integer.toHexString(publisher.value().hashCode()));
        Publication.Send send = senders.prepare(
                new SenderKey(
                        Namespaces.topicFor(message.topic(), senders.settings().notifyRetryTopic()), order, publisher),
                senders.encode(message),
                List.of(),
                once);
        if (message.qos() != Qos.AT_MOST_ONCE) {
            send.outgoing().followRestored();
        }
        requests.increment();
        long weight = send.outgoing().weight();
        pendingBytes.addAndGet(weight); // never refused: its message has just left the room
        return senders.storeRequest(request, send).whenComplete((stored, fault) -> pendingBytes.addAndGet(-weight));
    }
}
