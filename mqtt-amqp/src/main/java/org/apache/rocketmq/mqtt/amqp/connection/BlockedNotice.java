// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import com.rabbitmq.client.impl.AMQImpl;
import org.apache.rocketmq.mqtt.amqp.codec.FrameWriter;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;

/**
 * Tells a publisher that the gateway does not read from it. Short pauses are normal flow control, and are not told. Event
 * loop only.
 */
final class BlockedNotice {
    private static final int STALLED_TICKS = 1_000 / Heartbeat.TICK_MILLIS;

    private final InboundFlow inbound;
    private final FrameWriter writer;
    private final Gauge gauge;
    private final boolean isUnderstood;
    private int ticksWithoutCommand;
    private boolean isBlocked;

    BlockedNotice(InboundFlow inbound, FrameWriter writer, Gauge gauge, boolean isUnderstood) {
        this.inbound = inbound;
        this.writer = writer;
        this.gauge = gauge;
        this.isUnderstood = isUnderstood;
    }

    void commandRead() {
        ticksWithoutCommand = 0;
    }

    boolean isBlocked() {
        return isBlocked;
    }

    void tick() {
        ticksWithoutCommand = inbound.isThrottled() ? ticksWithoutCommand + 1 : 0;
        boolean isOverloaded = inbound.isHeldFor(HoldReason.OVERLOAD);
        boolean now = isOverloaded || ticksWithoutCommand >= STALLED_TICKS;
        if (now != isBlocked && isUnderstood) {
            String reason =
                    inbound.isHeldFor(HoldReason.RATE) ? "the publish rate is limited" : "messages wait to be stored";
            writer.send(
                    0,
                    now
                            ? new AMQImpl.Connection.Blocked(isOverloaded ? "the gateway is overloaded" : reason)
                            : new AMQImpl.Connection.Unblocked());
        }
        set(now);
    }

    private void set(boolean now) {
        gauge.add(Boolean.compare(now, isBlocked));
        isBlocked = now;
    }

    void close() {
        set(false);
    }
}
