// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.clock;

import java.time.Duration;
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

/** A machine with the time of a {@link ClusterClock} in place of its system clock. */
record ClusterHost(Host machine, LongSupplier time) implements Host {

    @Override
    public long millis() {
        return time.getAsLong();
    }

    @Override
    public long nanos() {
        return machine.nanos();
    }

    @Override
    public RandomGenerator random() {
        return machine.random();
    }

    @Override
    public RandomGenerator secrets() {
        return machine.secrets();
    }

    @Override
    public UUID newUuid() {
        return machine.newUuid();
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        return machine.newThread(name);
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        return machine.newPool(name, threads, maxWaiting);
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        return machine.after(delay, task);
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return machine.await(stage, limit);
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        return machine.join(stage);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        machine.sleep(duration);
    }
}
