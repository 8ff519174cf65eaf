// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

/**
 * How long the disk of a member needs to store a small write.
 *
 * @param usualMillis the median of the last writes, or the time for which the disk hangs
 * @param worstMillis the longest of the last writes
 */
record DiskDelay(long usualMillis, long worstMillis, boolean hangs) {

    /** A hundred times what a healthy disk needs. Each CONNECT waits at least as long. */
    static final long SLOW_MILLIS = 500;

    private static final int FAR = 4;

    /** Of a member that does not measure its disk. It is neither slower nor faster than another. */
    static final DiskDelay UNKNOWN = new DiskDelay(0, Long.MAX_VALUE, false);

    /** Also true if the disk hangs. */
    boolean isSlow() {
        return usualMillis >= SLOW_MILLIS;
    }

    /** Compares with the worst write of the other disk, so that disks with the same trouble never differ by chance. */
    boolean isFarSlowerThan(DiskDelay other) {
        return isSlow() && usualMillis / FAR >= other.worstMillis;
    }
}
