// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.QUOTA_EXCEEDED;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.UNSPECIFIED_ERROR;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Subscription.RetainHandling;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket.SubAck;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Subscribe;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.RetainedSender;
import org.apache.rocketmq.mqtt.cs.session.PendingSubscribe.Request;
import org.apache.rocketmq.mqtt.cs.share.OrderBy;

/**
 * Handles SUBSCRIBE. A subscription is granted in these steps, so that every message which is stored
 * after the SUBACK is delivered:
 *
 * <ol>
 *   <li>add the route, so that all publishers know that this node has a subscriber;
 *   <li>get the start point in the filter's light queue, and deliver from there;
 *   <li>store the subscription, if the session is persistent;
 *   <li>read the retained messages, send the SUBACK, then send the retained messages.
 * </ol>
 *
 * <p>Several packets take these steps in parallel, and are answered in their order. Most device libraries ignore an
 * error in the SUBACK, so a step that fails is repeated, and if the subscription is not finished in time, the
 * connection is closed: then the device tries again.
 *
 * <p>Owns the client's subscriptions and their routes, until {@link #close}. Event loop only.
 */
final class SubscribeFlow {

    /** A SUBSCRIBE takes several steps, so it waits for this many time-outs of the metadata. */
    private static final int MAX_WAITS = 5;

    private static final Duration STEP_RETRY = Duration.ofMillis(500);
    private static final Duration ROUTE_RETRY = Duration.ofSeconds(1);

    /** Approximate memory for one topic filter of a pending request. */
    static final int REQUEST_SIZE = 200;

    private final SessionHandler session;
    private final LightQueues queues;
    private final RouteTable routes;
    private final SubscribeChecks checks;
    final Map<TopicFilter, SubscriptionState> subscriptions = new HashMap<>(0);
    /** In the order of their arrival. */
    private final ArrayDeque<PendingSubscribe> unanswered = new ArrayDeque<>(0);
    /** Those that wait in the {@link PacketOrder}, in the same order. */
    private final ArrayDeque<PendingSubscribe> queued = new ArrayDeque<>(0);
    /** A SUBACK was sent, and its retained messages go out before anything else happens. */
    private boolean answering;
    /** Length of all filters. */
    private int characters;

    SubscribeFlow(SessionHandler session) {
        this.session = session;
        this.queues = session.node.ports().queues();
        this.routes = session.node.ports().routes();
        this.checks = new SubscribeChecks(session);
    }

    /**
     * Continues the subscriptions of a stored session. The metadata keeps their routes, but the routes of this node are
     * missing.
     *
     * @param now start point of subscriptions without a stored one
     */
    void resume(SessionState state, StartPoint now, Absence absence) {
        Set<TopicFilter> forbidden = checks.findForbidden(state.subscriptions());
        forbidden.forEach(this::storeEnd);
        state.subscriptions().forEach((filter, qos) -> {
            if (!forbidden.contains(filter)) {
                SubscriptionState subscription =
                        add(new Subscription(filter, qos, state.optionsOf(filter), RetainHandling.NEVER));
                subscription.resumed();
                if (filter.isShared()) {
                    subscription.join(
                            session,
                            OrderBy.NONE,
                            () -> store(subscription, StartPoint.EARLIEST, () -> decideAll(subscription, SUCCESS)),
                            fault -> session.close(DisconnectReason.INTERNAL_ERROR, fault.toString()));
                    return;
                }
                QueueName queue = queues.queueOf(filter);
                StartPoint from = state.positions().getOrDefault(queue, now);
                subscription.delivery = session.delivery.resume(queue, from, absence, qos);
                subscription.delivery.grant(subscription.wanted);
                session.node.meters().subscriptions.up();
                subscription.delivery.awaitRoute();
                addMissingRoute(subscription);
            }
        });
    }

    /** Without the route, other nodes do not notify this one of new messages. */
    private void addMissingRoute(SubscriptionState subscription) {
        if (!subscription.ended) {
            session.call(() -> routes.add(subscription.filter), added -> routeAdded(subscription), fault -> {
                session.node
                        .meters()
                        .subscriptionDelayed(
                                session.client.id(),
                                subscription.filter,
                                "it has no route yet: " + GatewayException.plainText(fault));
                Future<?> unused = session.schedule(() -> addMissingRoute(subscription), ROUTE_RETRY);
            });
        }
    }

    /** @return false if the subscription has ended meanwhile */
    private boolean routeAdded(SubscriptionState subscription) {
        subscription.routed = true;
        subscription.failure = null;
        if (subscription.delivery != null) {
            subscription.delivery.routed();
        }
        if (subscription.ended) {
            removeRoute(subscription);
        }
        return !subscription.ended;
    }

    private SubscriptionState add(Subscription requested) {
        SubscriptionState subscription = new SubscriptionState(requested);
        subscriptions.put(subscription.filter, subscription);
        characters += subscription.filter.value().length();
        return subscription;
    }

    void unsubscribe(SubscriptionState subscription) {
        if (remove(subscription)) {
            end(subscription);
            storeEnd(subscription.filter);
        }
    }

    private boolean remove(SubscriptionState subscription) {
        boolean removed = subscriptions.remove(subscription.filter, subscription);
        if (removed) {
            characters -= subscription.filter.value().length();
        }
        return removed;
    }

    /** Whether a SUBSCRIBE is not finished. */
    boolean isSubscribing() {
        return answering || !unanswered.isEmpty();
    }

    /** Whether the packet changes the QoS or the options of a subscription. */
    boolean changesExisting(Subscribe packet) {
        for (Subscription request : packet.requests()) {
            SubscriptionState existing = subscriptions.get(request.filter());
            if (existing != null && existing.isChangedBy(request)) {
                return true;
            }
        }
        return false;
    }

    /** The packet waits behind others, and that counts towards its deadline. */
    void onQueued(Subscribe packet) {
        PendingSubscribe pending = new PendingSubscribe(packet);
        queued.add(pending);
        await(pending, 1);
    }

    /** Handles the filters one after another, as if each had its own packet [MQTT-3.8.4-4]. */
    void onSubscribe(Subscribe packet) {
        PendingSubscribe pending = queued.isEmpty() ? new PendingSubscribe(packet) : queued.remove();
        unanswered.add(pending);
        session.requests.add(pending.requests.size() * REQUEST_SIZE);
        Map<SubscriptionState, List<Request>> changed = new LinkedHashMap<>(0);
        pending.requests.forEach(request -> subscribe(request, changed));
        // The start point is ignored, because these subscriptions keep their positions.
        changed.forEach((subscription, requests) -> store(
                subscription,
                StartPoint.EARLIEST,
                () -> requests.forEach(
                        request -> decide(request, subscription.withdrawn ? UNSPECIFIED_ERROR : SUCCESS))));
        if (!pending.isReady && pending.timeout == null) {
            await(pending, 1);
        }
    }

    /** For a packet that still waits when the session ends. {@link #storeUnfinished} must follow. */
    void onSubscribeAtEnd(Subscribe packet) {
        OrderBy order = OrderBy.wantedBy(packet.userProperties());
        for (Subscription wanted : packet.requests()) {
            if (checks.check(wanted, order) != SUCCESS) {
                continue;
            }
            SubscriptionState existing = subscriptions.get(wanted.filter());
            if (existing != null) {
                existing.wanted = wanted;
            } else if (checks.hasRoomFor(wanted.filter(), subscriptions.size(), characters)) {
                add(wanted);
            }
        }
    }

    /**
     * Stores the subscriptions that are not finished when a persistent session ends. Many clients do not subscribe again
     * if their session is present.
     */
    void storeUnfinished() {
        if (session.writer == null || !queues.canDeliver()) {
            return;
        }
        for (SubscriptionState subscription : subscriptions.values()) {
            if (!subscription.isStored()) { // a position that was written before stays
                StartPoint from = subscription.filter.isShared() ? StartPoint.EARLIEST : queues.recentPoint();
                session.writer.add(subscription.change(queues.queueOf(subscription.filter), from));
            }
        }
    }

    /** @param changed gets the request if its subscription exists and only its QoS and options must be stored */
    private void subscribe(Request request, Map<SubscriptionState, List<Request>> changed) {
        Subscription wanted = request.wanted;
        SubscriptionState existing = subscriptions.get(wanted.filter());
        int refusal = checks.check(wanted, request.packet.order);
        if (refusal != SUCCESS) {
            if (existing != null) {
                withdraw(existing); // the request was to replace it [MQTT-3.8.4-3]
            }
            decide(request, refusal);
        } else if (existing != null) {
            existing.addRequest(request);
            session.node.events().replaced(session, existing.wanted, wanted);
            existing.wanted = wanted; // replaces the subscription [MQTT-3.8.4-3]
            if (existing.grant()) {
                changed.computeIfAbsent(existing, first -> new ArrayList<>(1)).add(request);
            } else {
                existing.waiting.add(request);
            }
        } else if (checks.hasRoomFor(wanted.filter(), subscriptions.size(), characters)) {
            SubscriptionState subscription = add(wanted);
            subscription.waiting.add(request);
            subscription.addRequest(request);
            request.isNew = true;
            addRoute(subscription, request.packet.order);
        } else {
            decide(request, QUOTA_EXCEEDED);
        }
    }

    /** @param order for a shared subscription */
    private void addRoute(SubscriptionState subscription, OrderBy order) {
        if (!queues.canDeliver()) {
            refuse(subscription, "no broker has light queues");
            return;
        }
        if (subscription.filter.isShared()) {
            subscription.join(
                    session,
                    order,
                    () -> store(subscription, StartPoint.EARLIEST, () -> decideAll(subscription, SUCCESS)),
                    fault -> failed(subscription, fault, () -> addRoute(subscription, order)));
            return;
        }
        session.call(
                () -> routes.add(subscription.filter),
                added -> {
                    if (routeAdded(subscription)) {
                        findStartPoint(subscription);
                    } else {
                        decideAll(subscription, SUCCESS);
                    }
                },
                fault -> failed(subscription, fault, () -> addRoute(subscription, order)));
    }

    private void findStartPoint(SubscriptionState subscription) {
        session.call(
                () -> queues.startPoint(subscription.filter),
                from -> deliver(subscription, from),
                fault -> failed(subscription, fault, () -> findStartPoint(subscription)));
    }

    private void deliver(SubscriptionState subscription, StartPoint from) {
        if (!subscription.ended) {
            subscription.failure = null;
            try {
                QueueName queue = queues.queueOf(subscription.filter);
                subscription.delivery = session.delivery.subscribe(queue, from, subscription.wanted.qos());
                subscription.delivery.grant(subscription.wanted);
                subscription.delivery.awaitPrefetch();
            } catch (RuntimeException e) { // plug-ins may throw anything
                failed(subscription, e, () -> deliver(subscription, from));
                return;
            }
            session.node.meters().subscriptions.up();
        }
        store(subscription, from, () -> decideAll(subscription, SUCCESS));
    }

    /** Stores a subscription before it is granted [MQTT-3.1.2-4]. */
    private void store(SubscriptionState subscription, StartPoint from, Runnable then) {
        if (session.writer == null || subscription.ended || subscription.isStored()) {
            then.run();
            return;
        }
        Subscription written = subscription.wanted;
        session.writer.add(subscription.change(queues.queueOf(subscription.filter), from));
        CompletionStage<Void> unused = session.writer.flushSoon().whenComplete((done, fault) -> {
            subscription.written(written, fault == null);
            then.run(); // even if the session ends, because the pending request must be removed
        });
    }

    /** @param step is repeated, unless it can never succeed */
    private void failed(SubscriptionState subscription, Throwable fault, Runnable step) {
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            refuse(subscription, GatewayException.plainText(fault));
            return;
        }
        subscription.failure = GatewayException.plainText(fault);
        Future<?> unused = session.schedule(
                () -> {
                    if (!subscription.ended) {
                        step.run();
                    }
                },
                STEP_RETRY);
    }

    private void refuse(SubscriptionState subscription, String cause) {
        session.node.meters().notSubscribed(session.client.id(), subscription.filter, cause);
        remove(subscription);
        removeRoute(subscription);
        decideAll(subscription, UNSPECIFIED_ERROR);
    }

    /** @param number of this wait, from 1 */
    private void await(PendingSubscribe pending, int number) {
        pending.timeout = session.schedule(
                () -> timedOut(pending, number), session.node.settings().metadataTimeout());
    }

    private void timedOut(PendingSubscribe pending, int waits) {
        if (pending.retained != null) {
            pending.retained.giveUp(); // they follow the SUBACK
            return;
        }
        List<Request> open = pending.requests.stream()
                .filter(request -> request.code == Request.UNDECIDED)
                .toList();
        TopicFilter filter = open.get(0).wanted.filter();
        SubscriptionState first = open.get(0).subscription;
        String obstacle = first == null ? "earlier packets of the client are not finished" : first.obstacle();
        if (waits < MAX_WAITS) {
            session.node.meters().subscriptionDelayed(session.client.id(), filter, obstacle);
            await(pending, waits + 1);
            return;
        }
        session.node.meters().notSubscribed(session.client.id(), filter, "connection closed, " + obstacle);
        open.forEach(request -> session.node.events().notSubscribed(session, request));
        session.close(DisconnectReason.SUBSCRIBE_FAILED, obstacle);
    }

    private void withdraw(SubscriptionState subscription) {
        subscription.withdrawn = true;
        unsubscribe(subscription);
        decideAll(subscription, UNSPECIFIED_ERROR);
    }

    /** @param result {@link ReasonCode#SUCCESS} if the subscription is granted, or an error */
    private void decideAll(SubscriptionState subscription, int result) {
        List<Request> waiting = List.copyOf(subscription.waiting);
        subscription.waiting.clear(); // first: the last answer can end the session, which decides again
        waiting.forEach(request -> decide(request, result));
    }

    private void decide(Request request, int result) {
        if (request.code != Request.UNDECIDED) {
            return; // a later filter of the packet has withdrawn it
        }
        request.code = result == SUCCESS ? request.wanted.qos().level() : result;
        if (result != SUCCESS) {
            session.node.meters().subscriptionsRefused.increment();
        }
        if (--request.packet.undecided == 0 && !session.hasEnded()) {
            readRetained(request.packet);
        }
    }

    /** Reads the retained messages before the SUBACK: later ones are delivered without RETAIN [MQTT-3.3.1-9]. */
    private void readRetained(PendingSubscribe pending) {
        RetainedSender.Prefetch prefetch =
                session.delivery.prefetchRetained(session.node.ports().retained());
        Set<SubscriptionState> added = new HashSet<>(1); // the packet may repeat a filter
        for (Request request : pending.requests) {
            SubscriptionState subscription = request.subscription;
            if (ReasonCode.isError(request.code) || subscription == null || subscription.delivery == null) {
                continue;
            }
            if (!request.wantsRetained()) {
                if (request.isNew) {
                    subscription.delivery.skipRetained();
                }
            } else if (added.add(subscription)) {
                prefetch.add(subscription.delivery, subscription.filter);
            }
        }
        pending.retained = prefetch;
        prefetch.start(() -> {
            pending.isReady = true;
            pending.cancelTimeout();
            answerNext();
        });
    }

    private void answerNext() {
        PendingSubscribe next = unanswered.peek();
        if (answering || next == null || !next.isReady) {
            return;
        }
        unanswered.remove();
        answering = true;
        answer(next.subAck(session.node.settings().protocol().hidesDenials()));
        session.node.events().subscribed(session, next);
        // after each SUBSCRIBE, even if the subscription existed [MQTT-3.8.4-3]
        Objects.requireNonNull(next.retained).send();
        // behind the task that sends them
        PortCall.execute(session.loop.executor(), () -> PortCall.run(() -> answered(next), session.channel));
    }

    private void answered(PendingSubscribe pending) {
        answering = false;
        session.requests.answered(pending.requests.size() * REQUEST_SIZE);
        answerNext();
        session.order.proceed();
    }

    private void answer(SubAck subAck) {
        if (subAck.hasFailure() && !session.client.dialect().canRefuseSubscription()) {
            session.close(DisconnectReason.SUBSCRIBE_FAILED, "MQTT 3.1 has no return code for it");
        } else {
            session.send(subAck);
        }
    }

    private void storeEnd(TopicFilter filter) {
        if (session.writer != null) {
            session.writer.add(new SessionChange.Unsubscribed(filter, queues.queueOf(filter)));
        }
    }

    /** The client is leaving, so other members get the messages of its groups. A stored session stays subscribed. */
    void stopShared() {
        for (SubscriptionState subscription : subscriptions.values()) {
            if (subscription.share != null) {
                subscription.share.stop();
            }
        }
    }

    void close() {
        queued.forEach(PendingSubscribe::cancelTimeout);
        queued.clear();
        subscriptions.values().forEach(this::end);
        subscriptions.clear();
        while (!unanswered.isEmpty()) {
            PendingSubscribe pending = unanswered.remove();
            pending.cancelTimeout();
            session.requests.answered(pending.requests.size() * REQUEST_SIZE);
        }
    }

    private void end(SubscriptionState subscription) {
        subscription.end(session);
        removeRoute(subscription);
    }

    /** A route that is still being added is removed by {@link #routeAdded}. */
    private void removeRoute(SubscriptionState subscription) {
        if (subscription.routed) {
            subscription.routed = false;
            routes.remove(subscription.filter);
        }
    }
}
