// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.Forward;
import org.apache.rocketmq.mqtt.common.internal.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.Forwarding;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.EndRequest;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.deliver.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.Receiver;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim;
import org.apache.rocketmq.mqtt.cs.group.GroupClaim.End;
import org.apache.rocketmq.mqtt.cs.group.GroupServices;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a forward to its stored session. It subscribes at QoS 0 and stores only what the receiver
 * has had, so messages of each QoS are forwarded at least once. Event loop only.
 */
final class ForwardSession implements SessionOwner {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardSession.class);

    final Forward forward;
    private final GroupServices loop;
    private final ForwardTarget target;
    private final Consumer<Boolean> onEnd;
    private final ClientId id;
    private final LightQueues queues;
    private final GroupClaim claim;
    private final List<TopicFilter> routed = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable SessionWriter writer;
    private @Nullable SessionDelivery delivery;
    private @Nullable ForwardOutlet outlet;
    private @Nullable Future<?> commits;
    private Map<QueueName, QueuePosition> committed = Map.of();

    /** @param onEnd called once: whether the session has failed */
    ForwardSession(Forward forward, ForwardTarget target, GroupServices loop, Consumer<Boolean> onEnd) {
        this.forward = forward;
        this.target = target;
        this.loop = loop;
        this.onEnd = onEnd;
        this.id = Forward.sessionOf(forward.name());
        this.queues = loop.ports().queues();
        this.claim = loop.claims().create(this, id, ClaimRequest.LONGEST);
    }

    void start() {
        claim.acquire(
                owned -> {
                    if (owned == null) {
                        close(End.TAKEN_OVER);
                    } else {
                        begin(owned);
                    }
                },
                this::failed);
    }

    private void begin(GroupClaim.Acquired owned) {
        SessionWriter opened = loop.commits().open(owned.claimed().claim(), this, owned.unwritten(), this::failed);
        writer = opened;
        SessionState state = owned.claimed().state().after(owned.unwritten());
        target.start(
                owned.claimed().claim(),
                millis -> CompletableFuture.supplyAsync(
                        () -> outlet != null && !ended.isDone() && outlet.isDoneUpTo(millis), executor()),
                !state.subscriptions().isEmpty());
        subscribe(0, state, opened);
    }

    /** Takes the filters one after the other, from an index on. */
    private void subscribe(int index, SessionState state, SessionWriter opened) {
        if (index == forward.filters().size()) {
            state.subscriptions().keySet().stream()
                    .filter(filter -> !forward.filters().contains(filter))
                    .forEach(filter -> opened.add(new SessionChange.Unsubscribed(filter, queues.queueOf(filter))));
            opened.flush(() -> deliver(state));
            return;
        }
        TopicFilter filter = forward.filters().get(index);
        PortCall.call(
                this,
                () -> loop.ports().routes().add(filter),
                added -> {
                    if (ended.isDone()) {
                        loop.ports().routes().remove(filter);
                        return;
                    }
                    routed.add(filter);
                    if (state.subscriptions().containsKey(filter)) {
                        subscribe(index + 1, state, opened);
                        return;
                    }
                    PortCall.call(
                            this,
                            () -> queues.startPoint(filter),
                            from -> {
                                if (!ended.isDone()) {
                                    SessionChange change = new SessionChange.Subscribed(
                                            filter, Qos.AT_LEAST_ONCE, queues.queueOf(filter), from);
                                    opened.add(change);
                                    subscribe(index + 1, state.after(List.of(change)), opened);
                                }
                            },
                            this::failed);
                },
                this::failed);
    }

    private void deliver(SessionState state) {
        StartPoint now = queues.recentPoint();
        QueueName direct = queues.peerQueueOf(id); // for dead letters that an operator sends again
        Map<QueueName, StartPoint> starts = new HashMap<>();
        Stream.concat(forward.filters().stream().map(queues::queueOf), Stream.of(direct))
                .forEach(queue -> starts.put(queue, state.positions().getOrDefault(queue, now)));
        ForwardOutlet opened = new ForwardOutlet(forward, target, new ForwardProgress(starts, state), loop, this);
        SessionDelivery started = new SessionDelivery(
                loop.delivery(), this, opened, new Receiver(id, 1, false, false, true, false), SessionWriter.NONE);
        opened.takeFrom(started);
        outlet = opened;
        delivery = started;
        Absence none = new Absence(loop.host(), queues, this); // never ended, so no message counts as missed
        for (TopicFilter filter : forward.filters()) {
            QueueName queue = queues.queueOf(filter);
            started.resume(queue, starts.getOrDefault(queue, now), none, Qos.AT_MOST_ONCE)
                    .grant(new Subscription(filter, Qos.AT_MOST_ONCE));
        }
        started.resume(direct, starts.getOrDefault(direct, now), none, Qos.AT_MOST_ONCE);
        long interval = loop.settings().commitInterval().toMillis();
        commits = executor().scheduleWithFixedDelay(this::commit, 0, interval, TimeUnit.MILLISECONDS);
    }

    private void commit() {
        SessionWriter opened = writer;
        if (outlet == null || opened == null) {
            return;
        }
        Map<QueueName, QueuePosition> done = outlet.done();
        done.forEach((queue, position) -> {
            if (!position.equals(committed.get(queue))) {
                opened.queueStarted(queue, position.next());
                position.early()
                        .forEach((broker, sent) -> opened.add(new SessionChange.SentAhead(queue, broker, sent)));
            }
        });
        if (!done.equals(committed)) {
            opened.flush(() -> {}); // the writer's own timer would add a second interval
        }
        committed = done;
    }

    /** Empty until all new messages are kept for the forward. */
    Optional<Forwarding.Status> status() {
        return outlet == null || ended.isDone() ? Optional.empty() : Optional.of(outlet.status());
    }

    /** Waits for the present requests, so that the next session does not repeat them. */
    CompletionStage<Void> stop() {
        if (outlet == null) {
            close(End.LEFT);
        } else {
            outlet.stop(() -> PortCall.call(this, target::stop, stopped -> close(End.LEFT), this::failed));
        }
        return ended;
    }

    void abort() {
        if (!ended.isDone()) {
            target.delete();
        }
        close(End.LEFT);
    }

    @Override
    public EventExecutor executor() {
        return loop.executor();
    }

    @Override
    public void end(EndRequest request) {
        if (request == EndRequest.TAKEN_OVER || request == EndRequest.LEASE_LOST) {
            PortCall.execute(
                    executor(), () -> close(request == EndRequest.TAKEN_OVER ? End.TAKEN_OVER : End.LEASE_LOST));
        }
    }

    @Override
    public void fail(Throwable fault) {
        LOG.error("{} failed", forward, fault);
        PortCall.execute(executor(), () -> close(End.INTERNAL_ERROR));
    }

    private void failed(Throwable fault) {
        if (!ended.isDone()) {
            LOG.warn("{} starts again: {}", forward, GatewayException.plainText(fault));
        }
        close(End.UNAVAILABLE);
    }

    private void close(End reason) {
        if (ended.isDone()) {
            return;
        }
        commit();
        if (commits != null) {
            commits.cancel(false);
        }
        if (outlet != null && delivery != null) {
            outlet.close();
            delivery.close();
        }
        target.close();
        if (writer == null) {
            claim.cancel();
        } else {
            claim.end(writer.close(), reason, null);
        }
        routed.forEach(loop.ports().routes()::remove);
        onEnd.accept(reason != End.LEFT);
        ended.complete(null);
    }
}
