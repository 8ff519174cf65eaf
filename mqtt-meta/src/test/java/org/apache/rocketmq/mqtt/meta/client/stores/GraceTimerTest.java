// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.stores;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.junit.jupiter.api.Test;

final class GraceTimerTest {

    private final Map<Long, Runnable> timers = new TreeMap<>();
    private long nowMillis;
    private final Scheduler scheduler = new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            timers.put(nowMillis + delayMillis, task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            throw new AssertionError("no task repeats");
        }
    };

    @Test
    void tasksShareTimersAndNeverRunEarly() {
        GraceTimer timer = new GraceTimer(2_000, scheduler, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
        List<String> ended = new ArrayList<>();
        for (long began : List.of(0L, 99L, 100L)) {
            nowMillis = began;
            timer.add(() -> ended.add(began + " to " + nowMillis));
        }

        timers.forEach((dueMillis, task) -> {
            nowMillis = dueMillis;
            task.run();
        });

        assertThat(ended).containsExactly("0 to 2100", "99 to 2100", "100 to 2200");
    }
}
