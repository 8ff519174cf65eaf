// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the metadata that the will of a drained client must wait, so that a return to another gateway cancels the will.
 * The connection stays open until that is stored. Otherwise the client's next claim could reach the metadata first, and
 * make the will due at once. See {@code DrainedWillTest#closesWhenTheDelayIsStoredAndPublishesTheWillAfterIt}.
 *
 * <p>Event loop only; ends with the session.
 */
final class DrainedWill {
    private static final Logger LOG = LoggerFactory.getLogger(DrainedWill.class);

    private static final long LEASE_CHECK_MILLIS = 250;

    private static final Backoff PAUSES = new Backoff(200, 1_000);

    /** Completes when the metadata knows the delay, or never will. Never fails. */
    final CompletionStage<Void> stored;

    private boolean isWaiting = true;

    private DrainedWill(CompletionStage<Void> stored) {
        this.stored = stored;
    }

    /**
     * @param close runs later on the event loop, when the connection need not wait any longer
     * @return null if wills are not delayed
     */
    static @Nullable DrainedWill delay(NodeServices node, EventExecutor loop, Claim claim, Runnable close) {
        Duration delay = node.settings().restarts().willDelay();
        if (delay.isZero()) {
            return null;
        }
        DrainedWill will = new DrainedWill(Retry.on(loop, PAUSES)
                .run(failures -> node.sessions().delayWill(claim, delay))
                .exceptionally(fault -> {
                    LOG.warn("client={} its will is not delayed", claim.client(), fault);
                    return null;
                }));
        // A gateway must also stop without the metadata. Its wills then become due with its lease, as after a crash.
        // (DrainedWillTest#closesWithoutASureLeaseAndStillDelaysTheWill)
        Future<?> timer = loop.scheduleWithFixedDelay(
                () -> {
                    if (!node.ports().nodes().isLeaseSure()) {
                        will.stopWaiting(close);
                    }
                },
                LEASE_CHECK_MILLIS,
                LEASE_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
        CompletionStage<Void> _ = will.stored.thenRunAsync(
                () -> {
                    timer.cancel(false);
                    will.stopWaiting(close);
                },
                loop);
        return will;
    }

    boolean isWaiting() {
        return isWaiting;
    }

    private void stopWaiting(Runnable close) {
        if (isWaiting) {
            isWaiting = false;
            close.run();
        }
    }
}
