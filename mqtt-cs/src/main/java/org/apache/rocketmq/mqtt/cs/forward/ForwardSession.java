// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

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
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.internal.forward.Forwarding;
import org.apache.rocketmq.mqtt.common.internal.state.Forward;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.QueuePosition;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.ClaimRequest;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.group.ClientlessSession;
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
final class ForwardSession extends ClientlessSession {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardSession.class);

    final Forward forward;

    private final ForwardTarget target;
    private final Consumer<Boolean> onEnd;
    private final ClientId id;

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable SessionDelivery delivery;
    private @Nullable ForwardOutlet outlet;
    private @Nullable Future<?> commits;
    private Map<QueueName, QueuePosition> committed = Map.of();

    /** @param onEnd called once: whether the session has failed */
    ForwardSession(Forward forward, ForwardTarget target, GroupServices loop, Consumer<Boolean> onEnd) {
        super(loop, Forward.sessionOf(forward.name()), ClaimRequest.LONGEST);
        this.forward = forward;
        this.target = target;

        this.onEnd = onEnd;
        this.id = Forward.sessionOf(forward.name());
    }

    @Override
    protected void begin(Claim claim, SessionState state) {
        target.start(
                claim,
                millis -> CompletableFuture.supplyAsync(
                        () -> outlet != null && isOpen() && outlet.isDoneUpTo(millis), executor()),
                !state.subscriptions().isEmpty());
        subscribe(0, state);
    }

    /** Takes the filters one after the other, from an index on. */
    private void subscribe(int index, SessionState state) {
        if (index == forward.filters().size()) {
            state.subscriptions().keySet().stream()
                    .filter(filter -> !forward.filters().contains(filter))
                    .forEach(filter -> writer().add(unsubscribed(filter)));
            writer().flush(() -> deliver(state));
            return;
        }
        TopicFilter filter = forward.filters().get(index);
        addRoute(filter, () -> {
            if (state.subscriptions().containsKey(filter)) {
                subscribe(index + 1, state);
                return;
            }
            call(() -> queues.startPoint(filter), from -> {
                if (isOpen()) {
                    SessionChange change =
                            new SessionChange.Subscribed(filter, Qos.AT_LEAST_ONCE, queues.queueOf(filter), from);
                    writer().add(change);
                    subscribe(index + 1, state.after(List.of(change)));
                }
            });
        });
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
        if (outlet == null) {
            return;
        }
        SessionWriter opened = writer();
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
        return outlet == null || hasEnded() ? Optional.empty() : Optional.of(outlet.status());
    }

    /** Waits for the present requests, so that the next session does not repeat them. */
    CompletionStage<Void> stop() {
        if (outlet == null) {
            close(End.LEFT);
        } else {
            outlet.stop(() -> call(target::stop, stopped -> close(End.LEFT)));
        }
        return ended;
    }

    void abort() {
        if (!hasEnded()) {
            target.delete();
        }
        close(End.LEFT);
    }

    @Override
    protected void lost(End reason) {
        PortCall.execute(executor(), () -> close(reason));
    }

    @Override
    public void fail(Throwable fault) {
        LOG.error("{} failed", forward, fault);
        PortCall.execute(executor(), () -> close(End.INTERNAL_ERROR));
    }

    @Override
    protected void failed(Throwable fault) {
        if (!hasEnded()) {
            LOG.warn("{} starts again: {}", forward, GatewayException.plainText(fault));
        }
        close(End.UNAVAILABLE);
    }

    private void close(End reason) {
        if (hasEnded()) {
            return;
        }
        commit();
        Timers.cancel(commits);
        if (outlet != null && delivery != null) {
            outlet.close();
            delivery.close();
        }
        target.close();
        release(() -> writer().close(), reason, null);
        removeRoutes();
        onEnd.accept(reason != End.LEFT);
        ended.complete(null);
    }
}
