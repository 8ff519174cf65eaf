// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** The system's host, but its timers run on an event loop whose clock the test moves. */
record LoopHost(ScheduledExecutorService loop, LongSupplier skewMillis) implements Host {

    private static final Host SYSTEM = Host.system();

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        return loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public long nanos() {
        return SYSTEM.nanos();
    }

    @Override
    public long millis() {
        return SYSTEM.millis() + skewMillis.getAsLong();
    }

    @Override
    public RandomGenerator random() {
        return SYSTEM.random();
    }

    @Override
    public RandomGenerator secrets() {
        return SYSTEM.secrets();
    }

    @Override
    public UUID newUuid() {
        return SYSTEM.newUuid();
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        return SYSTEM.newThread(name);
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        // A survey schedules tasks on the test's event loop, which is not thread-safe.
        return name.equals("mqtt-survey") ? loop : SYSTEM.newPool(name, threads, maxWaiting);
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return SYSTEM.await(stage, limit);
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        return SYSTEM.join(stage);
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        SYSTEM.sleep(time);
    }
}
