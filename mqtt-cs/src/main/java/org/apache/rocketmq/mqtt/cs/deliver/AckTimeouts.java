// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages that a connected receiver does not acknowledge in time.
 *
 * <p>Checks at a fixed interval. The messages of the last check time out if the client has acknowledged nothing since:
 * one to two intervals after its last acknowledgement. So a slow client that makes progress gets nothing twice. Only a
 * message that it skips, by acknowledging later ones, times out all the same, after {@value #MAX_SKIPPED_CHECKS}
 * intervals. Event loop only; ends with the session.
 */
final class AckTimeouts {

    /** High, because a worker with several threads finishes short jobs before a long one. */
    private static final int MAX_SKIPPED_CHECKS = 10;

    private final DeliveryContext context;
    private final Inflight inflight;
    private final Consumer<Delivery> onTimeout;
    private final Runnable onStall;

    private List<Delivery> lastCheck = List.of();
    private long acknowledgementsAtLastCheck;
    /** How many checks have found each skipped message, by packet id. */
    private Map<Integer, Integer> skipped = Map.of();

    private @Nullable Future<?> timer;

    /** @param onStall called after the time-outs of a check that found no acknowledgement at all */
    AckTimeouts(DeliveryContext context, Inflight inflight, Consumer<Delivery> onTimeout, Runnable onStall) {
        this.context = context;
        this.inflight = inflight;
        this.onTimeout = onTimeout;
        this.onStall = onStall;
    }

    /** To be called when a message is in flight. */
    void start() {
        if (timer == null && !context.isClosed()) {
            timer = context.schedule(context.loop.settings.retryAfter(), this::check);
        }
    }

    void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void check() {
        timer = null;
        List<Delivery> unchanged =
                lastCheck.stream().filter(inflight::isUnchanged).toList();
        if (inflight.acknowledgements() != acknowledgementsAtLastCheck) {
            checkSkipped(unchanged.stream().filter(inflight::isSkipped).toList());
        } else if (!unchanged.isEmpty() && !context.output.mayHaveUnreadAcknowledgements()) {
            skipped = Map.of();
            unchanged.forEach(onTimeout);
            onStall.run();
        }
        acknowledgementsAtLastCheck = inflight.acknowledgements();
        lastCheck = inflight.snapshot();
        if (!lastCheck.isEmpty()) {
            start();
        }
    }

    private void checkSkipped(List<Delivery> deliveries) {
        Map<Integer, Integer> before = skipped;
        skipped = deliveries.isEmpty() ? Map.of() : new HashMap<>();
        for (Delivery delivery : deliveries) {
            int checks = before.getOrDefault(delivery.packetId(), 0) + 1;
            if (checks < MAX_SKIPPED_CHECKS) {
                skipped.put(delivery.packetId(), checks);
            } else {
                onTimeout.accept(delivery);
            }
        }
    }
}
