// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;

/** A scheduler that keeps delayed tasks until the test runs them. */
public final class DelayedTasks implements Scheduler {

    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

    @Override
    public void after(long delayMillis, Runnable task) {
        tasks.add(task);
    }

    @Override
    public RepeatingTask every(long pauseMillis, Runnable task) {
        throw new UnsupportedOperationException();
    }

    public boolean isEmpty() {
        return tasks.isEmpty();
    }

    /** Runs the tasks there are, but not those that they add. */
    public void run() {
        List<Runnable> due = List.copyOf(tasks);
        tasks.removeAll(due);
        due.forEach(Runnable::run);
    }
}
