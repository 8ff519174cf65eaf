// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a {@link QueueDelivery} of a retry queue delivers a copy: when its retry delay has passed, unless the client has
 * acknowledged the message. Event loop only; ends with the subscription.
 */
final class RetriedCopies {

    private final DeliveryContext context;
    private final RetryQueue retries;
    private final Runnable onDue;
    private long delayedOffset = -1;
    private long checkedOffset = -1;
    private @Nullable Future<?> delay;

    /** @param onDue called when a delay has passed */
    RetriedCopies(DeliveryContext context, RetryQueue retries, Runnable onDue) {
        this.context = context;
        this.retries = retries;
        this.onDue = onDue;
    }

    /** @param isOld whether the copy is from before the client connected again: then it has no delay of its own */
    boolean mustWait(StoredMessage copy, boolean isOld) {
        if (delayedOffset != copy.offset()) {
            delayedOffset = copy.offset();
            waitFor(isOld ? Duration.ZERO : retries.retryDelay(copy));
        }
        if (delay == null) {
            waitFor(retries.catchUpDelay());
        }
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

    /** Whether the client has acknowledged the message of a copy. A full window brings it here again: false then. */
    boolean isAcknowledged(StoredMessage copy) {
        boolean isChecked = checkedOffset == copy.offset();
        checkedOffset = copy.offset();
        return !isChecked && retries.isAcknowledged(copy);
    }

    void close() {
        if (delay != null) {
            delay.cancel(false);
        }
    }
}
