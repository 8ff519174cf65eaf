// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/**
 * Lets messages gather between the pulls of a reader, because a pull for each costs as much as storing it. That happens
 * if the reader needs none of them, or if so many come that all queues can be pulled in <i>rounds</i>.
 * Owned by a {@link MergingReader}.
 */
final class PullPauses {
    /** Services send regularly if the reader has needed one of their messages within this time. */
    private static final long REGULAR_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The pause while they do. */
    private static final long SHORT_MILLIS = 5;
    /** The longest pause while they do not. It delays only their first message. */
    private static final long LONG_MILLIS = 250;

    private static final long LONGEST_ROUND_MILLIS = 10;

    /** Rounds begin when the longest would bring so many messages for each queue. */
    private static final int FEWEST_PER_PULL = 2;

    /** Rounds get shorter when they bring so many. */
    private static final int ENOUGH_PER_PULL = 4;

    /** Long enough that the messages behind a pause of the process do not look like a high rate. */
    private static final long INTERVAL_MILLIS = 200;

    private final Scheduler scheduler;
    private final LongSupplier nanos;
    private long neededNanos;
    private CompletableFuture<Void> longPause = CompletableFuture.completedFuture(null);

    private CompletableFuture<Void> round = CompletableFuture.completedFuture(null);
    private final int queues;
    private long intervalBeganNanos;
    private int neededInInterval;

    /** 0 while there are no rounds. */
    private long roundMillis;

    PullPauses(int queues, Scheduler scheduler, LongSupplier nanos) {
        this.queues = queues;
        this.intervalBeganNanos = nanos.getAsLong();
        this.scheduler = scheduler;
        this.nanos = nanos;
        this.neededNanos = nanos.getAsLong() - REGULAR_NANOS;
    }

    /** One queue has had a message for the reader, which ends the pause of the others. */
    void onNeeded() {
        neededNanos = nanos.getAsLong();
        longPause.complete(null);
        long millis = TimeUnit.NANOSECONDS.toMillis(neededNanos - intervalBeganNanos);
        if (millis >= INTERVAL_MILLIS) {
            roundMillis = neededInInterval * LONGEST_ROUND_MILLIS < FEWEST_PER_PULL * queues * millis
                    ? 0
                    : Math.min(LONGEST_ROUND_MILLIS, ENOUGH_PER_PULL * queues * millis / neededInInterval);
            intervalBeganNanos = neededNanos;
            neededInInterval = 0;
        }
        neededInInterval++;
    }

    boolean hasRounds() {
        return roundMillis > 0;
    }

    /** Completes for all queues at once, so that their answers prove the order of each other's messages. */
    CompletionStage<Void> nextRound() {
        round = round.isDone() ? after(roundMillis) : round;
        return round;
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
