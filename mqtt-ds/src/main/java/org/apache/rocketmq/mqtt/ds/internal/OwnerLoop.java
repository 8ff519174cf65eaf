// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A thread that owns state of sends or of a reader. A task that is given to it on that thread runs at once. */
public final class OwnerLoop implements Executor {
    private final EventExecutor thread;

    public OwnerLoop(EventExecutor thread) {
        this.thread = thread;
    }

    public boolean isCurrent() {
        return thread.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else {
            post(task);
        }
    }

    /** Like {@link #post}, after some time. */
    public void postAfter(long millis, Runnable task) {
        try {
            // Netty logs the exception of an executed task, but not that of a scheduled one.
            Future<?> _ = thread.schedule(() -> post(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    /** Runs a task behind those that wait, when the thread has handled all input that is there. */
    public void post(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run(); // the gateway stops, and the task has to fail its messages
        }
    }
}
