// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The current pull of a {@link SharedQueueReader} and the announced messages that were not read yet. A broker can
 * forget a held pull, or miss a message just before it, so an overdue pull is replaced. The reader pauses between pulls
 * while subscribers get the messages from memory. Guarded by this.
 */
final class PullMonitor {

    private static final long FIRST_LIMIT_MILLIS = 300;

    /** Then the limit is longer than any held pull takes, so that reading ends if the message never appears. */
    private static final int MAX_DOUBLINGS = 7;

    private boolean reading;
    private boolean arrivedMeanwhile; // since the last message was read: an empty pull is followed by another
    private @Nullable Pull current;
    private boolean checkPlanned;
    private long checkNanos;
    private boolean paused;
    private boolean arrivedSincePull;
    private long latest = -1;
    private long latestUrgent = -1;
    private long readTo = -1;
    private long unreadSinceNanos;
    private int replacedPulls;
    private int idleSweeps;

    static final class Pull {
        /** Completes when the broker has no more work with it. */
        final CompletableFuture<Void> answered = new CompletableFuture<>();
    }

    /** What the reader must do after an arrival. */
    enum Next {
        NOTHING,
        PULL,
        /** Pull after a pause. */
        PAUSE
    }

    /** Begins a pull. It replaces the current one, whose result is then ignored. */
    synchronized Pull begin() {
        current = new Pull();
        arrivedSincePull = false;
        return current;
    }

    /** The next pull has waited behind others, which does not make it overdue. */
    synchronized void waited(long nanos, long nowNanos) {
        unreadSinceNanos += Math.min(nanos, nowNanos - unreadSinceNanos);
    }

    synchronized boolean isCurrent(Pull pull) {
        return current == pull;
    }

    /** @return false if the result of the pull must be ignored */
    synchronized boolean end(Pull pull) {
        boolean isCurrent = current == pull;
        if (isCurrent) {
            current = null;
        }
        return isCurrent;
    }

    /** @return false if no pull is under way */
    synchronized boolean cancel() {
        boolean isAny = current != null;
        current = null;
        return isAny;
    }

    /** @return true if the reader was idle; the caller must then start reading */
    synchronized boolean startIfIdle() {
        boolean wasIdle = !reading;
        idleSweeps = 0;
        reading = true;
        return wasIdle;
    }

    synchronized void countSweep() {
        idleSweeps += reading ? 0 : 1;
    }

    /** How many sweeps have passed since the reader stopped; 0 while it reads. */
    synchronized int idleSweeps() {
        return idleSweeps;
    }

    /** @return false if messages arrived meanwhile; the reader must then continue */
    synchronized boolean stop() {
        reading = arrivedMeanwhile;
        arrivedMeanwhile = false;
        return !reading;
    }

    /** @param urgent whether subscribers wait until the message is read */
    synchronized Next arrived(long position, boolean urgent, long nowNanos) {
        if (position != ArrivalListener.UNKNOWN) {
            if (position <= readTo) {
                return Next.NOTHING; // it was read before its arrival was announced
            }
            if (!isAnyUnread()) {
                unreadSinceNanos = nowNanos;
            }
            latest = Math.max(latest, position);
            latestUrgent = urgent ? Math.max(latestUrgent, position) : latestUrgent;
        }
        arrivedMeanwhile = reading;
        arrivedSincePull = true;
        if (startIfIdle()) {
            paused = !urgent;
            return urgent ? Next.PULL : Next.PAUSE;
        }
        return urgent && endPause(nowNanos) ? Next.PULL : Next.NOTHING;
    }

    /** Begins a pause after a pull, if subscribers got the latest message from memory and wait for no other. */
    synchronized boolean pause() {
        paused = latestUrgent <= readTo && latestUrgent < latest;
        return paused;
    }

    /** Begins a pause after a pull, unless subscribers wait for a message. */
    synchronized boolean rest() {
        paused = latestUrgent <= readTo;
        return paused;
    }

    /** Returns false if there is no pause; otherwise the caller must pull. */
    synchronized boolean endPause(long nowNanos) {
        boolean wasPaused = paused;
        paused = false;
        unreadSinceNanos = wasPaused ? nowNanos : unreadSinceNanos;
        return wasPaused;
    }

    /** @return nanoseconds since the oldest arrival that is read now; -1 if none was announced */
    synchronized long readTo(long position, long nowNanos) {
        long waited = isAnyUnread() ? nowNanos - unreadSinceNanos : -1;
        readTo = Math.max(readTo, position);
        unreadSinceNanos = nowNanos;
        replacedPulls = 0;
        arrivedMeanwhile = false;
        return waited;
    }

    /** Whether all announced messages are read, and nothing has arrived since the last pull began. */
    synchronized boolean isQuiet() {
        return !arrivedSincePull && !isAnyUnread();
    }

    synchronized boolean isAnyUnread() {
        return latest > readTo;
    }

    /** Log position of the last message read; -1 if there is none. */
    synchronized long readTo() {
        return readTo;
    }

    /** Log position of the latest message that was read or announced; -1 if there is none. */
    synchronized long latest() {
        return Math.max(latest, readTo);
    }

    synchronized void clear() {
        latest = readTo;
        latestUrgent = readTo;
        replacedPulls = 0;
    }

    /** @return milliseconds until {@link #replaceOverdue} must be called; -1 if it need not, or is planned in time */
    synchronized long planCheck(long nowNanos) {
        if (current == null || !isAnyUnread()) {
            return -1;
        }
        long inMillis = Math.max(1, overdueIn(nowNanos));
        // An earlier pull with a doubled limit may have planned a check that is too late for this one.
        if (checkPlanned && (checkNanos - nowNanos) / 1_000_000 < inMillis + FIRST_LIMIT_MILLIS) {
            return -1;
        }
        checkPlanned = true;
        checkNanos = nowNanos + inMillis * 1_000_000;
        return inMillis;
    }

    /** Runs the planned check. If it returns true, the pull is overdue, and the caller must begin another one. */
    synchronized boolean replaceOverdue(long nowNanos) {
        checkPlanned = false;
        if (current == null || !isAnyUnread() || overdueIn(nowNanos) > 0) {
            return false;
        }
        current = null;
        replacedPulls++;
        unreadSinceNanos = nowNanos;
        return true;
    }

    private long overdueIn(long nowNanos) {
        long waitedMillis = (nowNanos - unreadSinceNanos) / 1_000_000;
        return (FIRST_LIMIT_MILLIS << Math.min(replacedPulls, MAX_DOUBLINGS)) - waitedMillis;
    }
}
