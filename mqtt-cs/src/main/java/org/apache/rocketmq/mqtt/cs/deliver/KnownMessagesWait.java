// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task when a session was sent the messages that the gateway knew before, so that a change of its subscriptions
 * does not apply to them. Waits {@link #LONGEST} at most. Event loop only.
 */
final class KnownMessagesWait {

    static final Duration LONGEST = Duration.ofSeconds(2);

    private final StartPoint known;
    private final Runnable task;
    private @Nullable Future<?> timer;
    private boolean isOver;

    /** @param known the ends of the logs */
    KnownMessagesWait(StartPoint known, Runnable task) {
        this.known = known;
        this.task = task;
    }

    void start(EventLoopDelivery loop, Channel channel) {
        timer = loop.schedule(LONGEST, () -> PortCall.run(this::end, channel));
    }

    boolean isReached(List<QueueSubscription> subscriptions) {
        for (Map.Entry<String, Long> end : known.marks().entrySet()) {
            for (QueueSubscription subscription : subscriptions) {
                if (subscription.nextPosition(end.getKey()) < end.getValue()) {
                    return false;
                }
            }
        }
        return true;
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
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
