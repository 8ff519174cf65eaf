// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

/**
 * The log positions up to which a {@link SharedQueueReader} knows of messages, and has read them. An arrival cannot wait for
 * the {@link StepExecutor}: a thread that closes the reader must see it. Any thread reads; writing is guarded by this.
 */
final class ReadProgress {
    private volatile long readTo = -1;
    private volatile long latest = -1;
    private volatile long latestAnnounced = -1;
    private volatile int idleSweeps;
    private long unreadSinceNanos;

    /**
     * The queue has a message. Returns false if it was read already.
     *
     * @param isAnnounced in a notification or in the feed, and not only found by another reader
     */
    synchronized boolean arrived(long position, boolean isAnnounced, long nowNanos) {
        idleSweeps = 0;
        latestAnnounced = Math.max(latestAnnounced, isAnnounced ? position : -1);
        if (position <= readTo) {
            return false;
        }
        unreadSinceNanos = latest > readTo ? unreadSinceNanos : nowNanos;
        latest = Math.max(latest, position);
        return true;
    }

    /** @return nanoseconds since the oldest arrival that is read now; -1 if none was announced */
    synchronized long advanceTo(long position, long nowNanos) {
        long waited = latest > readTo ? nowNanos - unreadSinceNanos : -1;
        latest = Math.max(latest, position);
        readTo = Math.max(readTo, position);
        unreadSinceNanos = nowNanos;
        return waited;
    }

    /** The last message read; -1 if there is none. */
    long readTo() {
        return readTo;
    }

    /** The latest message that was read or has arrived; -1 if there is none. */
    long latest() {
        return latest;
    }

    long latestAnnounced() {
        return latestAnnounced;
    }

    /** The announced messages will not appear. */
    synchronized void forget() {
        latest = readTo;
    }

    synchronized void onWork() {
        idleSweeps = 0;
    }

    /** Counts a sweep, and returns how many have passed without work. */
    synchronized int countSweep(boolean isWorking) {
        idleSweeps = idleSweeps + (isWorking || latest > readTo ? 0 : 1);
        return idleSweeps;
    }

    int idleSweeps() {
        return idleSweeps;
    }
}
