// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;

/** How many more light queues a broker can take. Ordered from the most room to the least. */
public enum LightQueueRoom {
    /** Each topic filter can have its own light queue. */
    AMPLE,
    /** Only the buckets and the reserve for busy filters still fit. */
    SCARCE,
    /** No further queue of a filter may be created. The buckets have their own part of the budget. */
    NONE;

    private static final int RESERVE = 2_000;

    /** @param free a broker's budget, less its queues that are no buckets */
    public static LightQueueRoom of(long free) {
        return free <= LmqNames.BUCKETS ? NONE : free <= LmqNames.BUCKETS + RESERVE ? SCARCE : AMPLE;
    }

    /** For the warning: why a budget that looks half empty is nearly used up. */
    public static String outlook(long used, long budget) {
        return of(budget - used) == AMPLE
                ? "quiet filters will share buckets when only " + (LmqNames.BUCKETS + RESERVE) + " are free"
                : "quiet filters share buckets now";
    }

    /** Whether operators are warned: a quarter more queues would make the room scarce. */
    public static boolean isRunningOut(long used, long budget) {
        return of(budget - used - used / 4) != AMPLE;
    }
}
