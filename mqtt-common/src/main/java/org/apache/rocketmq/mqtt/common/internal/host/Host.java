// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;

/** The clocks, timers, threads and random numbers of a process. Servers get them in no other way. Safe for any thread. */
public interface Host extends InstantSource {
    static Host system() {
        return SystemHost.INSTANCE;
    }

    /** The monotonic clock. Only differences have a meaning, and they may overflow. */
    long nanos();

    /** The wall clock. It can jump. For a gateway with several members, it is the time that most of their clocks show. */
    @Override
    long millis();

    @Override
    default Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Fast and predictable. Any thread may use the result. */
    RandomGenerator random();

    /** For keys, salts and nonces. */
    RandomGenerator secrets();

    UUID newUuid();

    /** One daemon thread that runs tasks now or later. The caller shuts it down. */
    ScheduledExecutorService newThread(String name);

    /** Like {@link #newThread}, and logs the exceptions of tasks. */
    default ThreadScheduler newScheduler(String name) {
        return new ThreadScheduler(newThread(name));
    }

    /** Daemon threads that end when they are idle. Refuses tasks if more than {@code maxWaiting} wait. */
    ExecutorService newPool(String name, int threads, int maxWaiting);

    /** Runs a short task later, on a thread that the whole process shares. */
    Future<?> after(Duration delay, Runnable task);

    /** Completes after a time, on the thread of {@link #after}. */
    default CompletionStage<Void> delay(Duration time) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<?> _ = after(time, () -> over.complete(null));
        return over;
    }

    /** The result of a stage, or else a {@link TimeoutException}. The stage itself continues. */
    default <T> CompletableFuture<T> within(Duration limit, CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture().copy();
        if (!result.isDone()) {
            Future<?> timer = after(limit, () -> result.completeExceptionally(new TimeoutException()));
            CompletionStage<T> _ = result.whenComplete((value, fault) -> timer.cancel(false));
        }
        return result;
    }

    /** Blocks. Only for the thread that starts or stops the process. */
    <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Like {@link #await}, for a stage with a time limit of its own. See {@link CompletableFuture#join}. */
    <T> T join(CompletionStage<T> stage);

    /** Blocks. Only for the thread that starts or stops the process. */
    void sleep(Duration time) throws InterruptedException;
}
