// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets callers wait until this node has the latest routes. One attempt runs at a time; callers that arrive meanwhile
 * share the next one. After a slow or failed attempt, callers do not wait until an attempt succeeds in time, so that
 * clients continue without metadata. Safe for any thread.
 */
public final class RouteCatchUp {

    private static final Logger LOG = LoggerFactory.getLogger(RouteCatchUp.class);

    private static final long PATIENCE_MILLIS = 1_000;

    private final Supplier<CompletionStage<Void>> attempt;
    private final BooleanSupplier isClosed;
    private final Scheduler scheduler;

    // guarded by this
    private @Nullable CompletableFuture<Boolean> waiting;
    /** The end of the next attempt, however late. It makes that attempt necessary, also if no caller waits. */
    private @Nullable CompletableFuture<Void> nextEnd;

    private boolean isRunning;
    private boolean isSilent;

    /** @param attempt completes when this node has the routes that existed at its start */
    public RouteCatchUp(Supplier<CompletionStage<Void>> attempt, BooleanSupplier isClosed, Scheduler scheduler) {
        this.attempt = attempt;
        this.isClosed = isClosed;
        this.scheduler = scheduler;
    }

    /** @return whether this node has the routes that existed at the call */
    public CompletionStage<Boolean> request() {
        synchronized (this) {
            if (isSilent) {
                var _ = nextEnd(); // the running attempt may lack the caller's questions
                return CompletableFuture.completedStage(false);
            }
            if (isRunning) {
                waiting = waiting == null ? new CompletableFuture<>() : waiting;
                return waiting;
            }
            isRunning = true;
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        run(result);
        return result;
    }

    /** Waits for an attempt that begins after the call, also if it is slow, and fails with it. */
    public CompletionStage<Void> require() {
        CompletionStage<Void> end = nextEnd();
        var _ = request();
        return end;
    }

    private synchronized CompletableFuture<Void> nextEnd() {
        nextEnd = nextEnd == null ? new CompletableFuture<>() : nextEnd;
        return nextEnd;
    }

    private void run(CompletableFuture<Boolean> result) {
        CompletableFuture<Void> end;
        synchronized (this) {
            end = nextEnd();
            nextEnd = null;
        }
        scheduler.after(PATIENCE_MILLIS, () -> giveUp(result));
        CompletionStage<Void> _ = attempt.get().whenComplete((done, fault) -> {
            if (fault == null) {
                boolean isInTime = result.complete(true);
                end.complete(null);
                if (isInTime) {
                    next();
                    return;
                }
            } else {
                giveUp(result);
                end.completeExceptionally(fault);
            }
            LOG.debug("the latest routes have not come in time", fault);
            if (isClosed.getAsBoolean()) {
                next(); // no timer runs any more, and each attempt fails at once
            } else {
                scheduler.after(RoutePoller.RETRY_MILLIS, () -> run(new CompletableFuture<>()));
            }
        });
    }

    private void next() {
        CompletableFuture<Boolean> following;
        synchronized (this) {
            following = waiting == null && nextEnd != null ? new CompletableFuture<>() : waiting;
            waiting = null;
            isSilent = false;
            isRunning = following != null;
        }
        if (following != null) {
            run(following);
        }
    }

    private void giveUp(CompletableFuture<Boolean> result) {
        CompletableFuture<Boolean> following;
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            following = waiting;
            waiting = null;
            isSilent = true;
        }
        result.complete(false);
        if (following != null) {
            following.complete(false);
        }
    }
}
