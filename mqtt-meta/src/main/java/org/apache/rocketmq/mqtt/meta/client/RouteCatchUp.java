// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client;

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
final class RouteCatchUp {

    private static final Logger LOG = LoggerFactory.getLogger(RouteCatchUp.class);

    private static final long PATIENCE_MILLIS = 1_000;

    private final Supplier<CompletionStage<Void>> attempt;
    private final BooleanSupplier isClosed;
    private final Scheduler scheduler;

    // guarded by this
    private @Nullable CompletableFuture<Boolean> waiting;
    private boolean isRunning;
    private boolean isSilent;

    /** @param attempt completes when this node has the routes that existed at its start */
    RouteCatchUp(Supplier<CompletionStage<Void>> attempt, BooleanSupplier isClosed, Scheduler scheduler) {
        this.attempt = attempt;
        this.isClosed = isClosed;
        this.scheduler = scheduler;
    }

    /** @return whether this node has the routes that existed at the call */
    CompletionStage<Boolean> request() {
        synchronized (this) {
            if (isSilent) {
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

    private void run(CompletableFuture<Boolean> result) {
        scheduler.after(PATIENCE_MILLIS, () -> giveUp(result));
        CompletionStage<Void> unused = attempt.get().whenComplete((done, fault) -> {
            if (fault == null && result.complete(true)) {
                next();
                return;
            }
            LOG.debug("the latest routes have not come in time", fault);
            giveUp(result);
            if (!isClosed.getAsBoolean()) {
                scheduler.after(RoutePoller.RETRY_MILLIS, () -> run(new CompletableFuture<>()));
            }
        });
    }

    private void next() {
        CompletableFuture<Boolean> following;
        synchronized (this) {
            following = waiting;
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
