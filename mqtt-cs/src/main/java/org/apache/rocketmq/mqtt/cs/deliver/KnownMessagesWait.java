// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task when a session was sent the messages that the gateway knew before, so that a change of its subscriptions
 * does not apply to them. Event loop only.
 */
final class KnownMessagesWait {

    static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    final StartPoint known;
    private final Runnable task;
    private @Nullable Future<?> timer;
    private boolean isOver;

    /** @param known the ends of the logs */
    KnownMessagesWait(StartPoint known, Runnable task) {
        this.known = known;
        this.task = task;
    }

    /** @param goesOn is asked after each interval; the task runs if it says no */
    void start(DeliveryContext context, Predicate<StartPoint> goesOn) {
        timer = context.schedule(CHECK_INTERVAL, () -> {
            if (goesOn.test(known)) {
                start(context, goesOn);
            } else {
                end();
            }
        });
    }

    boolean isOver() {
        return isOver;
    }

    void end() {
        if (!isOver) {
            cancel();
            task.run();
        }
    }

    void cancel() {
        isOver = true;
        Timers.cancel(timer);
    }
}
