// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.port.Replays;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;

/**
 * What the sessions of one event loop share for the delivery of messages, such as one {@link QueueWatch} for each light
 * queue. Owned by that loop and closed when it stops.
 */
public final class EventLoopDelivery {

    final Host host;
    final EventExecutor executor;

    /** The same, but it drops the tasks that come after the end of the loop. */
    final Executor tasks;

    final DeliverySettings settings;
    final DeliveryMeters meters;
    final LightQueues queues;
    final RetryStore retries;
    final SessionStore sessions;
    final Tracer tracer;
    final Replays replays;
    final ReceiptReporter.Sink receipts;
    final MessageCache cache;
    final BacklogLimits limits;
    final SessionScheduler scheduler;
    private final QueueWatch.Loop ofWatches;
    final Map<QueueName, QueueWatch> watches = new HashMap<>();
    /** Any thread adds to it; each watch at most once. */
    private final Queue<QueueWatch> changedWatches = new ConcurrentLinkedQueue<>();

    public record Stores(
            LightQueues queues,
            RetryStore retries,
            SessionStore sessions,
            Replays replays,
            ReceiptReporter.Sink receipts,
            MessageCache cache,
            Nodes nodes) {}

    /** @param meters shared by all event loops */
    public EventLoopDelivery(
            Host host,
            DeliverySettings settings,
            Stores stores,
            BacklogLimits limits,
            Tracer tracer,
            DeliveryMeters meters,
            EventExecutor executor) {
        this.host = host;
        this.executor = executor;
        this.tasks = task -> PortCall.execute(executor, task);
        this.settings = settings;
        this.meters = meters;
        this.queues = stores.queues;
        this.retries = stores.retries;
        this.sessions = stores.sessions;
        this.replays = stores.replays;
        this.receipts = stores.receipts;
        this.cache = stores.cache;
        this.limits = limits;
        this.tracer = tracer;
        this.scheduler = new SessionScheduler(host, executor, stores.nodes);
        this.ofWatches = new QueueWatch.Loop(queues, executor, tasks, scheduler, changedWatches);
    }

    public Host host() {
        return host;
    }

    public MessageCache cache() {
        return cache;
    }

    public DeliveryMeters meters() {
        return meters;
    }

    public BacklogLimits limits() {
        return limits;
    }

    /** Counts and reports a message that has expired in its group, while it waited for a member. */
    public void expiredInGroup(GroupMessage message) {
        boolean isTooOld = limits.isTooOld(message.head().topic(), message.storedAtMillis(), host);
        meters.count(isTooOld ? Omission.TOO_OLD : Omission.EXPIRED, 1);
        if (isTooOld) {
            Delivery.Queued source = message.source();
            tracer.omitted(
                    message.group().client(),
                    OmittedMessages.single(source.queue(), source.broker(), source.place(), Omission.TOO_OLD));
        }
    }

    /** Tells the subscription from now on that messages arrived in its queue. */
    void attach(QueueWatch.Subscriber subscription) {
        assert executor.inEventLoop();
        QueueWatch watch = watches.get(subscription.queue);
        if (watch == null) {
            watch = new QueueWatch(subscription, ofWatches);
            watches.put(subscription.queue, watch);
        }
        subscription.watch = watch;
        watch.add(subscription);
    }

    void detach(QueueWatch.Subscriber subscription) {
        assert executor.inEventLoop();
        QueueWatch watch = subscription.watch;
        if (watch != null && watch.remove(subscription)) {
            watches.remove(subscription.queue);
        }
        subscription.watch = null;
    }

    /** Tells the sessions of changes in their queues whose notifications may still wait for the event loop. */
    void applyChanges() {
        for (QueueWatch watch = changedWatches.poll(); watch != null; watch = changedWatches.poll()) {
            watch.applyChange();
        }
    }

    /** The delay before the next retry of a read, after one with this delay. */
    Duration nextRetry(Duration delay) {
        Duration doubled = delay.multipliedBy(2);
        return doubled.compareTo(settings.retryMax()) < 0 ? doubled : settings.retryMax();
    }

    /** To be called on the event loop, after its last session has ended. */
    public void close() {
        assert executor.inEventLoop();
        watches.values().forEach(QueueWatch::close);
        watches.clear();
    }
}
