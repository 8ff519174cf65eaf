// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.forward;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardContent;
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
import org.apache.rocketmq.mqtt.cs.deliver.QueueSubscription;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.deliver.position.StartPoints;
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
    private final Supplier<CompletionStage<Boolean>> isStored;
    private final Consumer<Boolean> onEnd;
    private final ClientId id;

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private @Nullable SessionDelivery delivery;
    private @Nullable ForwardOutlet outlet;
    private @Nullable FormerFilters former;
    private @Nullable Future<?> commits;
    private Map<QueueName, QueuePosition> committed = Map.of();

    /**
     * @param isStored whether the metadata has this version of the forward
     * @param onEnd called once: whether the session has failed
     */
    ForwardSession(
            Forward forward,
            ForwardTarget target,
            GroupServices loop,
            Supplier<CompletionStage<Boolean>> isStored,
            Consumer<Boolean> onEnd) {
        super(loop, Forward.sessionOf(forward.name()), ClaimRequest.LONGEST);
        this.forward = forward;
        this.target = target;
        this.isStored = isStored;
        this.onEnd = onEnd;
        this.id = Forward.sessionOf(forward.name());
    }

    /**
     * This gateway may have missed a change, and take the forward from a gateway that has applied it. With the old filters,
     * it would drop the messages of the new ones. See {@code ForwardVersionTest#aGatewayThatHasMissedAChangeStartsOnlyTheNewVersion}.
     */
    @Override
    protected void begin(Claim claim, SessionState state) {
        call(isStored, isLatest -> {
            if (!isLatest) {
                close(End.UNAVAILABLE);
            } else if (isOpen()) {
                open(claim, state);
            }
        });
    }

    private void open(Claim claim, SessionState state) {
        target.start(
                claim,
                millis -> CompletableFuture.supplyAsync(
                        () -> outlet != null && isOpen() && outlet.isDoneUpTo(millis), executor()),
                !state.subscriptions().isEmpty());
        ForwardContent content = new ForwardContent(forward);
        List<TopicFilter> filters = Stream.concat(forward.filters().stream(), state.subscriptions().keySet().stream())
                .distinct()
                .filter(content::reads)
                .toList();
        subscribe(filters, 0, state, readUpTo(state));
    }

    /** How far earlier sessions have read. A new filter that began before that would repeat their messages. */
    private StartPoint readUpTo(SessionState state) {
        return state.subscriptions().keySet().stream()
                .map(filter -> state.positions().getOrDefault(queues.queueOf(filter), StartPoint.EARLIEST))
                .reduce(StartPoint.EARLIEST, StartPoints::later);
    }

    /**
     * Takes the filters one after the other, from an index on.
     *
     * @param filters the present ones, and the {@link FormerFilters}
     */
    private void subscribe(List<TopicFilter> filters, int index, SessionState state, StartPoint earliest) {
        if (index == filters.size()) {
            state.subscriptions().keySet().stream()
                    .filter(filter -> !filters.contains(filter))
                    .forEach(filter -> writer().add(unsubscribed(filter)));
            writer().flush(() -> deliver(filters, state));
            return;
        }
        TopicFilter filter = filters.get(index);
        addRoute(filter, () -> {
            if (state.subscriptions().containsKey(filter)) {
                subscribe(filters, index + 1, state, earliest);
                return;
            }
            call(() -> queues.startPoint(filter), from -> {
                if (isOpen()) {
                    SessionChange change = new SessionChange.Subscribed(
                            filter, Qos.AT_LEAST_ONCE, queues.queueOf(filter), StartPoints.later(from, earliest));
                    writer().add(change);
                    subscribe(filters, index + 1, state.after(List.of(change)), earliest);
                }
            });
        });
    }

    private void deliver(List<TopicFilter> filters, SessionState state) {
        StartPoint now = queues.recentPoint();
        QueueName direct = queues.peerQueueOf(id); // for dead letters that an operator sends again
        Map<QueueName, StartPoint> starts = new HashMap<>();
        Stream.concat(filters.stream().map(queues::queueOf), Stream.of(direct))
                .forEach(queue -> starts.put(queue, state.positions().getOrDefault(queue, now)));
        ForwardProgress progress = new ForwardProgress(starts, state);
        ForwardOutlet opened = new ForwardOutlet(forward, target, progress, loop, this);
        SessionDelivery started = new SessionDelivery(
                loop.delivery(), this, opened, new Receiver(id, 1, false, false, true, false), SessionWriter.NONE);
        opened.takeFrom(started);
        outlet = opened;
        delivery = started;
        Absence none = new Absence(loop.host(), queues, this); // never ended, so no message counts as missed
        Map<TopicFilter, QueueSubscription> replaced = new LinkedHashMap<>();
        for (TopicFilter filter : filters) {
            QueueName queue = queues.queueOf(filter);
            opened.expect(queue, filter);
            QueueSubscription subscription =
                    started.resume(queue, starts.getOrDefault(queue, now), none, Qos.AT_MOST_ONCE);
            subscription.grant(new Subscription(filter, Qos.AT_MOST_ONCE));
            if (!forward.filters().contains(filter)) {
                replaced.put(filter, subscription);
            }
        }
        opened.expect(direct, null);
        started.resume(direct, starts.getOrDefault(direct, now), none, Qos.AT_MOST_ONCE);
        former = replaced.isEmpty() ? null : new FormerFilters(this, replaced);
        long interval = loop.settings().commitInterval().toMillis();
        commits =
                executor().scheduleWithFixedDelay(() -> proceed(progress, started), 0, interval, TimeUnit.MILLISECONDS);
    }

    private void proceed(ForwardProgress progress, SessionDelivery reader) {
        FormerFilters ending = former;
        if (ending == null || !ending.areDone(progress)) {
            commit();
            return;
        }
        former = null;
        ending.subscriptions.values().forEach(reader::unsubscribe);
        commit(); // the other queues take over the lists of what is done, before these lists end
        for (TopicFilter filter : ending.subscriptions.keySet()) {
            writer().add(unsubscribed(filter));
            removeRouteForGood(filter);
        }
        writer().flush(() -> {});
    }

    CompletionStage<Void> storeProgress() {
        if (!isOpen()) {
            return CompletableFuture.completedStage(null);
        }
        commit();
        return writer().flush();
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
