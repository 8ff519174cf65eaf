// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

/** Runs short tasks later, one at a time. Tasks must not block. Safe for any thread. */
public interface Scheduler {

    void after(long delayMillis, Runnable task);

    /** Runs a task repeatedly, with a pause before each run. */
    RepeatingTask every(long pauseMillis, Runnable task);

    /** A task that repeats until it is stopped. */
    @FunctionalInterface
    interface RepeatingTask {
        void stop();
    }
}
