// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.util.concurrent.TimeUnit;

/**
 * How many CONNECTs one event loop works on at a time. A claim takes long for one of two reasons. If the members are far
 * away, more claims at a time get more done. If a processor or a disk is busy, they only wait longer, until their clients
 * give up. The fastest claim shows the distance, and the time beyond it shows the load. Event loop only.
 */
final class ConnectPermits {

    static final int MOST = 256;

    /** About the work for one claim. The permits need not cover more claims than fit into the distance. */
    private static final long CLAIM_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

    /** A claim waits for the log entry that is under way, and then for its own. The third is a margin for their work. */
    private static final int DISTANCES_OF_PROMPT_ANSWER = 3;

    /** Firmware may not wait longer for its CONNACK. */
    private static final long LONGEST_PROMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time, the distance may have grown, for example because a member in another zone leads. */
    private static final long DISTANCE_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private int count = ConnectQueue.PERMITS;
    private long distanceNanos = LONGEST_PROMPT_NANOS;
    private long measuredAtNanos;

    int count() {
        return count;
    }

    /**
     * Each prompt answer adds a permit, so their number doubles with each round. Each other answer takes one away.
     *
     * @param wasAlone whether no other claim of the loop was under way at its start. Only such a claim can show a longer
     *     distance: otherwise a long overload would come to look like one
     */
    void onAnswer(long afterNanos, boolean wasAlone, long nowNanos) {
        if (afterNanos < distanceNanos || (wasAlone && nowNanos - measuredAtNanos > DISTANCE_KEPT_NANOS)) {
            distanceNanos = afterNanos;
            measuredAtNanos = nowNanos;
        }
        boolean isPrompt = afterNanos <= Math.min(DISTANCES_OF_PROMPT_ANSWER * distanceNanos, LONGEST_PROMPT_NANOS);
        long useful = Math.min(distanceNanos / CLAIM_NANOS, MOST);
        count = (int) Math.max(ConnectQueue.PERMITS, Math.min(useful, count + (isPrompt ? 1 : -1)));
    }
}
