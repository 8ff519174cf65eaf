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

    private final SessionDelivery session;
    private final QueueDelivery source;
    private long delayedOffset = -1;
    private long checkedOffset = -1;
    private @Nullable Future<?> delay;

    RetriedCopies(SessionDelivery session, QueueDelivery source) {
        this.session = session;
        this.source = source;
    }

    /** Whether a copy must wait. Those from before the client connected again need not. */
    boolean mustWait(StoredMessage copy) {
        if (delayedOffset != copy.offset()) {
            delayedOffset = copy.offset();
            boolean isOld = source.subscription.mayBeOfAbsence(copy, source.broker());
            waitFor(isOld ? Duration.ZERO : session.ackTimeouts.retryDelay(copy));
        }
        if (delay == null) {
            waitFor(session.ackTimeouts.catchUpDelay());
        }
        return delay != null;
    }

    private void waitFor(Duration time) {
        if (!time.isZero()) {
            delay = session.loop.schedule(time, () -> {
                delay = null;
                source.onReady();
            });
        }
    }

    /** Whether the client has acknowledged the message of a copy. A full window brings it here again: false then. */
    boolean isAcknowledged(StoredMessage copy) {
        boolean isChecked = checkedOffset == copy.offset();
        checkedOffset = copy.offset();
        return !isChecked && session.ackTimeouts.isAcknowledged(copy);
    }

    void close() {
        if (delay != null) {
            delay.cancel(false);
        }
    }
}
