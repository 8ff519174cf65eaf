// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.QUOTA_EXCEEDED;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;
import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.UNSPECIFIED_ERROR;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.GroupIds;
import org.apache.rocketmq.mqtt.common.internal.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.Quotas;
import org.apache.rocketmq.mqtt.common.internal.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.ReplayPosition;
import org.apache.rocketmq.mqtt.common.internal.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Subscription.RetainHandling;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.access.Permissions;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Subscribe;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.GradualResume;
import org.apache.rocketmq.mqtt.cs.deliver.ReplaySource;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.SharedSubscription;
import org.apache.rocketmq.mqtt.cs.group.GroupName;
import org.apache.rocketmq.mqtt.cs.group.LocalGroup;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.PendingSubscribe.Request;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one client. A subscription is granted in these steps, so that every message which is stored after
 * the SUBACK is delivered:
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
 * <p>Most device libraries ignore an error in the SUBACK, so a step that fails is repeated. Owns the subscriptions and
 * their routes, until {@link #close}. Event loop only.
 */
final class Subscriptions {

    private static final Duration STEP_RETRY = Duration.ofMillis(500);
    private static final Duration ROUTE_RETRY = Duration.ofSeconds(1);
    private static final String NO_ROUTE = "the metadata has not added its route";
    private static final String NO_START_POINT = "RocketMQ has not told its start point";

    private final ClientConnection connection;
    private final SessionOwner owner;
    private final EventLoopServices loop;
    private final SessionDelivery delivery;
    private final SessionWriter writer;
    private final SessionEvents events;
    private final LightQueues queues;
    private final RouteTable routes;
    private final SubscribeChecks checks;
    private final SessionMeters meters;
    private final Map<TopicFilter, SubscriptionState> subscriptions = new HashMap<>(0);

    /** Length of all filters. */
    private long characters;

    /** What the {@link SubscriptionMemory} counts for this client. */
    private long countedBytes;

    /** Null except from {@link #prepare} to {@link #resume} of a large session. */
    private @Nullable GradualResume gradual;

    Subscriptions(
            ClientConnection connection,
            SessionOwner owner,
            EventLoopServices loop,
            SessionDelivery delivery,
            SessionWriter writer,
            SessionEvents events) {
        NodeServices node = loop.node();
        this.connection = connection;
        this.owner = owner;
        this.loop = loop;
        this.delivery = delivery;
        this.writer = writer;
        this.events = events;
        this.queues = node.ports().queues();
        this.routes = node.ports().routes();
        this.checks = node.subscribeChecks();
        this.meters = node.meters();
    }

    @Nullable
    SubscriptionState find(TopicFilter filter) {
        return subscriptions.get(filter);
    }

    Collection<SubscriptionState> all() {
        return subscriptions.values();
    }

    /** Whether the packet changes the QoS or the options of a subscription. */
    boolean areChangedBy(Subscribe packet) {
        for (Subscription request : packet.requests()) {
            SubscriptionState existing = subscriptions.get(request.filter());
            if (existing != null && existing.isChangedBy(request)) {
                return true;
            }
        }
        return false;
    }

    /** Does most of the work of {@link #resume} for a large session beforehand, in slices. Nothing is delivered yet. */
    void prepare(SessionState state, StartPoint now, Absence absence, Runnable then) {
        if (!resumesGradually(state)) {
            then.run();
            return;
        }
        Slices.forEach(
                owner,
                state.subscriptions().entrySet().iterator(),
                each -> {
                    TopicFilter filter = each.getKey();
                    if (!connection.hasEnded()
                            && !filter.isShared()
                            && !ReplayFilter.isOne(filter.value())
                            && checks.mayResume(connection.client(), filter, each.getValue())) {
                        resume(filter, state, now, absence, Collections.emptySet());
                    }
                },
                () -> {
                    if (!connection.hasEnded()) {
                        then.run();
                    }
                });
    }

    private boolean resumesGradually(SessionState state) {
        if (gradual == null && state.subscriptions().size() > Slices.SIZE) {
            gradual = new GradualResume(delivery, state, events::messagesExpired);
        }
        return gradual != null;
    }

    /**
     * Continues the subscriptions of a stored session. The metadata keeps their routes, but the routes of this node are
     * missing.
     *
     * @param now start point of subscriptions without a stored one
     * @param routed routes that the caller has added; those that the subscriptions own from now on are taken out
     */
    void resume(SessionState state, StartPoint now, Absence absence, Set<TopicFilter> routed) {
        Map<TopicFilter, Qos> left = state.subscriptions();
        if (resumesGradually(state)) {
            left = left.entrySet().stream()
                    .filter(each -> !subscriptions.containsKey(each.getKey()))
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        }
        Set<TopicFilter> forbidden = checks.findForbidden(connection.client(), left);
        forbidden.forEach(this::storeEnd);
        for (TopicFilter filter : left.keySet()) {
            if (!forbidden.contains(filter)) {
                resume(filter, state, now, absence, routed);
            }
        }
        if (gradual != null) {
            gradual.start();
            gradual = null;
        }
    }

    private void resume(
            TopicFilter filter, SessionState state, StartPoint now, Absence absence, Set<TopicFilter> routed) {
        Qos qos = Objects.requireNonNull(state.subscriptions().get(filter));
        SubscriptionState subscription =
                add(new Subscription(filter, qos, state.optionsOf(filter), RetainHandling.NEVER), null);
        subscription.resumed();
        if (filter.isShared()) {
            join(
                    subscription,
                    OrderBy.NONE,
                    fault -> connection.close(DisconnectReason.INTERNAL_ERROR, fault.toString()));
            return;
        }
        QueueName queue = SubscriptionState.queueOf(filter, queues);
        StartPoint from = state.positions().getOrDefault(queue, now);
        if (ReplayFilter.isOne(filter.value())) {
            subscription.replay = delivery.replay(subscription.wanted, ReplayPosition.ofStored(from));
            subscription.replay.resume(state.inflight());
            quotas().adopt(
                            QuotaKind.REPLAYS,
                            filter.value(),
                            connection.client().id());
            meters.subscriptions.up();
            return;
        }
        subscription.delivery = gradual == null
                ? delivery.resume(queue, from, absence, qos)
                : gradual.add(queue, from, absence, qos, () -> addMissingRoute(subscription));
        subscription.delivery.grant(subscription.wanted);
        restrict(subscription);
        meters.subscriptions.up();
        subscription.routed = routed.remove(filter);
        if (!subscription.routed) {
            subscription.delivery.awaitRoute();
        }
        if (gradual == null) {
            addMissingRoute(subscription);
        }
    }

    /** Without the route, other nodes do not notify this one of new messages. */
    private void addMissingRoute(SubscriptionState subscription) {
        if (!subscription.ended && !subscription.routed) {
            connection.call(() -> routes.add(subscription.filter), added -> routeAdded(subscription), fault -> {
                meters.subscriptionDelayed(
                        connection.client().id(),
                        subscription.filter,
                        "it has no route yet: " + GatewayException.plainText(fault));
                Future<?> unused = connection.schedule(() -> addMissingRoute(subscription), ROUTE_RETRY);
            });
        }
    }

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

    /** A subscription can be stored before all nodes know it, so a repeated SUBSCRIBE may get its first SUBACK. */
    private void grantAgain(SubscriptionState subscription, List<Request> requests) {
        if (subscription.delivery == null || subscription.routed || subscription.ended) {
            requests.forEach(request -> decide(request, subscription.withdrawn ? UNSPECIFIED_ERROR : SUCCESS));
            return;
        }
        subscription.waiting.addAll(requests);
        if (!subscription.startsBeforeRoute) {
            grantWithRoute(subscription);
        }
    }

    /** Does not wait for {@link #addMissingRoute}, whose turn can come late in a large session. */
    private void grantWithRoute(SubscriptionState resumed) {
        resumed.step = NO_ROUTE;
        connection.call(
                () -> routes.add(resumed.filter).thenRun(() -> routes.remove(resumed.filter)),
                added -> decideAll(resumed, SUCCESS),
                fault -> failed(resumed, fault, () -> grantWithRoute(resumed)));
    }

    /**
     * @param changed gets the request if its subscription exists and only its QoS and options must be stored
     * @param unrouted gets a new subscription that is stored before its route is added
     */
    private void subscribe(
            Request request, Map<SubscriptionState, List<Request>> changed, List<SubscriptionState> unrouted) {
        Subscription wanted = request.wanted;
        SubscriptionState existing = subscriptions.get(wanted.filter());
        SubscribeChecks.Verdict verdict =
                checks.check(connection.client(), wanted, request.packet.order, request.packet.offset);
        if (!verdict.isAllowed()) {
            if (existing != null && request.packet.onAnswer == null) {
                withdraw(existing); // the request was to replace it [MQTT-3.8.4-3]
            }
            request.packet.reason = verdict.reason().isEmpty() ? request.packet.reason : verdict.reason();
            decide(request, verdict.code());
        } else if (existing != null) {
            existing.addRequest(request);
            events.replaced(existing.wanted, wanted);
            existing.wanted = wanted; // replaces the subscription [MQTT-3.8.4-3]
            restrict(existing);
            if (existing.grant()) {
                changed.computeIfAbsent(existing, first -> new ArrayList<>(1)).add(request);
            } else {
                existing.waiting.add(request);
            }
        } else if (checks.hasRoomFor(connection.client(), wanted.filter(), subscriptions.size(), characters)) {
            SubscriptionState subscription = add(wanted, request.packet.offset);
            subscription.waiting.add(request);
            subscription.addRequest(request);
            request.isNew = true;
            String start = subscription.replayFrom;
            if (start != null) {
                reserve(subscription, () -> startReplay(subscription, start));
            } else if (writer.isStored() && canStartBeforeRoute(wanted.filter())) {
                subscription.startsBeforeRoute = true;
                unrouted.add(subscription);
            } else {
                reserve(subscription, () -> addRoute(subscription, request.packet.order));
            }
        } else {
            decide(request, QUOTA_EXCEEDED);
        }
    }

    private Quotas quotas() {
        return loop.node().devices().quotas();
    }

    /** Starts a new subscription when the quota of groups or replays has allowed it. */
    private void reserve(SubscriptionState subscription, Runnable start) {
        QuotaKind kind = subscription.awaitedQuota;
        if (kind == null || !quotas().isCounted(kind)) {
            subscription.awaitedQuota = null;
            start.run();
            return;
        }
        ClientId group = GroupIds.of(subscription.filter);
        String thing = group == null ? subscription.filter.value() : group.value();
        connection.call(
                () -> quotas().reserve(kind, thing, connection.client().id()),
                reserved -> {
                    subscription.awaitedQuota = null;
                    if (subscription.ended) {
                        decideAll(subscription, SUCCESS);
                    } else {
                        start.run();
                    }
                },
                fault -> failed(subscription, fault, () -> reserve(subscription, start)));
    }

    /** The queue of a filter with a route gets messages meanwhile, which other nodes would not announce to this one. */
    private boolean canStartBeforeRoute(TopicFilter filter) {
        return !filter.isShared() && !routes.mayHave(filter) && queues.canDeliver();
    }

    /** @param offset for a replay */
    private SubscriptionState add(Subscription requested, @Nullable String offset) {
        SubscriptionState subscription = new SubscriptionState(requested);
        ReplayFilter replay = ReplayFilter.of(requested.filter());
        subscription.replayFrom = replay == null ? null : replay.start(offset);
        subscriptions.put(subscription.filter, subscription);
        characters += subscription.filter.value().length();
        countMemory();
        return subscription;
    }

    /** A replay needs no route: it reads no light queue. */
    private void startReplay(SubscriptionState subscription, String start) {
        TopicFilter topics =
                Objects.requireNonNull(ReplayFilter.of(subscription.filter)).topics();
        subscription.step = NO_START_POINT;
        connection.call(
                () -> loop.node().devices().replays().start(topics, start),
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
            ReplaySource source = delivery.replay(subscription.wanted, from);
            if (!source.open()) {
                delivery.endReplay(source);
                remove(subscription);
                explain(subscription, checks.noRoomForReplay(connection.client().id()));
                decideAll(subscription, QUOTA_EXCEEDED);
                return;
            }
            subscription.replay = source;
            meters.subscriptions.up();
        }
        store(subscription, from.stored(), () -> decideAll(subscription, SUCCESS));
    }

    private static void explain(SubscriptionState subscription, String reason) {
        subscription.waiting.forEach(request -> request.packet.reason = reason);
    }

    /** @param order for a shared subscription */
    private void addRoute(SubscriptionState subscription, OrderBy order) {
        if (!queues.canDeliver()) {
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
        connection.call(
                () -> routes.add(subscription.filter),
                added -> {
                    if (routeAdded(subscription)) {
                        awaitStartPoint(subscription, asked == null ? askStartPoint(subscription) : asked);
                    } else {
                        decideAll(subscription, SUCCESS);
                    }
                },
                fault -> failed(subscription, fault, () -> addRoute(subscription, order)));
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

    /**
     * Makes the client a member of the group of a shared subscription. Requests wait for that, unless a stored
     * session resumes and its client does not subscribe again.
     */
    private void join(SubscriptionState subscription, OrderBy order, Consumer<Throwable> onFailure) {
        GroupName name = Objects.requireNonNull(GroupName.of(subscription.filter)); // SubscribeChecks has checked it
        LocalGroup group = loop.node().groups().open(name, loop.forGroups());
        events.joinsGroup(subscription.filter);
        SharedSubscription joining = delivery.share(group, subscription.wanted);
        if (!subscription.waiting.isEmpty()) {
            joining.awaitConfirmation();
        }
        connection.call(
                () -> group.join(joining, GroupName.orderOf(subscription.filter, order)),
                joined -> {
                    quotas().adopt(
                                    QuotaKind.GROUPS,
                                    name.session().value(),
                                    connection.client().id());
                    if (subscription.ended || connection.hasInputEnded()) {
                        joining.stop();
                    }
                    if (!subscription.ended) {
                        subscription.share = joining;
                        joining.grant(subscription.wanted);
                        meters.subscriptions.up();
                    }
                    if (!subscription.waiting.isEmpty()) {
                        store(subscription, StartPoint.EARLIEST, () -> decideAll(subscription, SUCCESS));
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
        connection.call(() -> Stages.all(points), all -> next.run(), fault -> next.run());
    }

    private CompletionStage<StartPoint> askStartPoint(SubscriptionState subscription) {
        TopicFilter filter = subscription.filter;
        subscription.step = NO_START_POINT;
        return PortCall.invoke(() ->
                subscription.startsBeforeRoute ? queues.startPointBeforeRoute(filter) : queues.startPoint(filter));
    }

    private void awaitStartPoint(SubscriptionState subscription, CompletionStage<StartPoint> point) {
        subscription.step = NO_START_POINT;
        connection.call(
                () -> point,
                from -> deliver(subscription, from),
                fault -> failed(subscription, fault, () -> awaitStartPoint(subscription, askStartPoint(subscription))));
    }

    private void deliver(SubscriptionState subscription, StartPoint point) {
        StartPoint from = delivery.behindSent(point);
        if (!subscription.ended) {
            subscription.failure = null;
            try {
                QueueName queue = queues.queueOf(subscription.filter);
                subscription.delivery = delivery.subscribe(queue, from, subscription.wanted.qos());
                subscription.delivery.grant(subscription.wanted);
                restrict(subscription);
                subscription.delivery.awaitConfirmation();
            } catch (RuntimeException e) { // plug-ins may throw anything
                failed(subscription, e, () -> deliver(subscription, from));
                return;
            }
            meters.subscriptions.up();
        }
        store(subscription, from, () -> finish(subscription));
    }

    /** Grants a subscription, after the steps that a start point before the route has left. */
    private void finish(SubscriptionState subscription) {
        Consumer<Throwable> onFailure = fault -> failed(subscription, fault, () -> finish(subscription));
        if (!subscription.startsBeforeRoute || subscription.ended || connection.hasEnded()) {
            decideAll(subscription, SUCCESS);
        } else if (subscription.routed) {
            subscription.step = NO_START_POINT;
            connection.call(
                    () -> queues.routeAdded(subscription.filter), done -> decideAll(subscription, SUCCESS), onFailure);
        } else {
            subscription.step = NO_ROUTE;
            connection.call(
                    () -> routes.add(subscription.filter),
                    added -> {
                        routeAdded(subscription);
                        finish(subscription);
                    },
                    onFailure);
        }
    }

    /** Stores a subscription before it is granted [MQTT-3.1.2-4]. */
    private void store(SubscriptionState subscription, StartPoint from, Runnable then) {
        if (!writer.isStored() || subscription.ended || subscription.isStored()) {
            then.run();
            return;
        }
        Subscription written = subscription.wanted;
        subscription.step = "the metadata has not stored it";
        writer.add(subscription.change(queues, from));
        CompletionStage<Void> unused = writer.flush().whenComplete((done, fault) -> {
            subscription.written(written, fault == null);
            then.run(); // even if the session ends, because the pending request must be removed
        });
    }

    /** @param step is repeated, unless it can never succeed */
    private void failed(SubscriptionState subscription, Throwable fault, Runnable step) {
        if (GatewayException.of(fault).quota() != null) {
            remove(subscription);
            explain(subscription, GatewayException.plainText(fault));
            decideAll(subscription, QUOTA_EXCEEDED);
            return;
        }
        if (GatewayException.of(fault).category() == Category.REFUSED) {
            refuse(subscription, GatewayException.plainText(fault));
            return;
        }
        subscription.failure = GatewayException.plainText(fault);
        Future<?> unused = connection.schedule(
                () -> {
                    if (!subscription.ended) {
                        step.run();
                    }
                },
                STEP_RETRY);
    }

    private void refuse(SubscriptionState subscription, String cause) {
        meters.notSubscribed(connection.client().id(), subscription.filter, cause);
        if (subscription.isDelivering()) {
            withdraw(subscription);
            return;
        }
        remove(subscription);
        removeRoute(subscription);
        decideAll(subscription, UNSPECIFIED_ERROR);
    }

    /** Unless the rules allow the whole filter, they are asked about each message. */
    private void restrict(SubscriptionState subscription) {
        if (subscription.delivery != null) {
            Permissions permissions = loop.node().permissions();
            Qos qos = subscription.wanted.qos();
            subscription.delivery.restrictTo(
                    permissions.maySubscribe(connection.client().person(), subscription.filter, qos)
                            ? null
                            : topic -> permissions.mayRead(connection.client().person(), topic, qos));
        }
    }

    /** Restricts subscriptions to the present rules. Ends those that they forbid, unless the session is being parked. */
    void withdrawForbidden(BooleanSupplier isParking) {
        Slices.forEach(
                owner,
                List.copyOf(subscriptions.values()).iterator(),
                each -> {
                    restrict(each);
                    if (find(each.filter) == each
                            && !isParking.getAsBoolean()
                            && !checks.mayResume(connection.client(), each.filter, each.wanted.qos())) {
                        events.subscribedBeforeEnd(each);
                        events.unsubscribed(List.of(each.filter), List.of(SUCCESS));
                        withdraw(each);
                    }
                },
                () -> {});
    }

    /** Whether the client may get a message that it was sent before, perhaps with other rights. */
    boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
        Person person = connection.client().person();
        Permissions permissions = loop.node().permissions();
        TopicFilter exact = TopicFilter.exactly(topic);
        return topic.value().equals("/p2p/" + person.client().value() + '/') // a service has named only the queue
                || person.client().equals(topic.addressee())
                || (permissions.maySubscribe(person, exact, qos)
                        && (!isReplayed || permissions.mayReplay(person, exact, qos)))
                // a rule can allow a filter without allowing each of its topics as a filter
                || subscriptions.values().stream()
                        .filter(each -> !isReplayed || ReplayFilter.isOne(each.filter.value()))
                        .anyMatch(each -> {
                            TopicFilter topics = ReplayFilter.topicsOf(each.filter);
                            return topics != null
                                    && topics.matches(topic)
                                    && permissions.maySubscribe(person, topics, each.wanted.qos());
                        });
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
        if (result != SUCCESS) {
            meters.subscriptionsRefused.increment();
        }
        request.decide(result);
    }

    /** For a packet that still waits when the session ends. {@link #storeUnfinished} must follow. */
    void subscribeAtEnd(Subscribe packet) {
        OrderBy order = OrderBy.wantedBy(packet.userProperties());
        String offset = PendingSubscribe.offsetIn(packet);
        for (Subscription wanted : packet.requests()) {
            if (!checks.check(connection.client(), wanted, order, offset).isAllowed()) {
                continue;
            }
            SubscriptionState existing = subscriptions.get(wanted.filter());
            if (existing != null) {
                existing.wanted = wanted;
            } else if (checks.hasRoomFor(connection.client(), wanted.filter(), subscriptions.size(), characters)) {
                add(wanted, offset);
            }
        }
    }

    /**
     * Stores the subscriptions that are not finished when a persistent session ends. Many clients do not subscribe again
     * if their session is present.
     */
    void storeUnfinished() {
        if (!writer.isStored() || !queues.canDeliver()) {
            return;
        }
        for (SubscriptionState subscription : subscriptions.values()) {
            if (subscription.awaitedQuota != null && quotas().isCounted(subscription.awaitedQuota)) {
                continue; // a stored subscription is never refused
            }
            if (!subscription.isStored()) { // a position that was written before stays
                writer.add(subscription.change(
                        queues,
                        subscription.unfinishedStart(queues, loop.node().host().millis())));
            }
            if (subscription.lacksRetained()) {
                writer.retainedProgressed(
                        RetainedPosition.nameFor(queues.queueOf(subscription.filter)), RetainedPosition.UNREAD, false);
            }
        }
    }

    /** @return reason codes for the UNSUBACK, one for each filter */
    List<Integer> unsubscribe(List<TopicFilter> filters) {
        List<Integer> codes = new ArrayList<>(filters.size());
        for (TopicFilter filter : filters) {
            SubscriptionState subscription = subscriptions.get(filter);
            codes.add(subscription == null ? ReasonCode.NO_SUBSCRIPTION_EXISTED : SUCCESS);
            if (subscription != null) {
                events.subscribedBeforeEnd(subscription);
                unsubscribe(subscription);
            }
        }
        events.unsubscribed(filters, codes);
        return codes;
    }

    private void unsubscribe(SubscriptionState subscription) {
        if (remove(subscription)) {
            end(subscription);
            storeEnd(subscription.filter);
        }
    }

    private boolean remove(SubscriptionState subscription) {
        boolean removed = subscriptions.remove(subscription.filter, subscription);
        if (removed) {
            characters -= subscription.filter.value().length();
            countMemory();
            if (ReplayFilter.isOne(subscription.filter.value())) {
                quotas().replayEnded(
                                subscription.filter.value(), connection.client().id());
            }
        }
        return removed;
    }

    private void countMemory() {
        long bytes = SubscriptionMemory.bytesOf(subscriptions.size(), characters);
        checks.memory.add(bytes - countedBytes);
        countedBytes = bytes;
    }

    private void storeEnd(TopicFilter filter) {
        writer.add(new SessionChange.Unsubscribed(filter, SubscriptionState.queueOf(filter, queues)));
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
        List<SubscriptionState> all = List.copyOf(subscriptions.values());
        all.forEach(each -> each.ended = true);
        subscriptions.clear();
        countMemory();
        Slices.forEach(owner, all.iterator(), this::end, () -> {});
    }

    private void end(SubscriptionState subscription) {
        subscription.ended = true;
        if (subscription.delivery != null) {
            delivery.unsubscribe(subscription.delivery);
        } else if (subscription.share != null) {
            subscription.share.stop();
        } else if (subscription.replay != null) {
            delivery.endReplay(subscription.replay);
        }
        if (subscription.isDelivering()) {
            meters.subscriptions.down();
        }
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
