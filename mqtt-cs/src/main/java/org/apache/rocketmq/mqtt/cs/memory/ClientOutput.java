// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the packets for one client to its socket. A large payload goes piece by piece from the {@link MessageCache}, as the
 * socket takes it, so a slow client holds one piece. Later packets wait behind it, and the channel is not writable
 * meanwhile. Event loop only; ends with the connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failed writes report to exceptionCaught, the end to channelInactive
public final class ClientOutput extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOutput.class);
    private static final int MAX_PIECE = 32 << 10;

    /** The memory of a waiting packet beside its bytes, as Netty counts it. */
    private static final int PACKET_OVERHEAD = 96;

    /** Sessions use the index 1 when they close. */
    private static final int WRITABILITY_INDEX = 2;

    private final Channel channel;
    private final OutputScheduler scheduler;
    private final Predicate<ByteBuf> mayOvertake;
    private final SocketBacklog backlog;
    private final Queue<Waiting> queue = new SlimQueue<>();
    private @Nullable ChannelHandlerContext context;
    private long queuedBytes;
    private State state = State.READY;

    private enum State {
        READY,
        /** Writes, or waits for the scheduler. */
        BUSY,
        /** The payload of the first message is read again. */
        REREADING,
        /** The first message waits for memory, and none of its bytes is sent. */
        AWAITS_START,
        CLOSED
    }

    /** Encodes a piece of a payload. */
    @FunctionalInterface
    public interface Framing {
        Framing NONE = ByteBuf::writeBytes;

        void write(ByteBuf out, byte[] payload, int from, int length);
    }

    /** A packet, or the head of one and the message with its payload. */
    private static final class Waiting {
        final @Nullable CachedMessage message;
        final Framing framing;

        /** Null when it is written. */
        @Nullable
        ByteBuf bytes;

        int sent;
        boolean mayStart;

        Waiting(ByteBuf bytes, @Nullable CachedMessage message, Framing framing) {
            this.bytes = bytes;
            this.message = message;
            this.framing = framing;
        }
    }

    /** @param mayOvertake whether a packet may be sent before a message that waits for memory */
    public ClientOutput(Channel channel, OutputScheduler scheduler, Predicate<ByteBuf> mayOvertake) {
        this.channel = channel;
        this.scheduler = scheduler;
        this.mayOvertake = mayOvertake;
        this.backlog = new SocketBacklog(channel, scheduler.cache.budget(), this::socketDrained);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    /** Whether a payload needs {@link #writeLarge} now. To be called for each message. */
    public boolean isLarge(int payloadSize) {
        return payloadSize > pieceSize();
    }

    private int pieceSize() {
        return (int) Math.min(MAX_PIECE, backlog.adjustLimit());
    }

    /** Takes the head of a packet, and writes it with the payload of the message from the next flush on. */
    public void writeLarge(ByteBuf head, Message message, Delivery.Source source, Framing framing) {
        if (state == State.CLOSED) {
            head.release();
        } else {
            queuedBytes += memoryOf(head);
            queue.add(new Waiting(head, scheduler.cache.keep(message, source), framing));
            setWritable(false);
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object packet, ChannelPromise promise) {
        if (queue.isEmpty() || (state == State.AWAITS_START && mayOvertake.test((ByteBuf) packet))) {
            ctx.write(packet, promise);
        } else {
            queuedBytes += memoryOf((ByteBuf) packet);
            queue.add(new Waiting((ByteBuf) packet, null, Framing.NONE));
            promise.trySuccess();
        }
    }

    public static int memoryOf(ByteBuf packet) {
        return packet.readableBytes() + PACKET_OVERHEAD;
    }

    /** The memory of the packets that wait behind a large message. */
    public long queuedBytes() {
        return queuedBytes;
    }

    /** Whether the socket has got all packets. */
    public boolean isIdle() {
        return queue.isEmpty();
    }

    /** Whether the client waits for memory or for a store, perhaps in the middle of a packet. */
    public boolean isDelayed() {
        return state == State.REREADING || state == State.AWAITS_START;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        proceed();
    }

    private void socketDrained() {
        if (!queue.isEmpty()) {
            context().fireUserEventTriggered(LinkActivity.READING);
        }
        proceed();
    }

    private void resume() {
        if (state != State.CLOSED) {
            state = State.READY;
            PortCall.run(this::proceed, new ChannelOwner(channel));
        }
    }

    private void proceed() {
        while (state == State.READY && !queue.isEmpty() && backlog.isEmpty()) {
            state = State.BUSY;
            if (writeNext(queue.element()) && state == State.BUSY) {
                state = State.READY;
                setWritable(queue.isEmpty());
            }
        }
        if (state != State.CLOSED && !backlog.count(queuedBytes)) {
            abort(scheduler.closedForMemory, "too many bytes wait for clients that do not read");
        }
    }

    /** Returns false if a callback continues. */
    private boolean writeNext(Waiting next) {
        CachedMessage message = Objects.requireNonNull(next.message);
        Message whole = message.get();
        if (channel.unsafe().outboundBuffer() == null) { // a write has failed
            discard();
        } else if (!next.mayStart && awaitsStart(next, message)) {
            overtake();
        } else if (whole == null && message.isGone()) {
            abort(scheduler.closedInMessage, "the store does not have the rest of its message any more");
        } else if (whole == null) {
            state = State.REREADING;
            message.read(scheduler.loop, channel::isActive, this::resume);
        } else if (!scheduler.mayWrite()) {
            scheduler.add(this::resume);
        } else {
            writePiece(next, whole.payload());
            context().flush();
            return true;
        }
        return false;
    }

    private boolean awaitsStart(Waiting next, CachedMessage message) {
        next.mayStart = true;
        CompletionStage<Void> allowed =
                scheduler.cache.waiting.awaitStart(message.payloadSize(), scheduler.loop, channel::isActive);
        if (allowed != null) {
            state = State.AWAITS_START;
            allowed.thenRun(() -> PortCall.execute(scheduler.loop, this::resume));
        }
        return allowed != null;
    }

    private void overtake() {
        for (Waiting each : List.copyOf(queue)) {
            if (each.message == null && each.bytes != null && mayOvertake.test(each.bytes)) {
                queue.remove(each);
                context().write(takeBytes(each), channel.voidPromise());
            }
        }
        context().flush();
    }

    /** With the last piece go the packets behind it, up to the next large one. */
    private void writePiece(Waiting next, Payload payload) {
        int length = Math.min(pieceSize(), payload.size() - next.sent);
        ByteBuf head = takeBytes(next);
        ByteBuf piece = channel.alloc().ioBuffer(head.readableBytes() + length).writeBytes(head);
        head.release();
        next.framing.write(piece, payload.bytes(), next.sent, length);
        next.sent += length;
        scheduler.wrote(length);
        context().write(piece, channel.voidPromise());
        if (next.sent == payload.size() && queue.remove(next)) {
            Objects.requireNonNull(next.message).release();
            while (!queue.isEmpty() && queue.element().message == null) {
                context().write(takeBytes(queue.remove()), channel.voidPromise());
            }
        }
    }

    private ByteBuf takeBytes(Waiting waiting) {
        ByteBuf bytes = waiting.bytes;
        waiting.bytes = null;
        queuedBytes -= bytes == null ? 0 : memoryOf(bytes);
        return bytes == null ? Unpooled.EMPTY_BUFFER : bytes;
    }

    /** Passes on all that waits, however full the socket is. Returns false if the budget has no room for it, or a payload is evicted. */
    public boolean writeAll() {
        long rest = queue.stream()
                .mapToLong(each -> each.message == null ? 0 : each.message.payloadSize() - each.sent)
                .sum();
        boolean isWritten = rest <= scheduler.cache.budget().room(Use.SOCKETS) && writeWhile(() -> true);
        proceed();
        return isWritten;
    }

    /** Writes bytes before all that wait. Only for a protocol in which each piece ends a frame. */
    public void writeBetweenPieces(ByteBuf frame) {
        context().writeAndFlush(frame, channel.voidPromise());
    }

    private boolean writeWhile(BooleanSupplier hasRoom) {
        while (!queue.isEmpty() && hasRoom.getAsBoolean()) {
            Message whole = Objects.requireNonNull(queue.element().message).get();
            if (whole == null) {
                return false;
            }
            writePiece(queue.element(), whole.payload());
            context().flush();
        }
        setWritable(queue.isEmpty());
        return queue.isEmpty();
    }

    private void setWritable(boolean isWritable) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer != null) {
            buffer.setUserDefinedWritability(WRITABILITY_INDEX, isWritable);
        }
    }

    private void abort(Meters.Counter counter, String cause) {
        counter.increment();
        LOG.debug("remote={} connection closed: {}", channel.remoteAddress(), cause);
        discard();
        channel.unsafe().close(channel.voidPromise()); // TLS would wait for the client, and keep the buffers
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        boolean _ = writeWhile(() -> backlog.isEmpty() && channel.unsafe().outboundBuffer() != null);
        discard();
        ctx.close(promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        discard();
    }

    private void discard() {
        state = State.CLOSED;
        for (Waiting each = queue.poll(); each != null; each = queue.poll()) {
            takeBytes(each).release();
            if (each.message != null) {
                each.message.release();
            }
        }
        backlog.close();
    }
}
