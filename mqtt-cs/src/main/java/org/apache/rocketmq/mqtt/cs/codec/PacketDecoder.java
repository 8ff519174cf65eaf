// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import io.netty.buffer.ByteBuf;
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
import org.apache.rocketmq.mqtt.cs.codec.Packet.Connect;
import org.apache.rocketmq.mqtt.cs.codec.Packet.UnsupportedConnect;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes the bytes from a client into {@link Packet}s. At the first error it emits one {@link Fault} and ignores all
 * further bytes. Errors in a fixed header are reported before the rest of the packet arrives.
 *
 * <p>Owns the undecoded bytes: at most one packet of the maximum size and those of one read. Event loop only; lives as
 * long as the connection.
 */
public final class PacketDecoder extends ChannelInboundHandlerAdapter implements InboundFlow {

    private static final Logger LOG = LoggerFactory.getLogger(PacketDecoder.class);
    private static final int MAX_LENGTH_DIGITS = 4;

    private final Channel channel;
    private final int maxPacketSize;
    private final IncompletePackets incompletePackets;
    private final Set<HoldReason> holds = EnumSet.noneOf(HoldReason.class);
    private @Nullable ByteBuf buffer;
    private @Nullable Dialect dialect;
    /** Null unless the client uses MQTT 5.0. */
    private @Nullable TopicAliases aliases;

    private boolean decoding;
    private boolean draining;
    private boolean finished;
    /** The client has shut down its output; the gateway's side stays open until all packets are handled. */
    private boolean inputEnded;

    /** @param maxPacketSize including the fixed header, in bytes */
    public PacketDecoder(Channel channel, int maxPacketSize, IncompletePackets incompletePackets) {
        this.channel = channel;
        this.maxPacketSize = maxPacketSize;
        this.incompletePackets = incompletePackets;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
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
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** Still handles the packets received before the connection broke. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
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
            // a failed write must not close the channel before all packets are handled
            channel.config().setAutoClose(false);
            if (isHeldFor(HoldReason.CONNECTING) && buffer != null) {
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
        draining = !isHeldFor(HoldReason.CONNECTING);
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
            if (reason == HoldReason.CONNECTING) {
                channel.eventLoop().execute(this::drainBuffer);
            }
        } else if (holds.isEmpty() && channel.isActive()) {
            channel.config().setAutoRead(true);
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
    public void limitAliases(int maxTopicLength) {
        if (aliases != null) {
            aliases.maxTopicLength = maxTopicLength;
        }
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
            while (canDecode() && buffer != null) {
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
            }
        }
        reportIncomplete();
    }

    private void reportIncomplete() {
        int size = buffer == null ? 0 : buffer.capacity();
        boolean awaitsConnAck = inputEnded && !finished && isHeldFor(HoldReason.CONNECTING);
        if (size > 0 && (canDecode() || awaitsConnAck)) {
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
        return !finished && (holds.isEmpty() || (draining && !holds.contains(HoldReason.CLOSING)));
    }

    private void releaseBuffer() {
        if (buffer != null && !decoding) {
            buffer.release();
            buffer = null;
        }
    }

    /** Returns a Packet, a Fault, or null if the packet is incomplete. */
    private @Nullable Object next(ByteBuf in) {
        int readable = in.readableBytes();
        if (readable == 0) {
            return null;
        }
        int start = in.readerIndex();
        int firstByte = in.getUnsignedByte(start);
        PacketType type = PacketType.of(firstByte >> 4);
        int flags = firstByte & 0x0F;
        Fault fault = headerFault(type, flags);
        if (fault != null) {
            return fail(fault);
        }
        int length = 0;
        int digits = 0;
        int digit;
        do { // section 2.2.3
            if (digits == MAX_LENGTH_DIGITS) {
                return fail(Fault.Kind.MALFORMED, "remaining length of more than 4 bytes");
            }
            if (readable < 2 + digits) {
                return null;
            }
            digit = in.getUnsignedByte(start + 1 + digits);
            length |= (digit & 0x7F) << (7 * digits);
            digits++;
        } while (digit >= 0x80);
        if (digit == 0 && digits > 1) {
            return fail(Fault.Kind.MALFORMED, "remaining length not in its shortest form");
        }
        String error = type.lengthFault(length, dialect);
        if (error != null) {
            return fail(Fault.Kind.MALFORMED, error);
        }
        int size = 1 + digits + length;
        if (size > maxPacketSize) {
            return fail(
                    Fault.Kind.TOO_LARGE,
                    type + " size: " + size + " (expected: at most maxPacketSizeInByte=" + maxPacketSize + ")");
        }
        if (length > type.maxLength()) {
            return fail(
                    Fault.Kind.TOO_LARGE,
                    type + " remaining length: " + length + " (expected: at most " + type.maxLength() + ")");
        }
        return readable < size ? null : parse(in, type, flags, start + 1 + digits, start + size);
    }

    private @Nullable Fault headerFault(PacketType type, int flags) {
        if (dialect == null && type != PacketType.CONNECT) {
            return new Fault(Fault.Kind.NOT_CONNECTED, type + " (expected: CONNECT first) [MQTT-3.1.0-1]");
        }
        String error = type.flagsFault(flags, dialect);
        if (error == null) {
            return null;
        }
        boolean isForbidden = dialect == Dialect.V5 && !type.isFromClient();
        return new Fault(isForbidden ? Fault.Kind.PROTOCOL : Fault.Kind.MALFORMED, error);
    }

    private Object parse(ByteBuf in, PacketType type, int flags, int from, int end) {
        in.readerIndex(from);
        FieldReader reader = new FieldReader(in, end, dialect, aliases);
        Packet packet = type.parse(reader, flags);
        Fault fault = reader.fault();
        if (fault != null) {
            long maxAnswerSize = dialect == null && reader.isMqtt5() ? reader.maxAnswerSize : 0;
            return fail(new Fault(fault.kind(), type + ": " + fault.detail(), maxAnswerSize));
        }
        if (packet == null) {
            throw new IllegalStateException(type + " has neither a packet nor a fault");
        }
        if (packet instanceof Connect connect && dialect == null) {
            dialect = connect.dialect();
            aliases = connect.dialect().isMqtt5() ? new TopicAliases() : null;
        } else if (packet instanceof UnsupportedConnect) {
            finished = true; // the format of the following bytes is unknown
        }
        return packet;
    }

    private Fault fail(Fault.Kind kind, String detail) {
        return fail(new Fault(kind, detail));
    }

    private Fault fail(Fault fault) {
        finished = true;
        return fault;
    }
}
