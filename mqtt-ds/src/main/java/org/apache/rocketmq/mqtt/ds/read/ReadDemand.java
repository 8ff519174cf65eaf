// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.function.BooleanSupplier;

/**
 * What a {@link SharedQueueReader} has yet to read, and whether a thread is at it. A method that returns true makes its
 * caller the owner of the reader, until {@link #endTurn}. All positions are in the commit log. Guarded by this.
 */
final class ReadDemand {

    private static final long NONE = -1;

    private boolean isOwned;
    /** Changes with each owner, which makes the timer of a pause void. */
    private long turn;

    private long readTo = NONE;
    /** The latest message that is known to be in the queue. */
    private long latest = NONE;
    /** The same without those that only other readers have found. */
    private long latestAnnounced = NONE;
    /** The latest message that the feed does not bring. */
    private long wanted = NONE;
    /** Whether the queue must be read to its end, by a pull that has not begun yet. */
    private boolean isCheckDue;

    private boolean awaitsFeed;
    private long unreadSinceNanos;
    private int idleSweeps;

    /** What follows a turn. */
    enum Next {
        /** The turn goes on. */
        PULL,
        /** A wanted message is missing. See {@link #endPause}. */
        PAUSE,
        NOTHING
    }

    /** The queue has a message. Returns false if it was read already. */
    synchronized boolean arrived(long position, long nowNanos) {
        idleSweeps = 0;
        if (position <= readTo) {
            return false;
        }
        unreadSinceNanos = latest > readTo ? unreadSinceNanos : nowNanos;
        latest = Math.max(latest, position);
        return true;
    }

    /** Like {@link #arrived}, for a message in a notification or in the feed. */
    synchronized boolean announced(long position, long nowNanos) {
        latestAnnounced = Math.max(latestAnnounced, position);
        return arrived(position, nowNanos);
    }

    synchronized long latestAnnounced() {
        return latestAnnounced;
    }

    /** Returns whether the caller has to tell the feed. The reader waits there for one message at a time. */
    synchronized boolean awaitFeed() {
        boolean isFirst = !awaitsFeed;
        awaitsFeed = true;
        return isFirst;
    }

    /** The wait for a message has ended. Returns the position of the next one to wait for; -1 if there is none. */
    synchronized long endWaitForFeed(long position) {
        awaitsFeed = latest > Math.max(position, Math.max(readTo, wanted));
        return awaitsFeed ? latest : NONE;
    }

    /**
     * A message has to be pulled.
     *
     * @param isUrgent whether it is worth the end of a pause
     */
    synchronized boolean want(long position, boolean isUrgent) {
        boolean isPaused = wanted > readTo;
        add(position);
        return position > readTo && (isUrgent || !isPaused) && begin();
    }

    /** Like {@link #want}, for the owner. */
    synchronized void add(long position) {
        wanted = Math.max(wanted, position);
    }

    /** The queue may have messages that were not announced. */
    synchronized boolean check() {
        isCheckDue = true;
        return begin();
    }

    synchronized boolean begin() {
        idleSweeps = 0;
        if (isOwned) {
            return false;
        }
        isOwned = true;
        turn++;
        return true;
    }

    /** The owner sends a request. Returns whether it is the beginning of a check. */
    synchronized boolean takeCheck() {
        boolean wasDue = isCheckDue;
        isCheckDue = false;
        return wasDue;
    }

    /** @return nanoseconds since the oldest arrival that is read now; -1 if none was announced */
    synchronized long readTo(long position, long nowNanos) {
        long waited = latest > readTo ? nowNanos - unreadSinceNanos : -1;
        readTo = Math.max(readTo, position);
        unreadSinceNanos = nowNanos;
        return waited;
    }

    /** The last message read; -1 if there is none. */
    synchronized long readTo() {
        return readTo;
    }

    /** The latest message that was read or announced; -1 if there is none. */
    synchronized long latest() {
        return Math.max(latest, readTo);
    }

    /** -1 if no message has to be pulled. */
    synchronized long wanted() {
        return wanted > readTo ? wanted : NONE;
    }

    /** The announced messages will not appear. */
    synchronized void forget() {
        latest = readTo;
        wanted = readTo;
    }

    /** @param isUrgent whether a wanted message must not wait. It is asked last, so that no arrival falls in between */
    synchronized Next endTurn(BooleanSupplier isUrgent) {
        if (isCheckDue || (wanted > readTo && isUrgent.getAsBoolean())) {
            return Next.PULL;
        }
        isOwned = false;
        return wanted > readTo ? Next.PAUSE : Next.NOTHING;
    }

    /** For the owner: the value for {@link #endPause}. */
    synchronized long turn() {
        return turn;
    }

    /** @param after the turn that the pause has followed */
    synchronized boolean endPause(long after) {
        return turn == after && begin();
    }

    /** Counts a sweep, and returns how many have passed without work. */
    synchronized int countSweep() {
        idleSweeps += isOwned || latest > readTo ? 0 : 1;
        return idleSweeps;
    }

    synchronized int idleSweeps() {
        return idleSweeps;
    }
}
