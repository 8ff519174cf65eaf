// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The network below one connection. It limits how fast the client reads, and can lose each direction without a FIN. The
 * event loop of the connection owns it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close shows as the end of the connection
public final class MobileLink extends ChannelDuplexHandler {
    /** The client pauses after so many bytes. Smaller steps would cost more processor time. */
    private static final int STEP_BYTES = 16_384;

    private static final ChannelOption<Integer> TCP_MAXSEG = new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

    private final int bytesPerSecond;
    private @Nullable ChannelHandlerContext context;
    private long bytesSincePause;
    private boolean paused;
    private boolean inputLost;
    private boolean outputLost;
    private boolean progress;

    /** @param bytesPerSecond to the client; 0: no limit */
    public MobileLink(int bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    Bootstrap configure(Bootstrap bootstrap) {
        if (bytesPerSecond == 0) {
            return bootstrap;
        }
        if (Epoll.isAvailable()) {
            // With the 64 kB segments of loopback, Linux would take megabytes from the server for each connection.
            bootstrap.option(TCP_MAXSEG, 1_400);
        }
        return bootstrap.option(ChannelOption.SO_RCVBUF, STEP_BYTES);
    }

    /** Nothing reaches the client from now on. */
    public void loseInput() {
        inputLost = true;
        updateReading();
    }

    /** Nothing that is written from now on reaches the server, not even the end of the connection. */
    public void loseOutput() {
        outputLost = true;
    }

    /** Frees the socket of a dead link. */
    public void release() {
        if (context != null) {
            context.close();
        }
    }

    /** Whether bytes have arrived since the last call. */
    boolean takeProgress() {
        boolean arrived = progress;
        progress = false;
        return arrived;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (inputLost) {
            bytes.release();
            return;
        }
        progress = true;
        bytesSincePause += bytes.readableBytes();
        if (bytesPerSecond > 0 && bytesSincePause >= STEP_BYTES && !paused) {
            pause(true);
            ctx.executor()
                    .schedule(() -> pause(false), bytesSincePause * 1_000 / bytesPerSecond, TimeUnit.MILLISECONDS);
            bytesSincePause = 0;
        }
        ctx.fireChannelRead(bytes);
    }

    private void pause(boolean on) {
        paused = on;
        updateReading();
    }

    private void updateReading() {
        if (context != null) {
            context.channel().config().setAutoRead(!paused && !inputLost);
        }
    }

    /** A decoder asks for the rest of a packet even if autoRead is off. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!paused && !inputLost) {
            ctx.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (outputLost) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        } else {
            ctx.write(message, promise);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (outputLost) {
            promise.trySuccess();
        } else {
            ctx.close(promise);
        }
    }
}
