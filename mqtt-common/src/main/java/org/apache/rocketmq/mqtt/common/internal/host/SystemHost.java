// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.host;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.apache.rocketmq.mqtt.common.runtime.DaemonThreads;

/** The real machine. Owns the thread {@code mqtt-timer}, which ends when it has no tasks. */
final class SystemHost implements Host {
    static final Host INSTANCE = new SystemHost();

    private static final int IDLE_SECONDS = 5;

    private final RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
    private final ScheduledThreadPoolExecutor timer = DaemonThreads.timer("mqtt-timer");

    /** Loaded with the first use, because that takes long. */
    private static final class Secrets {
        static final SecureRandom SOURCE = new SecureRandom();
    }

    private SystemHost() {
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public RandomGenerator secrets() {
        return Secrets.SOURCE;
    }

    @Override
    public UUID newUuid() {
        return UUID.randomUUID();
    }

    @Override
    public ScheduledExecutorService newThread(String name) {
        return DaemonThreads.timer(name);
    }

    @Override
    public ExecutorService newPool(String name, int threads, int maxWaiting) {
        return DaemonThreads.pool(name, threads, maxWaiting);
    }

    @Override
    public Future<?> after(Duration delay, Runnable task) {
        return timer.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    @Override
    public <T> T await(CompletionStage<T> stage, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return stage.toCompletableFuture().get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }
}
