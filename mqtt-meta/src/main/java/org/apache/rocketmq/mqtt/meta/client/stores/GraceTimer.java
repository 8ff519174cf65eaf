// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Ends the grace times of routes in batches, up to a twentieth late, so that their removals share log entries. Guarded by
 * this; tasks run on the scheduler's thread.
 */
final class GraceTimer {

    private static final int BATCHES_PER_GRACE = 20;

    private final long graceMillis;
    private final Scheduler scheduler;
    private final LongSupplier nanos;

    private @Nullable List<Runnable> open;
    private long closesAtNanos;

    GraceTimer(long graceMillis, Scheduler scheduler, LongSupplier nanos) {
        this.graceMillis = graceMillis;
        this.scheduler = scheduler;
        this.nanos = nanos;
    }

    /** Runs the task after the grace time. */
    synchronized void add(Runnable task) {
        long now = nanos.getAsLong();
        if (open != null && now - closesAtNanos < 0) {
            open.add(task);
            return;
        }
        long openMillis = graceMillis / BATCHES_PER_GRACE;
        List<Runnable> batch = new ArrayList<>(List.of(task));
        open = batch;
        closesAtNanos = now + TimeUnit.MILLISECONDS.toNanos(openMillis);
        scheduler.after(openMillis + graceMillis, () -> take(batch).forEach(Runnable::run));
    }

    private synchronized List<Runnable> take(List<Runnable> batch) {
        List<Runnable> tasks = List.copyOf(batch);
        batch.clear();
        return tasks;
    }
}
