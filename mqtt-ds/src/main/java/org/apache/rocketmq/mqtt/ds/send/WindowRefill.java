// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/**
 * Decides whether a publisher's next burst waits for the messages that its acknowledgements are about to release. Without
 * that, a small window falls into two halves, each of which waits while the other is stored. The wait is a part of the
 * time that storing has taken, so there is none beside a near broker. Owned by a {@link PublisherSequence}.
 */
final class WindowRefill {

    static final long LONGEST_MILLIS = 20;

    /** After a wait in vain, so many steps have none. The publisher is far away, or its window is not full. */
    static final int STEPS_WITHOUT_WAIT = 16;

    private static final int PARTS_OF_STEP = 4;

    /** A shorter wait is lost in the inaccuracy of timers. */
    private static final long SHORTEST_MILLIS = 2;

    /** The number of waiting messages that ends the wait; 0 if there is none. */
    private int expected;

    private int stepsWithoutWait;
    private long waits;

    /**
     * A step is stored. Returns how long the next one waits at most, or 0.
     *
     * @param acknowledged the messages of that step that the publisher gets an answer for
     */
    long begin(int acknowledged, int waiting, long stepNanos) {
        long millis = Math.min(LONGEST_MILLIS, TimeUnit.NANOSECONDS.toMillis(stepNanos) / PARTS_OF_STEP);
        int window = Math.min(waiting + acknowledged, Reference.MOST);
        stepsWithoutWait = Math.max(0, stepsWithoutWait - 1);
        waits++;
        boolean pays = millis >= SHORTEST_MILLIS && window >= PublisherSequence.SMALLEST_BURST && waiting < window;
        expected = pays && stepsWithoutWait == 0 ? window : 0;
        return expected == 0 ? 0 : millis;
    }

    boolean isAwaited() {
        return expected > 0;
    }

    /** Whether so many waiting messages are all that the wait is for. */
    boolean isCompleteWith(int waiting) {
        return isAwaited() && waiting >= expected;
    }

    /** Ends the wait, because the expected messages have come. */
    void end() {
        expected = 0;
    }

    /** Returns what ends the present wait when its time is over. It has no effect on a later one. */
    Runnable timeOut(Runnable then) {
        long own = waits;
        return () -> {
            if (waits == own && isAwaited()) {
                expected = 0;
                stepsWithoutWait = STEPS_WITHOUT_WAIT + 1;
                then.run();
            }
        };
    }
}
