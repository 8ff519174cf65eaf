// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayDeque;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.jspecify.annotations.Nullable;

/** Decides which message source of a session delivers next. Event loop only; ends with the session. */
final class SourceScheduler {

    private final ArrayDeque<MessageSource> ready = new ArrayDeque<>(2);
    /** Sources that wait for a place in the in-flight window. */
    private final ArrayDeque<MessageSource> blocked = new ArrayDeque<>(2);

    /** Only the retained messages wait for memory. */
    private @Nullable MessageSource withoutMemory;

    private final Counter windowsFull;
    private boolean preferBlocked;
    private boolean isWindowFull;

    /** @param windowsFull counts how often a full window stops the delivery */
    SourceScheduler(Counter windowsFull) {
        this.windowsFull = windowsFull;
    }

    /**
     * Also takes a source that waits for the window: its new messages may not need it.
     *
     * @return false if the source is scheduled already
     */
    boolean add(MessageSource source) {
        if (source.scheduled && !(source.stopReason == StopReason.WINDOW_FULL && blocked.remove(source))) {
            return false;
        }
        source.scheduled = true;
        ready.add(source);
        return true;
    }

    /** Schedules a source again after it has delivered, unless it is idle. */
    void reschedule(MessageSource source) {
        if (source.stopReason == StopReason.YIELDED) {
            add(source);
        } else if (source.stopReason == StopReason.WINDOW_FULL && !source.scheduled) {
            source.scheduled = true;
            if (!isWindowFull) {
                isWindowFull = true;
                windowsFull.increment();
            }
            blocked.add(source);
        } else if (source.stopReason == StopReason.MEMORY_FULL) {
            withoutMemory = source;
        }
    }

    /**
     * The client has acknowledged a message, so the window has room again, and there may be memory.
     *
     * @return whether a source has waited for that
     */
    boolean windowMoved() {
        MessageSource next = withoutMemory;
        withoutMemory = null;
        return (next != null && add(next)) || !blocked.isEmpty();
    }

    boolean hasNext(boolean windowHasRoom) {
        return !ready.isEmpty() || (!blocked.isEmpty() && windowHasRoom);
    }

    /** Removes and returns the next source. Ready and blocked sources alternate while the window has room. */
    @Nullable
    MessageSource next(boolean windowHasRoom) {
        boolean fromBlocked = !blocked.isEmpty() && windowHasRoom && (preferBlocked || ready.isEmpty());
        preferBlocked = !fromBlocked;
        isWindowFull &= !windowHasRoom;
        MessageSource next = fromBlocked ? blocked.poll() : ready.poll();
        if (next != null) {
            next.scheduled = false;
        }
        return next;
    }
}
