// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

/** How many more light queues a broker can take. Ordered from the most room to the least. */
public enum LightQueueRoom {
    /** Each topic filter can have its own light queue. */
    AMPLE,
    /** Only the buckets and the reserve for busy filters still fit. */
    SCARCE,
    /** No further queue of a filter may be created. The buckets have their own part of the budget. */
    NONE;

    /** The light queues that filters and clients share. */
    public static final int BUCKETS = 4_096;

    /** Begins the names of the buckets. */
    public static final String BUCKET_PREFIX = "%LMQ%~s%";

    private static final int RESERVE = 2_000;

    /** @param free a broker's budget, less its queues that are no buckets */
    public static LightQueueRoom of(long free) {
        return free <= BUCKETS ? NONE : free <= BUCKETS + RESERVE ? SCARCE : AMPLE;
    }

    /** Whether operators are warned: a quarter more queues would make the room scarce. */
    public static boolean isRunningOut(long used, long budget) {
        return of(budget - used - used / 4) != AMPLE;
    }
}
