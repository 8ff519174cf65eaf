// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;

/** A clock and timers without threads. Tasks run when the test lets time pass. */
public final class ManualHost implements Host, Executor {
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number));
    private long nanos;
    private long count;

    private record Timer(long due, long number, Runnable task, Future<?> handle) {}

    public void pass(Duration time) {
        long end = nanos + time.toNanos();
        while (!timers.isEmpty() && timers.element().due <= end) {
            Timer next = timers.remove();
            nanos = next.due;
            if (!next.handle.isCancelled()) {
                next.task.run();
            }
        }
        nanos = end;
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        Future<?> handle = new FutureTask<>(task, null);
        timers.add(new Timer(nanos + delay.toNanos(), count++, task, handle));
        return handle;
    }

    @Override
    public void execute(Runnable task) {
        var _ = after(Duration.ZERO, task);
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long millis() {
        return nanos / 1_000_000;
    }

    @Override
    public RandomGenerator random() {
        throw new UnsupportedOperationException();
    }

    @Override
    public RandomGenerator secrets() {
        throw new UnsupportedOperationException();
    }

    @Override
    public UUID newUuid() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void sleep(Duration time) {
        throw new UnsupportedOperationException();
    }
}
