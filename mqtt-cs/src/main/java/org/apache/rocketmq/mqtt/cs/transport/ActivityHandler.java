// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a slow client sends or reads, although no packet is complete. It is the first handler of the pipeline, so
 * that parts of TLS records count too. Has a timer only while the socket is full. Event loop only.
 */
public final class ActivityHandler extends ChannelDuplexHandler {
    /** Netty reports partial writes only to a special promise for each write, which fast clients would pay for too. */
    private static final long SAMPLE_MILLIS = 1_000;

    private final Consumer<LinkActivity> listener;
    private boolean sampling;

    public ActivityHandler(Consumer<LinkActivity> listener) {
        this.listener = listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        listener.accept(LinkActivity.SENDING);
        ctx.fireChannelRead(message);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        if (!sampling) {
            sampleIfFull(ctx.channel());
        }
    }

    /** A write that the socket takes at once proves nothing: that also happens on a dead link. */
    private void sampleIfFull(Channel channel) {
        Position before = Position.of(channel);
        sampling = before != null;
        if (before != null) {
            Timers.after(channel.eventLoop(), SAMPLE_MILLIS, () -> compare(channel, before)); // ends with the channel
        }
    }

    private void compare(Channel channel, Position before) {
        if (channel.isActive()) {
            if (!before.equals(Position.of(channel))) {
                listener.accept(LinkActivity.READING);
            }
            sampleIfFull(channel);
        }
    }

    /** The next byte that the socket must take. */
    private record Position(int bufferIdentity, int remainingBytes) {
        /** Null if no bytes wait. */
        static @Nullable Position of(Channel channel) {
            ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
            return unsent != null && unsent.current() instanceof ByteBuf bytes
                    ? new Position(System.identityHashCode(bytes), bytes.readableBytes())
                    : null;
        }
    }
}
