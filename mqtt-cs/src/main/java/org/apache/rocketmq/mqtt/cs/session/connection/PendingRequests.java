// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import java.util.ArrayDeque;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;

/**
 * Counts the requests of one client that the gateway has not answered, and their bytes. At either limit, the gateway
 * stops reading from the client until half of it is free. Event loop only.
 * See {@code PublishFlowTest#readsAgainWhenHalfIsAnswered}.
 */
public final class PendingRequests {

    private final InboundFlow inbound;
    private final OfLoop all;
    private final int maxCount;
    private final int maxBytes;
    private final Runnable onFull;
    private final Runnable onEmpty;
    private int count;
    private long bytes;

    /**
     * The bytes of all clients of one event loop. At the limit, the gateway stops reading from clients that send more.
     * See {@code PublishFlowTest#stopsReadingFromAllPublishersAtTheLimitOfTheLoop}.
     */
    public static final class OfLoop {
        private final long limit;
        private long bytes;
        private final ArrayDeque<InboundFlow> held = new ArrayDeque<>();

        public OfLoop(ConnectSettings settings) {
            this.limit = Math.max(1, settings.maxUnansweredBytesOfNode() / settings.eventLoops());
        }

        private void add(InboundFlow client, long added) {
            bytes += added;
            if (bytes >= limit && !client.isHeldFor(HoldReason.LOOP_FULL)) {
                client.hold(HoldReason.LOOP_FULL);
                held.add(client);
            }
        }

        private void remove(long removed) {
            bytes -= removed;
            while (bytes <= limit / 2 && !held.isEmpty()) {
                held.remove().release(HoldReason.LOOP_FULL);
            }
        }
    }

    public PendingRequests(
            InboundFlow inbound,
            OfLoop all,
            ConnectSettings settings,
            boolean hasReceiveMaximum,
            Runnable onFull,
            Runnable onEmpty) {
        this.inbound = inbound;
        this.all = all;
        // With a Receive Maximum up to the limit, other packets are read while the quota is used up [MQTT5-4.9.0-3].
        // (FlowControl5ConformanceTest#readsOtherPacketsWhileAllMessagesOfTheClientAreUnanswered_MQTT5_4_9_0_3)
        this.maxCount = (hasReceiveMaximum ? 2 : 1) * settings.maxUnansweredPublishes();
        this.maxBytes = settings.maxUnansweredBytes();
        this.onFull = onFull;
        this.onEmpty = onEmpty;
    }

    public void add(int size) {
        count++;
        bytes += size;
        all.add(inbound, size);
        if ((count >= maxCount || bytes >= maxBytes) && !inbound.isHeldFor(HoldReason.UNANSWERED)) {
            inbound.hold(HoldReason.UNANSWERED);
            onFull.run();
        }
    }

    public void answered(int size) {
        count--;
        bytes -= size;
        all.remove(size);
        if (count <= maxCount / 2 && bytes <= maxBytes / 2) {
            inbound.release(HoldReason.UNANSWERED);
        }
        if (count == 0) {
            onEmpty.run();
        }
    }

    public boolean isEmpty() {
        return count == 0;
    }
}
