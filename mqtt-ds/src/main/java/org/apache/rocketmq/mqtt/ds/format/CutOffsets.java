// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

/** Releases before format 6 stored only the lower 50 bits of an offset in the commit log. */
public final class CutOffsets {

    private static final long RANGE = 1L << 50;

    private CutOffsets() {}

    /**
     * The whole offset. One that is whole already stays as it is.
     *
     * @param near an offset that is less than 2^50 bytes after the wanted one, or equal to it
     */
    public static long restore(long stored, long near) {
        return stored < 0 || stored >= RANGE || near < stored ? stored : near - (near - stored) % RANGE;
    }
}
