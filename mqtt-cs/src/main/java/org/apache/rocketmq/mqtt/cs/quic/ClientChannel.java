// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.mqtt.cs.AcceptedChannel;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * A QUIC connection and its one stream, as a channel that behaves like a TCP socket. Netty's stream has no outbound buffer,
 * water marks or address, and exists only after the handshake; this channel exists from the first packet, so limits and
 * time-outs cover the handshake. Its remote address stays that of the handshake.
 *
 * <p>Runs on the event loop of its connection, which {@link ClosingConnections} takes over at the end.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure shows as the end of the input
final class ClientChannel extends AcceptedChannel implements DuplexChannel {

    /** The stream gets one piece at a time, so that the bytes of a slow client stay in the outbound buffer. */
    private static final int PIECE_BYTES = 16 << 10;

    /** What a close still sends, as a kernel would have taken it. */
    private static final int LAST_BYTES = 64 << 10;

    private final QuicChannel connection;
    private final ClosingConnections closing;
    private final ReadPace pace;
    private final SocketAddress local;
    private final SocketAddress remote;

    /** Netty hides this buffer before it calls {@link #doClose}. */
    private final ChannelOutboundBuffer unsent = unsafe().outboundBuffer();

    private @Nullable StreamReader reader;
    private @Nullable QuicStreamChannel stream;
    private @Nullable ChannelFuture lastWrite;
    private boolean isClientGone;
    private volatile boolean isInputShutdown;
    private volatile boolean isOutputShutdown;
    private volatile boolean isOpen = true;

    ClientChannel(QuicChannel connection, ClosingConnections closing, Semaphore spareWindows) {
        super("only a client opens connections");
        this.connection = connection;
        this.closing = closing;
        this.pace = new ReadPace(connection.eventLoop().ticker()::nanoTime, this::roundTripNanos, spareWindows);
        this.local = connection.parent().localAddress();
        this.remote = Objects.requireNonNull(connection.remoteSocketAddress());
    }

    private long roundTripNanos() {
        return ClientPaths.statistics(connection).stream()
                .filter(QuicConnectionPathStats::active)
                .mapToLong(QuicConnectionPathStats::rtt)
                .sum();
    }

    /** The client has opened a stream. It is granted a second one only when both sides have ended the first. */
    void attach(QuicStreamChannel opened) {
        if (stream != null || !isOpen) {
            closing.close(connection);
            return;
        }
        stream = opened;
        reader = new StreamReader(opened, this, pace, this::endInput);
        opened.pipeline().addLast(reader);
        unsafe().flush();
    }

    /** The client has closed the connection. Its last packets, such as a DISCONNECT, are read even if reading is paused. */
    void clientLeft() {
        isClientGone = true;
        PortCall.execute(
                connection.eventLoop(),
                () -> { // after the rest of this datagram
                    if (reader != null) {
                        reader.readAll();
                    }
                    closing.close(connection);
                });
    }

    void connectionClosed() {
        pace.close();
        isClientGone = true;
        endInput();
        unsafe().flush(); // fails the writes that wait
    }

    private void endInput() {
        if (isOpen && !isInputShutdown) {
            isInputShutdown = true;
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    protected void doBeginRead() {
        if (reader != null) {
            reader.resume();
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) throws Exception {
        while (!unsent.isEmpty()) {
            if (isClientGone || (lastWrite != null && lastWrite.cause() != null)) {
                throw new ClosedChannelException();
            }
            if (stream == null || (lastWrite != null && !lastWrite.isDone())) {
                return;
            }
            lastWrite = stream.writeAndFlush(take(PIECE_BYTES));
            if (!lastWrite.isDone()) {
                lastWrite.addListener(done -> PortCall.execute(eventLoop(), unsafe()::flush));
            }
        }
    }

    /** Joins small packets, because each write to the stream sends a datagram. */
    private ByteBuf take(int most) throws Exception {
        ByteBuf piece = alloc().directBuffer((int) Math.min(most, unsent.totalPendingWriteBytes()));
        unsent.forEachFlushedMessage(message -> {
            ByteBuf bytes = (ByteBuf) message;
            piece.writeBytes(bytes, bytes.readerIndex(), Math.min(bytes.readableBytes(), piece.writableBytes()));
            return piece.isWritable();
        });
        unsent.removeBytes(piece.readableBytes());
        return piece;
    }

    /** Netty's own {@code shutdownOutput} would overtake the piece that waits. */
    @Override
    protected void doShutdownOutput() throws Exception {
        if (!isOutputShutdown) {
            isOutputShutdown = true;
            if (stream != null && !isClientGone) {
                stream.write(take(LAST_BYTES));
                stream.writeAndFlush(QuicStreamFrame.EMPTY_FIN);
            }
        }
    }

    @Override
    protected void doClose() throws Exception {
        isOpen = false;
        if (reader == null || isClientGone) {
            closing.close(connection);
        } else {
            closing.linger(connection);
            reader.resume();
            doShutdownOutput();
        }
    }

    @Override
    public boolean isInputShutdown() {
        return isInputShutdown || !isOpen;
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown || !isOpen;
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((AbstractUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        return promise.setFailure(new UnsupportedOperationException("only the client ends the input"));
    }

    @Override
    public ChannelFuture shutdown() {
        return close();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        return close(promise);
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop.equals(connection.eventLoop());
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remote;
    }
}
