// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.QUOTA_EXCEEDED;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.UNSPECIFIED_ERROR;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.deliver.ReplaySource;
import org.apache.rocketmq.mqtt.cs.deliver.SharedSubscription;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.LocalGroup;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.session.subscribe.PendingSubscribe.Request;

/**
 * Grants the subscriptions of one client in these steps, so that every message which is stored after the SUBACK is
 * delivered:
 *
 * <ol>
 *   <li>add the route, so that all publishers know that this node has a subscriber;
 *   <li>get the start point in the filter's light queue, and deliver from there;
 *   <li>store the subscription, if the session is persistent.
 * </ol>
 *
 * <p>If the filter has no route anywhere, the start point need not wait for one. A clean session asks for both at once. A
 * persistent session adds the route last: the store has added it with the subscription, in the same command.
 *
 * <p>Most device libraries ignore an error in the SUBACK, so a step that fails is repeated. Each
 * {@link SubscriptionState} has its own progress. Event loop only.
 */
public record SubscribeSteps(SubscriptionContext context, Subscriptions subscriptions) {

    private static final Duration STEP_RETRY = Duration.ofMillis(500);
    private static final String NO_ROUTE = "the metadata has not added its route";
    private static final String NO_START_POINT = "RocketMQ has not told its start point";

    /** Decides requests of a packet, now or later, as if each had its own packet [MQTT-3.8.4-4]. */
    void subscribe(List<Request> slice) {
        Map<SubscriptionState, List<Request>> changed = new LinkedHashMap<>(0);
        List<SubscriptionState> unrouted = new ArrayList<>(0);
        slice.forEach(request -> subscribe(request, changed, unrouted));
        if (!unrouted.isEmpty()) {
            findStartPointsBeforeRoutes(unrouted);
        }
        // The start point is ignored, because these subscriptions keep their positions.
        changed.forEach((subscription, requests) ->
                store(subscription, StartPoint.EARLIEST, () -> grantAgain(subscription, requests)));
    }

    /**
     * Answers a SUBSCRIBE for a subscription that exists. A SUBACK promises that later messages are delivered, and a
     * resumed subscription may not have the route of this gateway yet. The client may never have got a SUBACK for it,
     * because a subscription is stored before all gateways know it. So the answer waits for the route.
     * See {@code PacketOrderTest#aRepeatedSubscribeOfAResumedSessionWaitsForItsRoute}.
     */
    private void grantAgain(SubscriptionState subscription, List<Request> requests) {
        if (subscription.delivery == null || subscription.routed || subscription.ended) {
            requests.forEach(
                    request -> subscriptions.decide(request, subscription.withdrawn ? UNSPECIFIED_ERROR : SUCCESS));
            return;
        }
        subscription.waiting.addAll(requests);
        // Otherwise finish() is adding the route, and answers all waiting requests.
        if (!subscription.startsBeforeRoute) {
            grantWithRoute(subscription);
        }
    }

    /**
     * Adds the route only to learn when it exists, and removes that use of it again. {@link SubscriptionResume} adds
     * the lasting route, but may reach this filter late in a large session.
     */
    private void grantWithRoute(SubscriptionState resumed) {
        resumed.step = NO_ROUTE;
        call(
                () -> context.ownRoutes()
                        .add(resumed.filter)
                        .thenRun(() -> context.ownRoutes().remove(resumed.filter)),
                added -> subscriptions.decideAll(resumed, SUCCESS),
                fault -> failed(resumed, fault, () -> grantWithRoute(resumed)));
    }

    /**
     * @param changed gets the request if its subscription exists and only its QoS and options must be stored
     * @param unrouted gets a new subscription that is stored before its route is added
     */
    private void subscribe(
            Request request, Map<SubscriptionState, List<Request>> changed, List<SubscriptionState> unrouted) {
        Subscription wanted = request.wanted;
        SubscriptionState existing = subscriptions.find(wanted.filter());
        SubscribeChecks.Verdict verdict =
                context.checks().check(context.client(), wanted, request.packet.order, request.packet.offset);
        if (!verdict.isAllowed()) {
            // The client takes the refusal as the end of its subscription, so that must not go on delivering. A refused
            // request that the client has not sent, such as that of an operator, changes nothing.
            if (existing != null && request.packet.onAnswer == null) {
                subscriptions.withdraw(existing); // the request was to replace it [MQTT-3.8.4-3]
            }
            request.packet.reason = verdict.reason().isEmpty() ? request.packet.reason : verdict.reason();
            subscriptions.decide(request, verdict.code());
        } else if (existing != null) {
            existing.addRequest(request);
            context.events().replaced(existing.wanted, wanted);
            existing.wanted = wanted; // replaces the subscription [MQTT-3.8.4-3]
            subscriptions.restrict(existing);
            if (existing.grant()) {
                changed.computeIfAbsent(existing, first -> new ArrayList<>(1)).add(request);
            } else {
                existing.waiting.add(request);
            }
        } else if (subscriptions.checkRoomFor(wanted.filter())) {
            SubscriptionState subscription = subscriptions.add(wanted, request.packet.offset);
            subscription.waiting.add(request);
            subscription.addRequest(request);
            request.isNew = true;
            String start = subscription.replayFrom;
            if (start != null) {
                reserve(subscription, () -> startReplay(subscription, start));
            } else if (context.writer().isStored() && canStartBeforeRoute(wanted.filter())) {
                subscription.startsBeforeRoute = true;
                unrouted.add(subscription);
            } else {
                reserve(subscription, () -> addRoute(subscription, request.packet.order));
            }
        } else {
            subscriptions.decide(request, QUOTA_EXCEEDED);
        }
    }

    /** Starts a new subscription when the quota of groups or replays has allowed it. */
    private void reserve(SubscriptionState subscription, Runnable start) {
        QuotaKind kind = subscription.awaitedQuota;
        if (kind == null || !context.quotas().isCounted(kind, context.claim().client())) {
            subscription.awaitedQuota = null;
            start.run();
            return;
        }
        ClientId group = GroupIds.of(subscription.filter);
        String thing = group == null ? subscription.filter.value() : group.value();
        call(
                () -> context.quotas().reserve(kind, thing, context.client().id()),
                reserved -> {
                    subscription.awaitedQuota = null;
                    // The subscription or its session has ended meanwhile. Its requests are still finished, here and in
                    // the later steps, because later packets wait for them.
                    if (subscription.ended) {
                        subscriptions.decideAll(subscription, SUCCESS);
                    } else {
                        start.run();
                    }
                },
                fault -> failed(subscription, fault, () -> reserve(subscription, start)));
    }

    /**
     * Whether the start point may be taken before the route of this gateway exists. Without any route for the filter,
     * its queue gets no messages in between. If another gateway has the filter, the queue does get messages, and no
     * gateway would announce them to this one. See {@code StoredFirstTest#addsTheRouteFirstIfAnotherNodeHasTheFilter}.
     */
    private boolean canStartBeforeRoute(TopicFilter filter) {
        return !filter.isShared()
                && !context.routes().mayHave(filter)
                && context.queues().canDeliver();
    }

    /** A replay needs no route: it reads no light queue. */
    private void startReplay(SubscriptionState subscription, String start) {
        TopicFilter topics =
                Objects.requireNonNull(ReplayFilter.of(subscription.filter)).topics();
        subscription.step = NO_START_POINT;
        call(
                () -> context.node().devices().replays().start(topics, start),
                from -> replay(subscription, from),
                fault -> {
                    if (GatewayException.of(fault).category() == Category.REFUSED) {
                        explain(subscription, GatewayException.plainText(fault));
                    }
                    failed(subscription, fault, () -> startReplay(subscription, start));
                });
    }

    private void replay(SubscriptionState subscription, ReplayPosition from) {
        if (!subscription.ended) {
            ReplaySource source = context.delivery().replay(subscription.wanted, from);
            if (!source.open()) {
                context.delivery().endReplay(source);
                subscriptions.remove(subscription);
                explain(
                        subscription,
                        context.checks().noRoomForReplay(context.client().id()));
                subscriptions.decideAll(subscription, QUOTA_EXCEEDED);
                return;
            }
            subscription.replay = source;
            context.meters().active.up();
        }
        store(subscription, from.stored(), () -> subscriptions.decideAll(subscription, SUCCESS));
    }

    private static void explain(SubscriptionState subscription, String reason) {
        subscription.waiting.forEach(request -> request.packet.reason = reason);
    }

    /** @param order for a shared subscription */
    private void addRoute(SubscriptionState subscription, OrderBy order) {
        if (!context.queues().canDeliver()) {
            refuse(subscription, "no broker has light queues");
            return;
        }
        if (subscription.filter.isShared()) {
            join(subscription, order, fault -> failed(subscription, fault, () -> addRoute(subscription, order)));
            return;
        }
        subscription.startsBeforeRoute = canStartBeforeRoute(subscription.filter);
        CompletionStage<StartPoint> asked = subscription.startsBeforeRoute ? askStartPoint(subscription) : null;
        subscription.step = NO_ROUTE;
        call(
                () -> context.ownRoutes().add(subscription.filter),
                added -> {
                    if (subscriptions.routeAdded(subscription)) {
                        awaitStartPoint(subscription, asked == null ? askStartPoint(subscription) : asked);
                    } else {
                        subscriptions.decideAll(subscription, SUCCESS);
                    }
                },
                fault -> failed(subscription, fault, () -> addRoute(subscription, order)));
    }

    /**
     * Makes the client a member of the group of a shared subscription. Requests wait for that, unless a stored
     * session resumes and its client does not subscribe again.
     */
    void join(SubscriptionState subscription, OrderBy order, Consumer<Throwable> onFailure) {
        GroupName name = Objects.requireNonNull(GroupName.of(subscription.filter)); // SubscribeChecks has checked it
        LocalGroup group =
                context.node().groups().open(name, context.forGroups().get());
        context.events().joinsGroup(subscription.filter);
        SharedSubscription joining = context.delivery().share(group, subscription.wanted);
        // A message must not precede the SUBACK. A resumed subscription has no SUBACK to wait for.
        // (SubscribeFlowTest#sendsNoMessageOfANewSubscriptionBeforeItsSuback)
        if (!subscription.waiting.isEmpty()) {
            joining.awaitConfirmation();
        }
        call(
                () -> group.join(joining, GroupName.orderOf(subscription.filter, order)),
                joined -> {
                    context.quotas()
                            .adopt(
                                    QuotaKind.GROUPS,
                                    name.session().value(),
                                    context.client().id());
                    // The client has left while it was joining, and would never read the messages that the group gives
                    // it. (PacketOrderTest#aWorkerGetsNoJobsWhileItsDisconnectWaits)
                    if (subscription.ended || context.connection().hasInputEnded()) {
                        joining.stop();
                    }
                    if (!subscription.ended) {
                        subscription.share = joining;
                        joining.grant(subscription.wanted);
                        context.meters().active.up();
                    }
                    if (!subscription.waiting.isEmpty()) {
                        store(subscription, StartPoint.EARLIEST, () -> subscriptions.decideAll(subscription, SUCCESS));
                    }
                },
                onFailure);
    }

    /** Continues when all are known, so that the filters of a packet share a write. */
    private void findStartPointsBeforeRoutes(List<SubscriptionState> unrouted) {
        List<CompletionStage<StartPoint>> points =
                unrouted.stream().map(this::askStartPoint).toList();
        Runnable next = () -> {
            for (int i = 0; i < points.size(); i++) {
                awaitStartPoint(unrouted.get(i), points.get(i));
            }
        };
        call(() -> Stages.all(points), all -> next.run(), fault -> next.run());
    }

    private CompletionStage<StartPoint> askStartPoint(SubscriptionState subscription) {
        TopicFilter filter = subscription.filter;
        subscription.step = NO_START_POINT;
        return Stages.invoke(() -> subscription.startsBeforeRoute
                ? context.queues().startPointBeforeRoute(filter)
                : context.queues().startPoint(filter));
    }

    private void awaitStartPoint(SubscriptionState subscription, CompletionStage<StartPoint> point) {
        subscription.step = NO_START_POINT;
        call(
                () -> point,
                from -> deliver(subscription, from),
                fault -> failed(subscription, fault, () -> awaitStartPoint(subscription, askStartPoint(subscription))));
    }

    private void deliver(SubscriptionState subscription, StartPoint point) {
        // The new queue must start behind all messages that the client has got, or it would deliver an older message
        // after them, or the same again. The log position of an offered message is not known yet.
        if (context.delivery().awaitsPlaces()) {
            context.delivery().afterPlaces(none -> deliver(subscription, point));
            return;
        }
        StartPoint from = context.delivery().behindSent(point);
        // The session may have ended while the broker was asked. Nothing would close a delivery that begins now.
        // (SubscribeFlowTest#removesPendingRoutesAtTheEndOfTheSession)
        if (!subscription.ended) {
            subscription.failure = null;
            try {
                QueueName queue = context.queues().queueOf(subscription.filter);
                subscription.delivery = context.delivery().subscribe(queue, from, subscription.wanted.qos());
                subscription.delivery.grant(subscription.wanted);
                subscriptions.restrict(subscription);
                subscription.delivery.awaitConfirmation();
            } catch (RuntimeException e) { // plug-ins may throw anything
                failed(subscription, e, () -> deliver(subscription, from));
                return;
            }
            context.meters().active.up();
        }
        store(subscription, from, () -> finish(subscription));
    }

    /**
     * Grants a stored subscription. If it has started before its route, two steps are left: the route of this gateway,
     * and the wait until the messages of backend services enter its queue too.
     */
    private void finish(SubscriptionState subscription) {
        Consumer<Throwable> onFailure = fault -> failed(subscription, fault, () -> finish(subscription));
        if (!subscription.startsBeforeRoute
                || subscription.ended
                || context.connection().hasEnded()) {
            subscriptions.decideAll(subscription, SUCCESS);
        } else if (subscription.routed) {
            subscription.step = NO_START_POINT;
            call(
                    () -> context.queues().routeAdded(subscription.filter),
                    done -> subscriptions.decideAll(subscription, SUCCESS),
                    onFailure);
        } else {
            subscription.step = NO_ROUTE;
            call(
                    () -> context.ownRoutes().add(subscription.filter),
                    added -> {
                        subscriptions.routeAdded(subscription);
                        finish(subscription);
                    },
                    onFailure);
        }
    }

    /** Stores a subscription before it is granted [MQTT-3.1.2-4]. */
    private void store(SubscriptionState subscription, StartPoint from, Runnable then) {
        // Most clients repeat their subscriptions after each CONNECT, which must not cost a write.
        // (SubscribeFlowTest#writesARepeatedSubscriptionOnlyIfItChanged)
        if (!context.writer().isStored() || subscription.ended || subscription.isStored()) {
            then.run();
            return;
        }
        Subscription written = subscription.wanted;
        subscription.step = "the metadata has not stored it";
        context.writer().add(subscription.change(context.queues(), from));
        CompletionStage<Void> _ = context.writer().flush().whenComplete((done, fault) -> {
            subscription.written(written, fault == null);
            then.run(); // even if the session ends, because the pending request must be removed
        });
    }

    /** @param step is repeated, unless it can never succeed */
    private void failed(SubscriptionState subscription, Throwable fault, Runnable step) {
        if (GatewayException.of(fault).quota() != null) {
            subscriptions.remove(subscription);
            explain(subscription, GatewayException.plainText(fault));
            subscriptions.decideAll(subscription, QUOTA_EXCEEDED);
            return;
        }
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            refuse(subscription, GatewayException.plainText(fault));
            return;
        }
        subscription.failure = GatewayException.plainText(fault);
        Future<?> _ = context.connection()
                .schedule(
                        () -> {
                            // Nothing else stops the repetitions.
                            // (SubscribeFlowTest#doesNotRepeatAFailedStepAfterTheEndOfTheSession)
                            if (!subscription.ended) {
                                step.run();
                            }
                        },
                        STEP_RETRY);
    }

    private void refuse(SubscriptionState subscription, String cause) {
        context.meters().notSubscribed(context.client().id(), subscription.filter, cause);
        // A subscription that has started before its route is stored already, and would return with the next
        // connection. (StoredFirstTest#removesAStoredSubscriptionThatIsRefused)
        if (subscription.isDelivering()) {
            subscriptions.withdraw(subscription);
            return;
        }
        subscriptions.remove(subscription);
        subscriptions.removeRoute(subscription);
        subscriptions.decideAll(subscription, UNSPECIFIED_ERROR);
    }

    private <T> void call(
            Supplier<CompletionStage<T>> port, Consumer<? super T> onSuccess, Consumer<Throwable> onFailure) {
        context.connection().call(port, onSuccess, onFailure);
    }
}
