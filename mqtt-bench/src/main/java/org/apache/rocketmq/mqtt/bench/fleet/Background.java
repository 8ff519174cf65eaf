// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.fleet;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs a task that blocks on a thread of its own, so that the thread of the scenario goes on checking. */
final class Background {
    private static final long PAUSE_MILLIS = 1_000;

    interface Task {
        void run() throws IOException, InterruptedException;
    }

    private Background() {}

    /** Returns when the task has ended, or throws its fault. The caller runs {@code meanwhile} each second. */
    static void run(Task task, Task meanwhile) throws IOException, InterruptedException {
        FutureTask<Boolean> result = new FutureTask<>(() -> {
            task.run();
            return true;
        });
        Thread thread = new Thread(result, "fleet-background");
        thread.setDaemon(true);
        thread.start();
        try {
            do {
                meanwhile.run();
                thread.join(PAUSE_MILLIS);
            } while (thread.isAlive());
            result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException fault) {
                throw fault;
            }
            throw new IllegalStateException(e);
        } finally {
            result.cancel(true);
        }
    }
}
