// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks on one daemon thread, which it owns. A task that throws is logged, and a repeating task continues. */
public final class ThreadScheduler implements Scheduler, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadScheduler.class);

    private final ScheduledExecutorService executor;

    public ThreadScheduler(String threadName) {
        this(DaemonThreads.timer(threadName));
    }

    /** @param executor has one thread, and is shut down with this scheduler */
    public ThreadScheduler(ScheduledExecutorService executor) {
        this.executor = executor;
    }

    @Override
    public void after(long delayMillis, Runnable task) {
        try {
            var _ = executor.schedule(guarded(task), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("scheduler closed, task not run delayMillis={}", delayMillis, e);
        }
    }

    @Override
    public RepeatingTask every(long pauseMillis, Runnable task) {
        Future<?> future =
                executor.scheduleWithFixedDelay(guarded(task), pauseMillis, pauseMillis, TimeUnit.MILLISECONDS);
        return () -> future.cancel(false);
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable e) { // the executor would silently cancel a repeating task that throws
                LOG.error("a scheduled task failed", e);
            }
        };
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
