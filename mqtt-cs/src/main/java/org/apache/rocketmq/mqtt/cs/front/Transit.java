// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.cs.FrontConnection.Handover;
import org.apache.rocketmq.mqtt.cs.codec.PacketBoundaries;
import org.apache.rocketmq.mqtt.cs.link.BufferLimit;
import org.apache.rocketmq.mqtt.cs.link.LinkFrame;
import org.apache.rocketmq.mqtt.cs.link.UnreadBytes;

/** What the front keeps of a connection while no gateway reads it. Event loop only. */
final class Transit {
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_BYTES_IF_SCARCE = 1 << 10;

    private static final Handover NEW_CONNECTION = new Handover(Payload.EMPTY, Duration.ZERO);

    final UnreadBytes unread;
    private final BufferLimit budget;
    private Handover handover = NEW_CONNECTION;

    Transit(BufferLimit budget, ByteBufAllocator allocator) {
        this.budget = budget;
        this.unread = new UnreadBytes(budget, allocator);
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

    /** Whether a new connection has sent nothing behind its CONNECT. */
    boolean hasOnlyConnect() {
        return !hasTicket() && new PacketBoundaries().pass(unread.peek(), 0) == unread.size();
    }

    boolean hasRoom() {
        return unread.size() < (budget.isScarce() ? MAX_BYTES_IF_SCARCE : MAX_BYTES);
    }

    void release() {
        budget.resize(handover.ticket().size(), 0);
        unread.take().release();
    }
}
