// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Fingerprint;
import org.apache.rocketmq.mqtt.cs.deliver.position.SentAhead;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a {@link QueueDelivery} of a retry queue delivers a copy: when its retry delay has passed, unless the client has
 * acknowledged the message. Event loop only; ends with the subscription.
 */
final class RetriedCopies {

    /** Further copies are only compared when it is their turn. */
    private static final int MAX_KNOWN = SentAhead.MOST;

    private final DeliveryContext context;
    private final RetryQueue retries;
    private final Runnable onDue;

    /** The copies that wait, by log position. The queue may have dropped them from memory when they are acknowledged. */
    private final TreeMap<Long, Fingerprint> known = new TreeMap<>();

    private long knownUpTo;
    private long delayedOffset = -1;
    private long takenOffset = -1;
    private @Nullable Future<?> delay;

    /** @param onDue called when a delay has passed */
    RetriedCopies(DeliveryContext context, RetryQueue retries, Runnable onDue) {
        this.context = context;
        this.retries = retries;
        this.onDue = onDue;
    }

    /** Remembers the new copies in the queue. */
    void add(MessageWindow window) {
        for (long offset = window.firstFrom(knownUpTo); offset < window.end() && known.size() < MAX_KNOWN; offset++) {
            StoredMessage copy = window.get(offset);
            knownUpTo = copy.commitLogOffset() + 1;
            if (copy.isDeliverable()) {
                known.put(copy.commitLogOffset(), Fingerprint.of(copy.message()));
            }
        }
    }

    /**
     * Removes the copies whose messages the client has acknowledged, and returns their log positions.
     *
     * @param from the log position behind the copies that were delivered
     */
    List<Long> removeUnwanted(long from) {
        known.headMap(from).clear();
        List<Long> unwanted = new ArrayList<>(0);
        known.forEach((position, copy) -> {
            if (retries.isUnwanted(copy) && retries.remove(copy)) {
                unwanted.add(position);
            }
        });
        unwanted.forEach(known::remove);
        return unwanted;
    }

    /**
     * Starts the delay of the copy whose turn it is, unless that delay has begun.
     * See {@code AckTimeoutsTest#deliversFromTheRetryQueueAtOnceAfterAReconnect}.
     *
     * @param isOld whether the copy is from before the client connected again: then it has no delay of its own
     */
    void startDelay(StoredMessage copy, boolean isOld) {
        if (delayedOffset != copy.offset()) {
            delayedOffset = copy.offset();
            cancelDelay(); // that of a copy which was skipped
            waitFor(isOld ? Duration.ZERO : retries.retryDelay(copy));
        }
        if (delay == null) {
            waitFor(retries.catchUpDelay());
        }
    }

    boolean isDelayed() {
        return delay != null;
    }

    private void waitFor(Duration time) {
        if (!time.isZero()) {
            delay = context.schedule(time, () -> {
                delay = null;
                onDue.run();
            });
        }
    }

    /**
     * Takes a copy off those that the session expects, and returns whether the client has acknowledged its message. A
     * full window brings the same copy here again: that call takes nothing, and returns false.
     */
    boolean take(StoredMessage copy) {
        boolean isTaken = takenOffset == copy.offset();
        takenOffset = copy.offset();
        return !isTaken && retries.take(copy);
    }

    void cancelDelay() {
        Timers.cancel(delay);
        delay = null;
    }
}
