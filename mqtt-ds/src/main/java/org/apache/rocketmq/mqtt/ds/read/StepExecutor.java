// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of one reader or feed one at a time and in order, so that their state needs no lock. A step runs at once on
 * its caller's thread, also inside another step. Only if another thread is at work, it waits and then runs on the loop of
 * the pulls: the event loop of a client neither blocks here nor takes over the work of others.
 */
final class StepExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(StepExecutor.class);

    private final Executor pullLoop;
    private final Scheduler scheduler;

    // Guarded by this:
    private @Nullable Thread working;
    /** Null unless steps wait or the loop of the pulls runs them. At most a few for each message that is being stored. */
    private @Nullable Queue<Runnable> waiting;

    StepExecutor(Executor pullLoop, Scheduler scheduler) {
        this.pullLoop = pullLoop;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable step) {
        boolean isInStep;
        synchronized (this) {
            isInStep = Thread.currentThread().equals(working);
            if (waiting != null || (working != null && !isInStep)) {
                waiting = waiting == null ? new ArrayDeque<>() : waiting;
                waiting.add(step);
                return;
            }
            working = Thread.currentThread();
        }
        try {
            step.run();
        } finally {
            if (!isInStep && leave()) {
                pullLoop.execute(this::runWaiting);
            }
        }
    }

    void after(long millis, Runnable step) {
        scheduler.after(millis, () -> execute(step));
    }

    /** Returns whether steps wait. */
    private synchronized boolean leave() {
        working = null;
        return waiting != null;
    }

    private void runWaiting() {
        for (Runnable step = takeWaiting(); step != null; step = takeWaiting()) {
            try {
                step.run();
            } catch (Throwable e) { // its caller has returned, and the other steps must go on
                LOG.error("a step of a queue reader failed", e);
            }
        }
    }

    private synchronized @Nullable Runnable takeWaiting() {
        Runnable step = Objects.requireNonNull(waiting).poll();
        waiting = step == null ? null : waiting;
        return step;
    }
}
