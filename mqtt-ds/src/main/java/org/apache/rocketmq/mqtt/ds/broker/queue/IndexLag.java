// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Whether the consume queues of one broker follow its commit log. It waits for one stored message at a time, and
 * decides only from answers, so a broker that is silent or paused does not count as stalled. The thread of the index checks owns it; others leave their latest message, and read the verdict.
 */
public final class IndexLag {

    /** A shorter lag is usual under load, and is worth no request for the broker's progress. */
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long STALLED_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500); // within the first pause
    private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The progress can cost RocketMQ 5 its runtime info. */
    private static final Backoff PROGRESS_PAUSES = new Backoff(3_000, 30_000);

    private static final long UNKNOWN = -1;

    /** A message in the commit log. Without a topic, only the broker's progress shows that it is indexed. */
    public record Target(long position, @Nullable String topic, int queueId, long queueOffset, long storedAtNanos) {
        public Target(long position, long storedAtNanos) {
            this(position, null, 0, UNKNOWN, storedAtNanos);
        }
    }

    private final AtomicReference<@Nullable Target> latest = new AtomicReference<>();
    private @Nullable Target awaited;
    private long waitedNanos; // for the awaited message, until the last answer without it
    private long queueEnd = UNKNOWN;
    private long indexedTo = UNKNOWN;
    private long movedAtNanos;
    private long progressDueNanos;
    private int progressRequests; // since a queue last showed a message
    private volatile long lagNanos;
    private volatile boolean isStalled;

    /** Any thread: this runs for each stored message. */
    public void stored(Target message) {
        latest.set(message);
    }

    /** The message that the index has to reach next; null if it has all. */
    public @Nullable Target target() {
        if (awaited == null) {
            awaitLatest();
        }
        if (awaited == null) {
            lagNanos = 0;
        }
        return awaited;
    }

    private void awaitLatest() {
        Target next = latest.getAndSet(null);
        if (next != null) {
            awaited = next;
            waitedNanos = 0;
            queueEnd = UNKNOWN;
            indexedTo = UNKNOWN;
            movedAtNanos = next.storedAtNanos();
        }
    }

    /** The broker has told the end of the target's queue. */
    public void queueEndsAt(long end, long askedAtNanos) {
        if (awaited == null) {
            return;
        }
        if (end > awaited.queueOffset()) {
            progressRequests = 0;
            reached();
            return;
        }
        if (queueEnd != UNKNOWN && end > queueEnd) {
            indexedTo = UNKNOWN;
            movedAtNanos = askedAtNanos;
        }
        queueEnd = end;
        missed(awaited, askedAtNanos);
    }

    /** Whether to ask for the progress now: the messages before the target may be those of other topics. */
    public boolean startsProgressRequest(long nowNanos) {
        if (awaited == null
                || nowNanos - movedAtNanos < OVERDUE_NANOS
                || (progressRequests > 0 && nowNanos - progressDueNanos < 0)) {
            return false;
        }
        progressDueNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(PROGRESS_PAUSES.pauseMillis(progressRequests++));
        return true;
    }

    /** The broker has told the log position before which all messages are indexed. */
    public void indexedTo(long position, long askedAtNanos) {
        if (awaited == null || askedAtNanos - movedAtNanos < 0) {
            return;
        }
        if (position > awaited.position()) {
            reached();
            return;
        }
        missed(awaited, askedAtNanos);
        if (indexedTo == UNKNOWN && askedAtNanos - movedAtNanos < OVERDUE_NANOS) {
            return; // log checks and searches get the progress too, and must not bring the verdict forward
        }
        if (position > indexedTo) { // brokers compute it from two figures, so it can be too low
            indexedTo = position;
            movedAtNanos = askedAtNanos;
        } else if (!isStalled && askedAtNanos - movedAtNanos >= STALLED_NANOS) {
            // A broker that cannot create a light queue skips it after 30 s. Such a step does not end the stall.
            isStalled = true;
            awaitLatest();
        }
    }

    private void missed(Target target, long askedAtNanos) {
        waitedNanos = Math.max(waitedNanos, askedAtNanos - target.storedAtNanos());
        lagNanos = Math.max(lagNanos, waitedNanos);
    }

    /** The target is indexed, or the broker has lost it. */
    public void reached() {
        awaited = null;
        lagNanos = waitedNanos;
        isStalled = false;
    }

    /** Whether the index has stood still, and has not yet reached the messages that were stored until then. */
    public boolean isStalled() {
        return isStalled;
    }

    public boolean isBehind() {
        return lagNanos >= BEHIND_NANOS;
    }

    public long lagMillis() {
        return TimeUnit.NANOSECONDS.toMillis(lagNanos);
    }
}
