// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Has the {@link Layout}, and holds new messages while it changes, so that each message is stored and announced with one
 * layout. The held ones have reserved their memory. Thread-safe; one thread at a time holds and releases.
 */
public final class SendBarrier {

    private final AtomicInteger running = new AtomicInteger();
    private final ArrayDeque<Runnable> held = new ArrayDeque<>(); // guarded by this
    private volatile Layout layout;

    /** Null unless messages are held. Set to null under this. */
    private volatile @Nullable CompletableFuture<Void> finished;

    /** Until the first {@link #release}, the routes decide. */
    public SendBarrier(BrokerChoice choice) {
        this.layout = new Layout(choice, Set.of());
    }

    Layout layout() {
        return layout;
    }

    /** Starts some work now, or after the hold in the order of the calls. {@link #leave} must follow its end. */
    void enter(Runnable start) {
        running.incrementAndGet(); // first, so that a hold that begins now waits for it
        if (finished != null && addIfHeld(start)) {
            leave();
        } else {
            start.run();
        }
    }

    private synchronized boolean addIfHeld(Runnable start) {
        return finished != null && held.add(start);
    }

    void leave() {
        if (running.decrementAndGet() == 0) {
            signalIfIdle();
        }
    }

    private void signalIfIdle() {
        CompletableFuture<Void> awaited = finished;
        if (awaited != null && running.get() == 0) {
            awaited.complete(null);
        }
    }

    /** Holds new work. Completes when the earlier work has ended, unless {@link #release} is called before. */
    public CompletionStage<Void> hold() {
        CompletableFuture<Void> awaited = new CompletableFuture<>();
        finished = awaited;
        signalIfIdle();
        return awaited;
    }

    /** Starts the held work, and all further work, with a layout. */
    public void release(Layout next) {
        layout = next;
        for (Runnable start = nextHeld(); start != null; start = nextHeld()) {
            running.incrementAndGet();
            start.run();
        }
    }

    private synchronized @Nullable Runnable nextHeld() {
        if (held.isEmpty()) {
            finished = null;
        }
        return held.poll();
    }
}
