// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.internal.PlatformDependent;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.cs.PortCall;

/**
 * Counts the bytes that one socket has not taken for the memory budget, and lowers the socket's water marks as the budget
 * fills. Event loop only; ends with the connection.
 */
final class SocketBacklog {
    private final Channel channel;
    private final MemoryBudget budget;
    private final WriteBufferWaterMark configured;
    private final Runnable onWritten;
    private long counted;
    private boolean isWatched;

    /** @param onWritten called when the socket has taken the counted bytes */
    SocketBacklog(Channel channel, MemoryBudget budget, Runnable onWritten) {
        this.channel = channel;
        this.budget = budget;
        this.configured = channel.config().getWriteBufferWaterMark();
        this.onWritten = onWritten;
    }

    /** Returns how many bytes the connection may have in buffers now. */
    long adjustLimit() {
        long allowance = Long.highestOneBit(budget.allowance(Use.SOCKETS)); // rounded, so that it rarely changes
        int high = (int) Math.min(configured.high(), allowance);
        if (high != channel.config().getWriteBufferHighWaterMark()) {
            channel.config()
                    .setWriteBufferWaterMark(
                            high == configured.high()
                                    ? configured
                                    : new WriteBufferWaterMark(Math.min(configured.low(), high / 2), high));
        }
        return allowance;
    }

    boolean isEmpty() {
        return pendingBytes() == 0;
    }

    private long pendingBytes() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    /**
     * To be called after a flush.
     *
     * @param queued bytes of packets that are not passed to the socket yet
     * @return false if the connection must be closed, because the buffers of all are about to use up the direct memory
     */
    boolean count(long queued) {
        long pending = pendingBytes();
        long growth = pending + queued - counted;
        counted += growth;
        budget.add(Use.SOCKETS, growth);
        if (pending > 0 && !isWatched) {
            isWatched = true;
            // An empty write before TLS and WebSocket tells when the socket has taken the earlier ones.
            channel.pipeline()
                    .firstContext()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(done -> PortCall.execute(channel.eventLoop(), this::written));
        }
        if (growth <= 0) {
            return true;
        }
        budget.trim();
        return budget.used(Use.SOCKETS) < PlatformDependent.maxDirectMemory() / 2;
    }

    private void written() {
        isWatched = false;
        onWritten.run();
    }

    void close() {
        budget.add(Use.SOCKETS, -counted);
        counted = 0;
    }
}
