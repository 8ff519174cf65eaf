// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Arrays;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.link.LinkFrame;
import org.apache.rocketmq.mqtt.cs.link.MemoryBudget;
import org.apache.rocketmq.mqtt.cs.link.UnreadBytes;

/** What the front keeps of a connection while no gateway reads it. Event loop only. */
final class Transit {
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_BYTES_IF_SCARCE = 1 << 10;
    private static final int PINGRESP = 0xD000;
    private static final long SHORT_MOVE_NANOS = Duration.ofMillis(300).toNanos();
    private static final Handover NEW_CONNECTION = new Handover(Payload.EMPTY, Duration.ZERO);

    final UnreadBytes unread;
    private final MemoryBudget budget;
    private final PingFilter pings = new PingFilter();
    private Handover handover = NEW_CONNECTION;

    Transit(MemoryBudget budget) {
        this.budget = budget;
        this.unread = new UnreadBytes(budget);
    }

    /** Takes what the gateway has given back. Returns false if the budget is exceeded. */
    boolean add(LinkFrame.Left left) {
        handover = left.handover();
        return budget.resize(0, handover.ticket().size()) && unread.prepend(left.unread());
    }

    Handover handover() {
        return handover;
    }

    boolean hasTicket() {
        return !handover.ticket().isEmpty();
    }

    /** Whether a new connection has sent its CONNECT and nothing else. */
    boolean hasOnlyConnect() {
        return !hasTicket() && PingFilter.sizeAt(unread.peek(), 0) == unread.size();
    }

    boolean hasRoom() {
        return unread.size() < (budget.isScarce() ? MAX_BYTES_IF_SCARCE : MAX_BYTES);
    }

    /** In a short move the next gateway answers, so that PINGRESP keeps its order with other answers. */
    boolean answersPings(long nanosLeft) {
        return hasTicket() && handover.patience().toNanos() - nanosLeft > SHORT_MOVE_NANOS;
    }

    /** Removes each PINGREQ, and returns the answers [MQTT-3.12.4-1]. They need no release. */
    ByteBuf answerPings() {
        int[] answers = new int[pings.removeFrom(unread.peek())];
        Arrays.fill(answers, PINGRESP);
        return Unpooled.copyShort(answers);
    }

    void release() {
        budget.resize(handover.ticket().size(), 0);
        unread.take().release();
    }
}
