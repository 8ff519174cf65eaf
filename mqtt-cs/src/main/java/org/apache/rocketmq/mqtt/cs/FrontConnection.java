// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.jspecify.annotations.Nullable;

/** A channel whose socket is in a front, so that it can continue at another gateway. Event loop only. */
public interface FrontConnection {
    /** What the last gateway has handed over; null for a new connection. To be called once: it frees the memory. */
    @Nullable
    Handover takeHandover();

    /** How long the front has held this new connection; zero if it has not had to wait. */
    Duration heldFor();

    /**
     * Gives the connection back to the front and closes this channel. The client still gets all that was written, and
     * the next gateway gets all that was not read.
     *
     * @param unread bytes that the pipeline has got and not handled, from the start of a packet; will be released
     */
    void handOver(Handover handover, ByteBuf unread);

    /** The session of {@link #takeHandover} runs. If it is handed over without this call, the gateway has declined it. */
    void resumed();

    /** The session does not follow a {@link MoveRequest#IF_EASY}. */
    void stays();

    /**
     * @param ticket only gateways understand it
     * @param patience how long the session waits for its next gateway
     */
    record Handover(Payload ticket, Duration patience) {}
}
