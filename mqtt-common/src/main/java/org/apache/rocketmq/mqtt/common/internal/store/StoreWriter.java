// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.store;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.PublisherSteps;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the queues and the id of each message for a {@link Store}, which so cannot show it to the wrong client. Any thread. */
public final class StoreWriter implements MessageStore, RetryStore, Redelivery {

    /** Its entries have the ID of a message as their payload. No gateway has such a name. */
    static final QueueName ROUTE_REQUESTS = LmqNames.ofNodeQueue("$route-requests");

    /** A gateway adds a message to this queue if it may lack routes. The queue is only a mark, and has no reader. */
    private static final QueueName LACKS_ROUTES = LmqNames.ofNodeQueue("$lacks-routes");

    private static final TopicName REQUEST_TOPIC = new TopicName("$route-requests");
    private static final Logger LOG = LoggerFactory.getLogger(StoreWriter.class);

    private final Host host;
    private final Store store;
    private final StoreQueues queues;
    private final RouteTable routes;
    private final RouteCheck routeCheck;
    private final boolean mayLackRoutes;
    private final PublisherSteps requestOrder = new PublisherSteps();
    private final boolean hasPrivateP2p;
    private final BooleanSupplier skipsSlash;
    private final Meters.Timer latency;
    private final Meters.Counter setAside;
    private final Meters.Counter buried;
    private final Meters.Counter lateAnswers;
    private final Meters.Counter requests;
    private final Meters.Counter refusedCopies;
    private final Tracer tracer;

    /**
     * @param hasPrivateP2p whether a message that addresses one client is kept from subscribers
     * @param skipsSlash whether a topic with a {@link LeadingSlash} addresses a client
     */
    public StoreWriter(
            Store store,
            RouteTable routes,
            boolean hasPrivateP2p,
            BooleanSupplier skipsSlash,
            Tracer tracer,
            Meters meters,
            Host host) {
        this.host = host;
        this.store = store;
        this.queues = new StoreQueues(store, host);
        this.routes = routes;
        this.routeCheck = new RouteCheck(routes);
        this.mayLackRoutes = RouteCopy.of(routes) != null;
        this.hasPrivateP2p = hasPrivateP2p;
        this.skipsSlash = skipsSlash;
        this.tracer = tracer;
        this.latency = meters.timer("mqtt_store_latency");
        this.setAside = meters.counter("mqtt_retry_set_aside");
        this.buried = meters.counter("mqtt_retry_buried");
        this.lateAnswers = meters.discard("answer_late");
        this.requests = meters.counter("mqtt_store_route_requests");
        this.refusedCopies = meters.discard("dispatch_refused");
    }

    @Override
    public CompletionStage<Void> append(Message message) {
        return appendIf(message, () -> true);
    }

    private CompletionStage<Void> appendIf(Message message, BooleanSupplier permit) {
        ReceiptRequest receipt = message.properties().receipt();
        return publish(
                message, receipt == null ? StoreArchive.newId(host.random()) : receipt.messageId(), false, permit);
    }

    /** The store itself decides what subscribers get from memory. */
    @Override
    public CompletionStage<Void> append(Message message, PublishHistory history) {
        return appendIf(message, () -> !history.isWithdrawn(message));
    }

    @Override
    public CompletionStage<Void> appendOnce(Message message, String key, boolean mayBeStored, BooleanSupplier permit) {
        return publish(message, StoreArchive.idOfKey(key), mayBeStored, permit);
    }

    @Override
    public void checkSize(Message message) {
        // a store has no limit of its own: it must take what maxPacketSizeInByte allows
    }

    /** The store itself announces messages to other gateways, in the order of its logs. */
    @Override
    public boolean isAnnouncing(ClientId publisher) {
        return false;
    }

    /** Its logs never change. */
    @Override
    public CompletionStage<Void> afterHold() {
        return CompletableFuture.completedStage(null);
    }

    private CompletionStage<Void> publish(Message message, String id, boolean mayBeStored, BooleanSupplier permit) {
        return routeCheck.passes(message)
                ? route(message, id, mayBeStored, permit, true)
                : routeCheck.hold(message, hasAllRoutes -> route(message, id, mayBeStored, permit, hasAllRoutes));
    }

    private CompletionStage<Void> route(
            Message message, String id, boolean mayBeStored, BooleanSupplier permit, boolean hasAllRoutes) {
        Set<QueueName> targets = queuesFor(message.topic());
        if (targets.isEmpty() && message.topic().isReply()) {
            lateAnswers.increment();
            return CompletableFuture.completedStage(null);
        }
        if (!hasAllRoutes) {
            targets.add(LACKS_ROUTES);
            requests.increment();
        }
        long start = host.nanos();
        CompletionStage<Void> stored = write(new Store.Write(id, message, targets, 0, null, mayBeStored, permit));
        // An earlier attempt may have failed between the message and its request.
        if (!hasAllRoutes || (mayBeStored && mayLackRoutes)) {
            stored = requestOrder.start(message, stored, done -> requestRoutes(id));
        }
        return stored.thenRun(() -> {
            latency.recordNanos(host.nanos() - start);
            if (tracer.isActive()) {
                tracer.add(TraceStep.ofStored(message, id));
            }
        });
    }

    private CompletionStage<Void> requestRoutes(String id) {
        Message request = new Message(REQUEST_TOPIC, Payload.ofUtf8(id), Qos.AT_LEAST_ONCE, false, null);
        return copy(request, ROUTE_REQUESTS, 0, null);
    }

    /** Copies a marked message to the queues that it lacks, once. Needs the latest routes. Fails with RETRY. */
    CompletionStage<Void> answerRouteRequest(Message request, BooleanSupplier permit) {
        String id = request.payload().utf8();
        return store.find(id)
                .thenCompose(found -> found.filter(stored -> stored.queues().contains(LACKS_ROUTES))
                        .map(stored -> routes.require(stored.message().topic())
                                .thenCompose(known -> complete(stored, id, permit)))
                        .orElse(CompletableFuture.completedStage(null)))
                .exceptionally(fault -> {
                    if (GatewayException.of(fault).category() != GatewayException.Category.REFUSED) {
                        throw new GatewayException(GatewayException.Category.RETRY, "route request for " + id, fault);
                    }
                    refusedCopies.increment();
                    LOG.warn("message={} does not reach its new subscriptions: {}", id, fault.toString());
                    return null;
                });
    }

    private CompletionStage<Void> complete(MessageArchive.Found stored, String id, BooleanSupplier permit) {
        Set<QueueName> lacking = queuesFor(stored.message().topic());
        lacking.removeAll(stored.queues());
        return lacking.isEmpty()
                ? CompletableFuture.completedStage(null)
                : appendTo(stored.message(), lacking, "routes of " + id, true, permit);
    }

    private Set<QueueName> queuesFor(TopicName topic) {
        Set<QueueName> targets = new LinkedHashSet<>();
        ClientId addressee = topic.isReply() ? null : LeadingSlash.addresseeOf(topic, skipsSlash.getAsBoolean());
        if (addressee == null || !hasPrivateP2p) {
            routes.match(topic, filter -> {
                // An answer needs no access rule, so only the gateways that wait for answers get it.
                if (!topic.isReply() || filter.equals(SpecialTopics.apiAnswersOf(Tenant.of(topic)))) {
                    targets.add(queues.queueOf(filter));
                }
            });
        }
        if (addressee != null && routes.hasPeer(addressee)) {
            targets.add(queues.peerQueueOf(addressee));
        }
        return targets;
    }

    /** Like {@link #appendOnce}, for a message of the gateway itself that only some subscribers may get. */
    public CompletionStage<Void> appendTo(
            Message message, Collection<QueueName> targets, String key, boolean mayBeStored, BooleanSupplier permit) {
        return write(new Store.Write(
                StoreArchive.idOfKey(key), message, Ordered.copyOf(targets), 0, null, mayBeStored, permit));
    }

    @Override
    public CompletionStage<Void> setAside(ClientId client, Message message, int attempt) {
        setAside.increment();
        return copy(message, queues.retryQueueOf(client), attempt, null);
    }

    @Override
    public CompletionStage<Void> bury(ClientId client, Message message, String reason) {
        buried.increment();
        return copy(message, queues.deadLetterQueueOf(client), 0, reason);
    }

    @Override
    public CompletionStage<Void> deliverAgain(ClientId client, Message message) {
        return copy(message, queues.peerQueueOf(client), 1, null);
    }

    private CompletionStage<Void> copy(Message message, QueueName target, int attempts, @Nullable String reason) {
        return write(new Store.Write(
                StoreArchive.newId(host.random()), message, Set.of(target), attempts, reason, false, () -> true));
    }

    private CompletionStage<Void> write(Store.Write write) {
        try {
            return store.append(write).exceptionallyCompose(StoreWriter::failed);
        } catch (RuntimeException e) {
            return failed(e);
        }
    }

    /** Callers decide by the category, which other exceptions lack. */
    private static CompletionStage<Void> failed(Throwable fault) {
        return CompletableFuture.failedStage(GatewayException.of(fault));
    }
}
