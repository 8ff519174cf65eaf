// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.DuplexChannel;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The channel on a {@link TcpEnd}. It fires the events of Netty's NIO sockets. */
final class SimSocket extends SimChannel implements DuplexChannel {
    private static final int MAX_READ_BYTES = 64 * 1024;

    private @Nullable TcpEnd end;
    private @Nullable ChannelPromise connecting;
    private boolean inputShutdown;
    private boolean awaitsWindow;

    SimSocket(@Nullable Channel parent, Sockets sockets) {
        super(parent, sockets);
    }

    void use(TcpEnd opened) {
        end = opened;
        opened.onChange(this::signal);
        sockets.opened(this);
    }

    TcpEnd end() {
        return Objects.requireNonNull(end, "not connected");
    }

    @Override
    boolean isReady() {
        return end != null
                && (connecting != null ? end.isEstablished() || end.isReset() : canWriteAgain() || canRead());
    }

    private boolean canWriteAgain() {
        return awaitsWindow && (end().window() > 0 || end().isReset());
    }

    private boolean canRead() {
        return readPending && !inputShutdown && (end().hasBytes() || end().hasReceivedFin() || end().isReset());
    }

    @Override
    void handleReady() {
        if (connecting != null) {
            finishConnect(connecting);
            return;
        }
        if (canWriteAgain()) {
            awaitsWindow = false;
            ((SocketUnsafe) unsafe()).flush0();
        }
        if (isOpen() && canRead()) {
            readPending = false;
            if (end().hasBytes()) {
                pipeline().fireChannelRead(end().read(MAX_READ_BYTES)).fireChannelReadComplete();
            } else {
                endInput();
            }
        }
    }

    private void finishConnect(ChannelPromise promise) {
        if (end().isEstablished()) {
            connecting = null;
            promise.trySuccess();
            pipeline().fireChannelActive();
        } else {
            promise.tryFailure(new ConnectException("Connection refused: " + end().other.address));
        }
    }

    private void endInput() {
        pipeline().fireChannelReadComplete();
        if (!end().hasReceivedFin()) {
            pipeline().fireExceptionCaught(new SocketException("Connection reset"));
        }
        inputShutdown = true;
        if (isOpen() && Boolean.TRUE.equals(config().getOption(ChannelOption.ALLOW_HALF_CLOSURE))) {
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            pipeline().fireUserEventTriggered(ChannelInputShutdownReadComplete.INSTANCE);
        } else {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected Object filterOutboundMessage(Object message) {
        if (!(message instanceof ByteBuf)) {
            throw new UnsupportedOperationException("unsupported message type: " + message.getClass());
        }
        return message;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
        while (!unsent.isEmpty()) {
            if (end().isReset()) {
                throw new SocketException("Broken pipe");
            }
            int window = end().window();
            if (window == 0) {
                awaitsWindow = true;
                return;
            }
            ByteBuf bytes = alloc().heapBuffer(Math.min(window, ((ByteBuf) unsent.current()).readableBytes()));
            unsent.forEachFlushedMessage(message -> {
                ByteBuf part = (ByteBuf) message;
                bytes.writeBytes(
                        part, part.readerIndex(), Math.min(part.readableBytes(), window - bytes.writerIndex()));
                return bytes.writerIndex() < window;
            });
            int size = bytes.readableBytes();
            if (size > 0) {
                end().write(bytes);
            }
            unsent.removeBytes(size);
        }
    }

    @Override
    void closeSocket() {
        if (end != null) {
            release();
        }
        if (connecting != null) {
            connecting.tryFailure(new ClosedChannelException());
        }
    }

    /** The part of closing that the operating system does, also after a crash. */
    void release() {
        sockets.closed(this);
        if (sockets.process().hasLostPower()) {
            end().vanish();
        } else {
            end().close(Objects.equals(config().getOption(ChannelOption.SO_LINGER), 0));
        }
    }

    @Override
    public boolean isActive() {
        return isOpen() && end != null && connecting == null;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return end == null ? null : end.address;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return end == null ? null : end.other.address;
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a machine has one address");
    }

    @Override
    protected void doShutdownOutput() {
        end().shutdownOutput();
    }

    @Override
    public boolean isInputShutdown() {
        return inputShutdown || !isActive();
    }

    @Override
    public boolean isOutputShutdown() {
        return unsafe().outboundBuffer() == null || !isActive();
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        inputShutdown = true;
        return promise.setSuccess();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        SocketUnsafe socket = (SocketUnsafe) unsafe();
        if (eventLoop().inEventLoop()) {
            socket.shutdownOutput(promise);
        } else {
            eventLoop().execute(() -> socket.shutdownOutput(promise));
        }
        return promise;
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdown(newPromise());
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        inputShutdown = true;
        return shutdownOutput(promise);
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    private final class SocketUnsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (promise.isDone() || !ensureOpen(promise)) {
                return;
            }
            connecting = promise;
            int limit = config().getConnectTimeoutMillis();
            Future<?> timeout = eventLoop()
                    .schedule(
                            () -> promise.tryFailure(new ConnectTimeoutException("connection timed out: " + remote)),
                            limit > 0 ? limit : Long.MAX_VALUE,
                            TimeUnit.MILLISECONDS);
            Future<?> _ = promise.addListener(done -> {
                timeout.cancel(false);
                if (!done.isSuccess()) {
                    this.close(this.voidPromise());
                }
            });
            sockets.dial((InetSocketAddress) remote, SimSocket.this);
        }

        @Override
        protected void flush0() {
            if (!awaitsWindow) {
                super.flush0();
            }
        }
    }
}
