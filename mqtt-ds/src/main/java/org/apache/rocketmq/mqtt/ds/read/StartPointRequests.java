// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often new subscriptions ask the brokers for the ends of their logs. The first few of a period ask at once,
 * the others share one request at its end. Each caller gets the answer to a request that began after its call. Guarded by
 * this.
 */
final class StartPointRequests {

    static final int AT_ONCE = 16;
    static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Supplier<CompletionStage<StartPoint>> request;
    private final BiConsumer<Long, Runnable> after;
    private final LongSupplier nanos;

    private long periodBeganAtNanos;
    /** Callers that were served in this period. */
    private int served;

    private int waiting;
    private @Nullable CompletionStage<StartPoint> shared;

    /** @param after runs a task after some milliseconds */
    StartPointRequests(
            Supplier<CompletionStage<StartPoint>> request, BiConsumer<Long, Runnable> after, LongSupplier nanos) {
        this.request = request;
        this.after = after;
        this.nanos = nanos;
        this.periodBeganAtNanos = nanos.getAsLong();
    }

    CompletionStage<StartPoint> ask() {
        CompletionStage<StartPoint> later = joinNext();
        return later == null ? request.get() : later;
    }

    /** @return null if the caller may ask at once */
    private synchronized @Nullable CompletionStage<StartPoint> joinNext() {
        if (shared == null) {
            long now = nanos.getAsLong();
            long leftNanos = periodBeganAtNanos + PERIOD_NANOS - now;
            if (leftNanos <= 0) {
                periodBeganAtNanos = now;
                served = 0;
            }
            if (served < AT_ONCE) {
                served++;
                return null;
            }
            CompletableFuture<Void> periodEnd = new CompletableFuture<>();
            shared = periodEnd.thenCompose(ended -> request.get());
            after.accept(TimeUnit.NANOSECONDS.toMillis(leftNanos), () -> {
                beginPeriod();
                periodEnd.complete(null);
            });
        }
        waiting++;
        return shared;
    }

    private synchronized void beginPeriod() {
        periodBeganAtNanos = nanos.getAsLong();
        served = waiting;
        waiting = 0;
        shared = null;
    }
}
