// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.Subscription.RetainHandling;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.deliver.GradualResume;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.group.OrderBy;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.jspecify.annotations.Nullable;

/**
 * Continues the subscriptions of a stored session, and adds their routes. A session calls {@link #announce} while it
 * waits for the brokers, {@link #prepare} before its CONNACK, and {@link #resume} after it. A connection that has moved
 * here calls only {@link #resume}. Event loop only.
 */
public final class SubscriptionResume {

    private static final Duration ROUTE_RETRY = Duration.ofSeconds(1);

    private final SubscriptionContext context;
    private final Subscriptions subscriptions;
    private final SubscribeSteps steps;

    /** Null except from {@link #prepare} to {@link #resume} of a large session. */
    private @Nullable GradualResume gradual;

    public SubscriptionResume(SubscribeSteps steps) {
        this.context = steps.context();
        this.subscriptions = steps.subscriptions();
        this.steps = steps;
    }

    /**
     * Tells the store which queues the session is about to read, so that it can ask for their ends before the CONNACK.
     * This only saves time, and stops when the store prepares no further queues. Groups and replays have no light queue
     * of this session.
     */
    public void announce(SessionState state) {
        if (state.subscriptions().size() > Slices.SIZE) {
            return; // its queues are resumed one after another
        }
        LightQueues store = context.queues();
        QueueName direct = context.queues().peerQueueOf(context.client().id());
        if (!store.expectResume(direct, state.knownEntriesOf(direct))) {
            return;
        }
        for (TopicFilter filter : state.subscriptions().keySet()) {
            if (!filter.isShared() && !ReplayFilter.isOne(filter.value())) {
                QueueName queue = SubscriptionState.queueOf(filter, context.queues());
                if (!store.expectResume(queue, state.knownEntriesOf(queue))) {
                    return;
                }
            }
        }
    }

    /**
     * Thousands of subscriptions would block the event loop. So a large session does most of the work of
     * {@link #resume} here, in slices, and the connection can end between two slices. Nothing is delivered yet.
     */
    public void prepare(SessionState state, StartPoint now, Absence absence, Runnable then) {
        beginGradualIfLarge(state);
        if (gradual == null) {
            then.run();
            return;
        }
        Slices.forEach(
                context.owner(),
                state.subscriptions().entrySet().iterator(),
                each -> {
                    TopicFilter filter = each.getKey();
                    // Groups and replays would deliver at once, before the CONNACK, so they are left to resume(). So is
                    // a forbidden subscription, which resume() ends.
                    // (SubscriptionResumeTest#aLargeSessionDoesNotResumeAForbiddenSubscription)
                    if (!context.connection().hasEnded()
                            && !filter.isShared()
                            && !ReplayFilter.isOne(filter.value())
                            && context.checks().mayResume(context.client(), filter, each.getValue())) {
                        resume(filter, state, now, absence, Collections.emptySet());
                    }
                },
                () -> {
                    if (!context.connection().hasEnded()) {
                        then.run();
                    }
                });
    }

    private void beginGradualIfLarge(SessionState state) {
        if (gradual == null && state.subscriptions().size() > Slices.SIZE) {
            gradual = new GradualResume(context.delivery(), state, context.events()::messagesExpired);
        }
    }

    /**
     * Continues the subscriptions of a stored session. The metadata keeps their routes, but the routes of this node are
     * missing.
     *
     * @param now start point of subscriptions without a stored one
     * @param routed routes that the caller has added; those that the subscriptions own from now on are taken out
     */
    public void resume(SessionState state, StartPoint now, Absence absence, Set<TopicFilter> routed) {
        Map<TopicFilter, Qos> left = state.subscriptions();
        beginGradualIfLarge(state);
        if (gradual != null) {
            left = left.entrySet().stream()
                    .filter(each -> subscriptions.find(each.getKey()) == null)
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        }
        // The rules or the login may have changed while the client was away.
        // (PermissionTest#doesNotResumeAForbiddenSubscription)
        Set<TopicFilter> forbidden = context.checks().findForbidden(context.client(), left);
        forbidden.forEach(subscriptions::storeEnd);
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
                subscriptions.add(new Subscription(filter, qos, state.optionsOf(filter), RetainHandling.NEVER), null);
        subscription.resumed();
        if (filter.isShared()) {
            steps.join(
                    subscription,
                    OrderBy.NONE,
                    fault -> context.connection().close(DisconnectReason.INTERNAL_ERROR, fault.toString()));
            return;
        }
        QueueName queue = SubscriptionState.queueOf(filter, context.queues());
        StartPoint from = state.positions().getOrDefault(queue, now);
        if (ReplayFilter.isOne(filter.value())) {
            subscription.replay = context.delivery().replay(subscription.wanted, ReplayPosition.ofStored(from));
            subscription.replay.resume(state.inflight());
            context.quotas()
                    .adopt(QuotaKind.REPLAYS, filter.value(), context.client().id());
            context.meters().active.up();
            return;
        }
        subscription.delivery = gradual == null
                ? context.delivery().resume(queue, from, state.knownEntriesOf(queue), absence, qos)
                : gradual.add(queue, from, absence, qos, () -> addMissingRoute(subscription));
        subscription.delivery.grant(subscription.wanted);
        subscriptions.restrict(subscription);
        context.meters().active.up();
        // Until the route of this gateway exists, other gateways do not announce the messages of this queue. A later
        // message of another queue could overtake them, so the delivery asks the broker meanwhile.
        subscription.routed = routed.remove(filter);
        if (!subscription.routed) {
            subscription.delivery.awaitRoute();
        }
        if (gradual == null) {
            addMissingRoute(subscription);
        }
    }

    /**
     * Without the route, other gateways do not notify this gateway of new messages. The client has its CONNACK and
     * cannot be told of a failure, so the request is repeated until the subscription ends.
     * See {@code SubscriptionResumeTest#aMissingRouteIsRequestedAgainWhileTheSessionRuns}.
     */
    private void addMissingRoute(SubscriptionState subscription) {
        if (!subscription.ended && !subscription.routed) {
            context.connection()
                    .call(
                            () -> context.ownRoutes().add(subscription.filter),
                            added -> subscriptions.routeAdded(subscription),
                            fault -> {
                                context.meters()
                                        .delayed(
                                                context.client().id(),
                                                subscription.filter,
                                                "it has no route yet: " + GatewayException.plainText(fault));
                                Future<?> _ =
                                        context.connection().schedule(() -> addMissingRoute(subscription), ROUTE_RETRY);
                            });
        }
    }
}
