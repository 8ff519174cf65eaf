// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;

/**
 * Repeats calls that fail with the category RETRY. When the deadline has passed or the permit has ended, the last failure
 * is the result. Immutable.
 *
 * @param timer runs each repetition, so it decides on the thread
 * @param permit whether a call may be repeated now
 */
public record Retry(Backoff pauses, Timer timer, BooleanSupplier permit) {

    @FunctionalInterface
    public interface Timer {
        void after(long delayMillis, Runnable task);
    }

    /** Repeats without a limit. */
    public Retry(Backoff pauses, Timer timer) {
        this(pauses, timer, () -> true);
    }

    /** Repeats on a thread or an event loop, until it is shut down. */
    public static Retry on(ScheduledExecutorService thread, Backoff pauses) {
        Timer timer = (millis, task) -> {
            var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
        };
        return new Retry(pauses, timer, () -> !thread.isShutdown());
    }

    /** @param condition for example, that the caller's epoch is still the current one */
    public Retry asLongAs(BooleanSupplier condition) {
        return new Retry(pauses, timer, () -> permit.getAsBoolean() && condition.getAsBoolean());
    }

    /** Starts no repetition after the deadline. A call that is running then needs a time limit of its own. */
    public Retry until(long deadlineNanos, LongSupplier nanoClock) {
        return asLongAs(() -> deadlineNanos - nanoClock.getAsLong() > 0);
    }

    /**
     * Makes the first call at once. An exception that a call throws counts as its failure.
     *
     * @param call gets the number of failed calls before it
     */
    public <T> CompletionStage<T> run(IntFunction<? extends CompletionStage<T>> call) {
        CompletableFuture<T> done = new CompletableFuture<>();
        attempt(call, 0, done);
        return done;
    }

    /**
     * One step of {@link #run}, for the owner of a queue, which makes the calls itself. Runs one of the two tasks.
     *
     * @param earlierFailures since the last success
     */
    public void after(Throwable fault, int earlierFailures, Runnable repeat, Runnable giveUp) {
        if (GatewayException.of(fault).category() == Category.RETRY && permit.getAsBoolean()) {
            timer.after(pauses.pauseMillis(earlierFailures), () -> (permit.getAsBoolean() ? repeat : giveUp).run());
        } else {
            giveUp.run();
        }
    }

    private <T> void attempt(IntFunction<? extends CompletionStage<T>> call, int failures, CompletableFuture<T> done) {
        CompletionStage<T> _ = Stages.<T>invoke(() -> call.apply(failures)).whenComplete((result, fault) -> {
            if (fault == null) {
                done.complete(result);
            } else {
                after(
                        fault,
                        failures,
                        () -> attempt(call, failures + 1, done),
                        () -> done.completeExceptionally(Stages.causeOf(fault)));
            }
        });
    }
}
