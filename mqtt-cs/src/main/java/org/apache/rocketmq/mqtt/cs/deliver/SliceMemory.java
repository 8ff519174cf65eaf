// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

/**
 * Limits the fetched messages that the sessions of one event loop keep while they cannot send them. Beyond the limit, a
 * session drops its messages and fetches them again. Event loop only.
 */
final class SliceMemory {

    private static final long LIMIT = 8 << 20;

    private long used;

    /** Keeps half of the limit for messages that are being fetched. */
    boolean hasRoomFor(long bytes) {
        return used + bytes <= LIMIT / 2;
    }

    /** @return false if there is no room */
    boolean reserve(long bytes) {
        boolean fits = used + bytes <= LIMIT;
        used += fits ? bytes : 0;
        return fits;
    }

    void release(long bytes) {
        used -= bytes;
    }
}
