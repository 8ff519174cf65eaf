// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.EnumSet;
import java.util.Set;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the packets of a client on, as fast as its {@link InboundFlow} allows. A subclass knows their format.
 *
 * <p>Owns the undecoded bytes: at most one packet of the maximum size and those of one read. Event loop only; lives as
 * long as the connection.
 */
public abstract class InboundDecoder extends ChannelInboundHandlerAdapter implements InboundFlow {
    private static final Logger LOG = LoggerFactory.getLogger(InboundDecoder.class);

    /** A larger buffer has grown for one packet, and must not stay for the first bytes of the next. */
    private static final int MAX_KEPT_CAPACITY = 128 << 10;

    private final Channel channel;
    private final IncompletePackets incompletePackets;
    private final Set<HoldReason> holds = EnumSet.noneOf(HoldReason.class);
    private @Nullable ByteBuf buffer;
    private @Nullable PublishTurns turns;
    private boolean decoding;
    private boolean draining;
    private boolean finished;

    /** The client has shut down its output; the gateway's side stays open until all packets are handled. */
    private boolean inputEnded;

    private boolean isBroken;

    public enum Event {
        /** The socket is at a front, and the end of the input that follows is no orderly close. */
        SOCKET_BROKEN
    }

    protected InboundDecoder(Channel channel, IncompletePackets incompletePackets) {
        this.channel = channel;
        this.incompletePackets = incompletePackets;
    }

    /** Reads what the next handler gets next; null if it needs further bytes. */
    protected abstract @Nullable Object next(ByteBuf in);

    /** Bytes that {@link #next} has read and keeps, because their packet is incomplete. */
    protected int keptBytes() {
        return 0;
    }

    /** The whole size of the incomplete packet, if its client may wait for memory; otherwise 0. */
    protected int awaitedSize() {
        return 0;
    }

    /** Whether the next packet in the bytes begins a message. */
    protected boolean beginsMessage(ByteBuf in) {
        return false;
    }

    @Override
    public void waitFor(PublishTurns ofLoop) {
        turns = ofLoop;
    }

    /** Ignores all further bytes. */
    protected final void finish() {
        finished = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (buffer != null && buffer.refCnt() == 1 && !buffer.isReadOnly()) { // the cumulator copies the others
            buffer.discardSomeReadBytes(); // reads that never end with a packet would let the buffer grow
        }
        buffer = buffer == null ? bytes : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ctx.alloc(), buffer, bytes);
        decode(ctx);
    }

    /**
     * A client may send packets and shut down its output before it gets the CONNACK (section 3.1.4). These packets wait
     * for the CONNACK. The next handler gets this event after the last packet.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            endInput(ctx);
        } else if (event == Event.SOCKET_BROKEN) {
            isBroken |= !inputEnded;
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** Still handles the packets received before the connection broke. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        isBroken |= !inputEnded && fault instanceof IOException; // after a failed write, a read finds no error
        if (isFailedWrite(fault)) { // the socket may still have packets, and a read finds their end
            LOG.debug("remote={} write failed: {}", channel.remoteAddress(), fault.toString());
        } else if (fault instanceof IOException) {
            LOG.debug("remote={} connection broken: {}", channel.remoteAddress(), fault.toString());

            endInput(ctx);
        } else {
            ctx.fireExceptionCaught(fault);
        }
    }

    private boolean isFailedWrite(Throwable fault) {
        return fault instanceof ChannelOutputShutdownException
                || (fault instanceof ClosedChannelException && channel.isActive());
    }

    private void endInput(ChannelHandlerContext ctx) {
        if (!inputEnded) {
            inputEnded = true;
            holds.remove(HoldReason.TURN);
            // a failed write must not close the channel before all packets are handled
            channel.config().setAutoClose(false);
            if (isHeldFor(HoldReason.MOVING) || (isHeldFor(HoldReason.CONNECTING) && buffer != null)) {
                reportIncomplete();
            } else {
                drain(ctx);
            }
        }
    }

    private void drainBuffer() {
        ChannelHandlerContext ctx = channel.pipeline().context(this);
        if (ctx != null) {
            drain(ctx);
        }
    }

    private void drain(ChannelHandlerContext ctx) {
        draining = true;
        decode(ctx);
        ctx.fireChannelReadComplete();
        ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    /** Still handles the packets received before the connection ended, if the client has a session. */
    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        holds.remove(HoldReason.TURN);
        draining = !isHeldFor(HoldReason.CONNECTING) && !isHeldFor(HoldReason.MOVING);
        decode(ctx);
        finished = true;
        releaseBuffer();
        incompletePackets.remove(this);
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        finished = true;
        releaseBuffer();
        incompletePackets.remove(this);
    }

    @Override
    public void hold(HoldReason reason) {
        assert channel.eventLoop().inEventLoop();
        holds.add(reason);
        if (!draining || reason == HoldReason.CLOSING) {
            channel.config().setAutoRead(false);
        }
    }

    @Override
    public void ignoreHolds() {
        assert channel.eventLoop().inEventLoop();
        release(HoldReason.TURN);
        draining = true;
        if (!inputEnded && !holds.isEmpty() && !holds.contains(HoldReason.CLOSING)) {
            channel.config().setAutoRead(true);
            channel.eventLoop().execute(this::decodeBuffer);
        }
    }

    @Override
    public void release(HoldReason reason) {
        assert channel.eventLoop().inEventLoop();
        if (!holds.remove(reason)) {
            return;
        }
        if (inputEnded) {
            if (reason == HoldReason.CONNECTING || reason == HoldReason.MOVING) {
                channel.eventLoop().execute(this::drainBuffer);
            }
        } else if (!arePacketsHeld() && channel.isActive()) {
            channel.config().setAutoRead(holds.isEmpty());
            if (buffer != null) {
                channel.eventLoop().execute(this::decodeBuffer);
            }
        }
    }

    @Override
    public boolean isHeldFor(HoldReason reason) {
        return holds.contains(reason);
    }

    @Override
    public boolean isBroken() {
        return isBroken;
    }

    /** Whether the last packets are being handled, so that a hold has no effect. */
    public boolean isEnding() {
        return inputEnded || draining || finished;
    }

    public boolean ignoresHolds() {
        return draining;
    }

    /** Ends the decoding. The caller must release the result, which begins with the next packet. */
    public ByteBuf takeUnread() {
        ByteBuf unread = buffer == null ? Unpooled.EMPTY_BUFFER : buffer;
        buffer = null;
        finished = true;
        return unread;
    }

    /** The end of the connection is reported only after these bytes. */
    public boolean hasUnread() {
        return buffer != null;
    }

    /** Decodes at once, so that the packets count for this turn. */
    void takeTurn() {
        if (holds.remove(HoldReason.TURN) && !finished) {
            decodeBuffer();
            if (holds.isEmpty() && !finished) {
                channel.config().setAutoRead(true);
            }
        }
    }

    private boolean mustWaitForTurn(ByteBuf in) {
        boolean waits = turns != null && !draining && beginsMessage(in) && !turns.tryTake(this);
        if (waits) {
            hold(HoldReason.TURN);
        }
        return waits;
    }

    private void decodeBuffer() {
        ChannelHandlerContext ctx = channel.pipeline().context(this);
        if (ctx != null && buffer != null) {
            decode(ctx);
            ctx.fireChannelReadComplete();
        }
    }

    private void decode(ChannelHandlerContext ctx) {
        if (decoding) {
            return; // a handler has called release: the loop below continues
        }
        decoding = true;
        try {
            while (canDecode() && buffer != null && !mustWaitForTurn(buffer)) {
                Object next = next(buffer);
                if (next == null) {
                    break;
                }
                incompletePackets.remove(this);
                ctx.fireChannelRead(next);
            }
        } finally {
            decoding = false;
            if (finished || (buffer != null && !buffer.isReadable())) {
                releaseBuffer();
            } else if (buffer != null
                    && buffer.capacity() > MAX_KEPT_CAPACITY
                    && buffer.readerIndex() > buffer.readableBytes()) {
                ByteBuf rest = ctx.alloc().buffer(buffer.readableBytes()).writeBytes(buffer);
                buffer.release();
                buffer = rest;
            }
        }
        reportIncomplete();
    }

    private void reportIncomplete() {
        int size = (buffer == null ? 0 : buffer.capacity()) + keptBytes();
        boolean awaitsConnAck = inputEnded && !finished && isHeldFor(HoldReason.CONNECTING);
        if (buffer != null && awaitedSize() > IncompletePackets.SMALL) {
            int capacity = channel.alloc().calculateNewCapacity(awaitedSize(), Integer.MAX_VALUE);

            incompletePackets.uploads.add(this, capacity, buffer.readableBytes(), channel.eventLoop());
            incompletePackets.add(this, isHeldFor(HoldReason.UPLOADS) ? size : 0); // what it has read before its turn
        } else if (size > 0 && (isReading() || awaitsConnAck)) {
            incompletePackets.add(this, size);
        } else {
            incompletePackets.remove(this);
        }
    }

    /** Reports the incomplete packet later, since another decoder of this event loop is running. */
    void closeIncomplete() {
        finished = true;
        releaseBuffer();
        PortCall.execute(channel.eventLoop(), () -> {
            ChannelHandlerContext ctx = channel.pipeline().context(this);
            if (ctx != null) {
                ctx.fireChannelRead(new Fault(Fault.Kind.INCOMPLETE, "too much memory in incomplete packets"));
            }
        });
    }

    private boolean canDecode() {
        return isReading() || (!finished && !arePacketsHeld());
    }

    private boolean isReading() {
        return !finished && (holds.isEmpty() || (draining && !holds.contains(HoldReason.CLOSING)));
    }

    private boolean arePacketsHeld() {
        return holds.size() > (holds.contains(HoldReason.OVERLOAD_OF_SOCKET) ? 1 : 0);
    }

    private void releaseBuffer() {
        if (buffer != null && !decoding) {
            buffer.release();
            buffer = null;
        }
    }
}
