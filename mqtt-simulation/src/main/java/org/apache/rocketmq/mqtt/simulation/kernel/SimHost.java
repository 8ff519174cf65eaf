// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.kernel;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** The host as the code in a simulated process sees it. */
final class SimHost implements Host {
    private static final Duration LONGEST_JOIN = Duration.ofHours(1);

    private final SimProcess process;
    private final RandomGenerator random;
    private final RandomGenerator secrets;

    SimHost(SimProcess process) {
        this.process = process;
        this.random = process.random("random");
        this.secrets = process.random("secrets");
    }

    @Override
    public long nanos() {
        return process.machine().nanos();
    }

    @Override
    public long millis() {
        return process.machine().millis();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public RandomGenerator secrets() {
        return secrets;
    }

    @Override
    public UUID newUuid() {
        return new UUID(secrets.nextLong(), secrets.nextLong());
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        return process.newLoop(name);
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        return new SimPool(process, name, threads, maxWaiting);
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        return process.loop().schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<T> result = stage.toCompletableFuture();
        if (!Coroutine.block(process.world(), result, limit)) {
            throw new TimeoutException();
        }
        return result.get();
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        CompletableFuture<T> result = stage.toCompletableFuture();
        if (!Coroutine.block(process.world(), result, LONGEST_JOIN)) {
            throw new AssertionError(process + " has waited for " + LONGEST_JOIN);
        }
        return result.join();
    }

    @Override
    public void sleep(Duration time) {
        Coroutine.block(process.world(), new CompletableFuture<>(), time);
    }
}
