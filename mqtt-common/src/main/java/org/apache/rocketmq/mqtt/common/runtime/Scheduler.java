// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

/** Runs short tasks later, one at a time. Tasks must not block. Safe for any thread. */
public interface Scheduler extends FormerScheduler {

    void after(long delayMillis, Runnable task);

    /** Runs a task repeatedly, with a pause before each run. */
    @Override
    RepeatingTask every(long pauseMillis, Runnable task);

    /** A task that repeats until it is stopped. */
    @FunctionalInterface
    interface RepeatingTask extends Repetition {
        @Override
        void stop();
    }

    /** @deprecated use {@link RepeatingTask} */
    @Deprecated
    @FunctionalInterface
    interface Repetition {
        void stop();
    }

    /**
     * Adapts a scheduler that may only have the method {@code every} that returns a {@link Repetition}.
     *
     * @deprecated only for classes that were compiled against a5cdf23
     */
    @Deprecated
    static Scheduler ofFormer(Scheduler scheduler) {
        FormerScheduler former = scheduler;
        return new Scheduler() {
            @Override
            public void after(long delayMillis, Runnable task) {
                scheduler.after(delayMillis, task);
            }

            @Override
            public RepeatingTask every(long pauseMillis, Runnable task) {
                return former.every(pauseMillis, task)::stop;
            }
        };
    }
}
