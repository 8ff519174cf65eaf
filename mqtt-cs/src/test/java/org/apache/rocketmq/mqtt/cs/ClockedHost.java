// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Has real threads and timers, and the clocks of a test. */
public record ClockedHost(InstantSource clock, LongSupplier nanoClock) implements Host {
    public ClockedHost(LongSupplier nanoClock) {
        this(Host.system(), nanoClock);
    }

    @Override
    public long nanos() {
        return nanoClock.getAsLong();
    }

    @Override
    public long millis() {
        return clock.millis();
    }

    @Override
    public RandomGenerator random() {
        return Host.system().random();
    }

    @Override
    public RandomGenerator secrets() {
        return Host.system().secrets();
    }

    @Override
    public UUID newUuid() {
        return Host.system().newUuid();
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        return Host.system().newThread(name);
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        return Host.system().newPool(name, threads, maxWaiting);
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        return Host.system().after(delay, task);
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return Host.system().await(stage, limit);
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        return Host.system().join(stage);
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        Host.system().sleep(time);
    }
}
