// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.Future;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.jspecify.annotations.Nullable;

/**
 * Lets the messages of one {@link BrokerMerge} wait for a broker that may only be restarting, and may have older ones. A
 * message that would expire meanwhile does not wait, and neither do those before it. Event loop only.
 */
final class RestartWait {
    /** Shorter than the {@linkplain Expiry#GRACE_MILLIS grace} of a message without a lifetime. */
    private static final Duration CHECK_PAUSE = Duration.ofSeconds(1);

    private final DeliveryContext context;
    private final Collection<QueueDelivery> queues;
    private final Runnable wake;
    private @Nullable String awaited;
    /** The log position of the last known message that cannot wait. */
    private long urgentUpTo = -1;

    private @Nullable Future<?> timer;

    /** @param queues those of the merge */
    RestartWait(DeliveryContext context, Collection<QueueDelivery> queues, Runnable wake) {
        this.context = context;
        this.queues = queues;
        this.wake = wake;
    }

    /** Returns whether the next message waits for that broker. */
    boolean begin(String broker, StoredMessage next) {
        if (next.commitLogOffset() <= urgentUpTo || Expiry.isBefore(next.message(), endMillis(broker))) {
            return false;
        }
        awaited = broker;
        if (timer == null) {
            timer = context.schedule(CHECK_PAUSE, this::check);
        }
        return true;
    }

    void end() {
        awaited = null;
    }

    @Nullable
    String awaited() {
        return awaited;
    }

    /** Whether a broker is expected back before a message expires that the merge has in memory. */
    boolean canAwait(String broker) {
        return context.loop.queues.restartLeft(broker).isPositive() && lastExpiring(broker) < 0;
    }

    /** Nothing else tells the merge that the time is over. */
    private void check() {
        timer = null;
        if (awaited != null) {
            urgentUpTo = Math.max(urgentUpTo, lastExpiring(awaited));
            wake.run();
        }
    }

    private long lastExpiring(String broker) {
        long endMillis = endMillis(broker);
        return queues.stream()
                .mapToLong(each -> each.lastExpiringBefore(endMillis))
                .max()
                .orElse(-1);
    }

    private long endMillis(String broker) {
        return context.loop.host.millis()
                + context.loop.queues.restartLeft(broker).toMillis();
    }

    void close() {
        Timers.cancel(timer);
    }
}
