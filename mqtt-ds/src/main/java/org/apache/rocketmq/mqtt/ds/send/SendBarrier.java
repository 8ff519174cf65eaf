// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.jspecify.annotations.Nullable;

/**
 * Has the {@link Layout}, and holds new messages while the layout changes. A topic can move to another broker with that
 * change, so a message with the new layout could otherwise overtake a message with the old one. Held messages have
 * reserved their memory. Thread-safe; one thread at a time holds and releases.
 */
final class SendBarrier implements LayoutSwitch {

    private final Supplier<OwnerLoop> loopOfCaller;
    private final AtomicInteger running = new AtomicInteger();
    private final List<Lane> lanes = new CopyOnWriteArrayList<>(); // changed under this
    private volatile Layout layout;

    /** Null unless messages are held. Changed under this. */
    private volatile @Nullable CompletableFuture<Void> finished;

    /** See {@link MessageStore#afterHold}. Changed under this. */
    private volatile CompletableFuture<Void> afterHold = CompletableFuture.completedFuture(null);

    private record Work(CompletableFuture<?> done, Runnable start) {}

    /** The held work that one loop will start. The lane ends when it is empty. Guarded by the barrier. */
    private static final class Lane {

        final OwnerLoop loop;
        final Set<@Nullable ClientId> publishers = new HashSet<>();
        final List<Work> held = new ArrayList<>();

        Lane(OwnerLoop loop) {
            this.loop = loop;
        }
    }

    /** Until the first {@link #release}, the routes decide. */
    SendBarrier(BrokerChoice choice, Supplier<OwnerLoop> loopOfCaller) {
        this.layout = new Layout(choice, Set.of(), false);
        this.loopOfCaller = loopOfCaller;
    }

    Layout layout() {
        return layout;
    }

    CompletionStage<Void> afterHold() {
        return afterHold;
    }

    /**
     * Starts some work now, or after the hold on the caller's loop. The work of one publisher keeps the order of the calls.
     *
     * @param done completes at the end of the work; fails if {@code start} throws
     */
    void enter(@Nullable ClientId publisher, CompletableFuture<?> done, Runnable start) {
        // Count first, and look for a hold afterwards. hold() does both in the other order. So a hold that begins now
        // either waits for this work, or this work sees the hold.
        running.incrementAndGet();
        // After a release, the lanes start their work in later tasks of their loops. Until then new work queues behind
        // it, or it would overtake held work. (SendBarrierTest#heldWorkStartsWithTheNextLayoutAndIsNotOvertaken)
        if ((finished != null || !lanes.isEmpty()) && addIfHeld(publisher, new Work(done, start))) {
            leave();
        } else {
            run(done, start);
        }
    }

    private synchronized boolean addIfHeld(@Nullable ClientId publisher, Work work) {
        OwnerLoop loop = loopOfCaller.get();
        Lane lane = laneOf(publisher, loop);
        if (lane == null) {
            if (finished == null) {
                return false;
            }
            lane = new Lane(loop);
            lanes.add(lane);
        }
        lane.publishers.add(publisher);
        return lane.held.add(work);
    }

    /**
     * A client can reconnect on another loop during a hold. Its work stays in its first lane, because two lanes start
     * in any order. See {@code SendBarrierTest#heldWorkStartsOnTheLoopOfItsPublishersFirstCall}.
     */
    private @Nullable Lane laneOf(@Nullable ClientId publisher, OwnerLoop loop) {
        Lane ofLoop = null;
        for (Lane lane : lanes) {
            if (lane.publishers.contains(publisher)) {
                return lane;
            }
            ofLoop = lane.loop == loop ? lane : ofLoop;
        }
        return ofLoop;
    }

    private void run(CompletableFuture<?> done, Runnable start) {
        CompletionStage<?> _ = done.whenComplete((result, fault) -> leave());
        try {
            start.run();
        } catch (RuntimeException fault) {
            done.completeExceptionally(GatewayException.of(fault));
        }
    }

    private void leave() {
        if (running.decrementAndGet() == 0) {
            signalIfIdle();
        }
    }

    private void signalIfIdle() {
        CompletableFuture<Void> awaited = finished;
        // The count is read again: work may have entered between the last leave() and the start of the hold.
        if (awaited != null && running.get() == 0) {
            awaited.complete(null);
        }
    }

    @Override
    public int running() {
        return running.get();
    }

    @Override
    public CompletionStage<Void> hold() {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        synchronized (this) {
            afterHold = new CompletableFuture<>();
            finished = awaited;
        }
        signalIfIdle();
        return awaited;
    }

    @Override
    public void release(Layout next) {
        layout = next;
        if (finished != null) {
            CompletableFuture<Void> ended = afterHold;
            CompletionStage<Void> _ = endHold().whenComplete((done, faultOfWork) -> ended.complete(null));
            lanes.forEach(this::startLater);
        }
    }

    /** Completes at the end of the work that was held. */
    private synchronized CompletionStage<Void> endHold() {
        finished = null;
        return Stages.all(lanes.stream()
                .flatMap(lane -> lane.held.stream())
                .map(Work::done)
                .toList());
    }

    private void startLater(Lane lane) {
        lane.loop.post(() -> {
            take(lane).forEach(work -> run(work.done, work.start));
            if (closeOrContinue(lane)) {
                startLater(lane);
            }
        });
    }

    /**
     * Takes nothing if the next hold has begun before the lane's task ran. That hold has not counted this work, so the
     * layout would change while the work runs. See {@code SendBarrierTest#theNextHoldKeepsWorkThatHasNotStarted}.
     */
    private synchronized List<Work> take(Lane lane) {
        if (finished != null) {
            return List.of();
        }
        List<Work> due = List.copyOf(lane.held);
        lane.held.clear();
        running.addAndGet(due.size());
        return due;
    }

    /** Closes the lane if it is empty. Returns true if it has got further work meanwhile, which may start now. */
    private synchronized boolean closeOrContinue(Lane lane) {
        if (lane.held.isEmpty()) {
            lanes.remove(lane);
        }
        return finished == null && !lane.held.isEmpty();
    }
}
