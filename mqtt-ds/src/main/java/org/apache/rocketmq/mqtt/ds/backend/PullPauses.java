// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Lets messages gather between the pulls of a reader that needs none of them: a pull for each costs as much as storing it.
 * Owned by a {@link MergingReader}.
 */
final class PullPauses {
    /** Services send regularly if the reader has needed one of their messages within this time. */
    private static final long REGULAR_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The pause while they do. */
    private static final long SHORT_MILLIS = 5;
    /** The longest pause while they do not. It delays only their first message. */
    private static final long LONG_MILLIS = 250;

    private final Scheduler scheduler;
    private final LongSupplier nanos;
    private long neededNanos;
    private CompletableFuture<Void> longPause = CompletableFuture.completedFuture(null);

    PullPauses(Scheduler scheduler, LongSupplier nanos) {
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.neededNanos = nanos.getAsLong() - REGULAR_NANOS;
    }

    /** One queue has had a message for the reader, which ends the pause of the others. */
    void onNeeded() {
        neededNanos = nanos.getAsLong();
        longPause.complete(null);
    }

    /** Completes when a queue that has had nothing for the reader may be pulled again. */
    CompletionStage<Void> pause() {
        if (nanos.getAsLong() - neededNanos < REGULAR_NANOS) {
            return after(SHORT_MILLIS);
        }
        longPause = longPause.isDone() ? after(LONG_MILLIS) : longPause;
        return longPause;
    }

    private CompletableFuture<Void> after(long millis) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        scheduler.after(millis, () -> over.complete(null));
        return over;
    }
}
