// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.subscribe;

import java.util.Queue;
import org.apache.rocketmq.mqtt.common.internal.access.QuotaKind;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.deliver.ReplaySource;
import org.apache.rocketmq.mqtt.cs.deliver.SharedSubscription;
import org.apache.rocketmq.mqtt.cs.session.subscribe.PendingSubscribe.Request;
import org.jspecify.annotations.Nullable;

/** One topic filter that a client subscribes to, owned by its {@link Subscriptions}. */
public final class SubscriptionState {

    public final TopicFilter filter;
    /** The latest request of the client. */
    public Subscription wanted;

    /** Null until the start point is known. */
    @Nullable
    public QueueSubscription delivery;

    /** Null unless the subscription is shared and the client has joined its group. */
    @Nullable
    SharedSubscription share;

    /** Null unless the subscription is a replay that has started. */
    @Nullable
    ReplaySource replay;

    /** Where a new replay starts, as the client has written it; null for other subscriptions. */
    @Nullable
    String replayFrom;

    /** Whether the route of this node exists. */
    boolean routed;

    /** Whether the subscription asks for its start point before the route of this node is added. */
    boolean startsBeforeRoute;

    /** What the present step waits for, for the log. */
    String step = "its group is not ready";

    /** Why the last attempt of the present step has failed; null if none has. */
    @Nullable
    String failure;

    /** Whether the gateway has ended the subscription, not the client. */
    boolean withdrawn;

    boolean ended;

    /** The quota that has yet to allow the subscription; null if there is none. */
    @Nullable
    QuotaKind awaitedQuota;

    /** What the session store has; null while a change is being written. */
    private @Nullable Subscription stored;

    /** Requests that are answered when the subscription is stored. */
    final Queue<Request> waiting = new SlimQueue<>();

    /** The earliest request that is not reported as an event yet, because its SUBACK is still to come. */
    @Nullable
    Request unreported;

    SubscriptionState(Subscription requested) {
        this.filter = requested.filter();
        this.wanted = requested;
        this.awaitedQuota =
                filter.isShared() ? QuotaKind.GROUPS : ReplayFilter.isOne(filter.value()) ? QuotaKind.REPLAYS : null;
    }

    void addRequest(Request request) {
        request.subscription = this;
        if (unreported == null) {
            unreported = request;
        }
    }

    /** The subscription comes from a stored session. */
    void resumed() {
        awaitedQuota = null;
        stored = wanted;
    }

    /** Whether the session store has the QoS and the options of the latest request. Most clients repeat theirs. */
    boolean isStored() {
        return stored != null && !isChangedBy(stored);
    }

    /** Whether a request has another QoS or other options than the latest one. */
    boolean isChangedBy(Subscription request) {
        return request.qos() != wanted.qos() || !request.options().equals(wanted.options());
    }

    /** The change that stores the latest request. The caller must write it and then call {@link #written}. */
    SessionChange change(LightQueues queues, StartPoint from) {
        stored = null;
        return new SessionChange.Subscribed(filter, wanted.qos(), queueOf(filter, queues), from, wanted.options());
    }

    /** The change that parks the subscription of a clean session. Positions beyond its start follow by themselves. */
    public SessionChange parked(LightQueues queues) {
        if (delivery != null) {
            return change(queues, delivery.start());
        }
        return change(
                queues, replay == null ? StartPoint.EARLIEST : replay.position().stored());
    }

    /** The name under which a session stores its position for a filter. */
    public static QueueName queueOf(TopicFilter filter, LightQueues queues) {
        return ReplayFilter.isOne(filter.value()) ? ReplayFilter.queueOf(filter) : queues.queueOf(filter);
    }

    /** Where the subscription starts if the session ends before it is granted. */
    StartPoint unfinishedStart(LightQueues queues, long nowMillis) {
        if (replayFrom != null) {
            return ReplayPosition.parse(replayFrom, nowMillis).stored();
        }
        return filter.isShared() ? StartPoint.EARLIEST : queues.recentPoint();
    }

    /** @param done whether the request is stored; a later one may still be written */
    @SuppressWarnings("ReferenceEquality") // a later request may be equal, but another one is written between them
    void written(Subscription request, boolean done) {
        if (done && request == wanted) {
            stored = request;
        }
    }

    /** Whether messages are delivered, with the QoS and the options of the latest request. */
    boolean grant() {
        if (delivery != null) {
            delivery.grant(wanted);
        } else if (share != null) {
            share.grant(wanted);
        } else if (replay != null) {
            replay.grant(wanted);
        }
        return isDelivering();
    }

    /** The SUBACK is sent, so messages may follow. */
    void confirmed() {
        if (ended) {
            return;
        }
        if (delivery != null) {
            delivery.confirmed();
        } else if (share != null) {
            share.confirmed();
        } else if (replay != null) {
            replay.confirmed();
        }
    }

    /** What an unfinished subscription waits for, for the log. */
    String obstacle() {
        return failure == null ? step : step + ": " + failure;
    }

    /** Whether the subscription is new, and wants retained messages of QoS 1 or 2 that are not read yet. */
    boolean lacksRetained() {
        return keepsRetained(filter, wanted.qos())
                && wanted.retained() != Subscription.RetainHandling.NEVER
                && (delivery == null || delivery.awaitsPrefetch());
    }

    /** Whether retained messages of such a subscription wait for an absent client. */
    public static boolean keepsRetained(TopicFilter filter, Qos qos) {
        return qos != Qos.AT_MOST_ONCE && !filter.isShared() && !ReplayFilter.isOne(filter.value());
    }

    public boolean isDelivering() {
        return delivery != null || share != null || replay != null;
    }
}
