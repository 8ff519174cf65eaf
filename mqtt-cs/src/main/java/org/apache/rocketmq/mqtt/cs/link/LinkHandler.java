// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.apache.rocketmq.mqtt.cs.peer.PeerTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common part of both ends of a link: frames, handshake and heartbeats. It always reads, so that no stream holds up
 * another. Event loop only; lives as long as its channel.
 */
public abstract class LinkHandler extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(LinkHandler.class);
    private static final String OTHER_SECRET = "it has another frontSecret";
    private static final int MAX_HANDSHAKE_FRAME = 1 << 10;

    /** A handover can have the largest packet of MQTT (256 MiB), the bytes after it, and a ticket. */
    private static final int MAX_FRAME = 288 << 20;

    static final int MAX_SILENT_SECONDS = 15;

    protected final Channel channel;
    private final LinkSide side;
    private final LinkOutput output;
    private final LinkHandshake handshake;

    /** Counts runs of a timer, so that a pause of this process does not look like silence of the other. */
    private int silentSeconds;

    private boolean closed;

    protected LinkHandler(LinkSide side, Channel channel) {
        this.side = side;
        this.channel = channel;
        this.output = new LinkOutput(channel);
        this.handshake = side.newHandshake(channel, output);
    }

    protected abstract void authenticated();

    /** The buffer of a frame is valid only during this call. */
    protected abstract void read(int stream, LinkFrame frame);

    /** The link was authenticated, and is closed now. */
    protected abstract void ended();

    public final LinkOutput output() {
        return output;
    }

    public final boolean isAuthenticated() {
        return handshake.isComplete();
    }

    protected final int silentSeconds() {
        return silentSeconds;
    }

    @Override
    public final void channelActive(ChannelHandlerContext ctx) {
        handshake.start();
        repeat(Duration.ofSeconds(1), this::heartbeat);
    }

    final void repeat(Duration pause, Runnable task) {
        Future<?> timer = channel.eventLoop()
                .scheduleWithFixedDelay(task, pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(done -> timer.cancel(false));
    }

    private void heartbeat() {
        if (++silentSeconds > MAX_SILENT_SECONDS) {
            fail(LinkFailure.SILENT, "no answer for " + MAX_SILENT_SECONDS + " s");
        } else if (isAuthenticated()) {
            output.send(LinkFrame.Signal.HEARTBEAT);
        }
    }

    @Override
    protected final void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> unused) {
        if (isAuthenticated()) {
            silentSeconds = 0;
        }
        if (closed) {
            in.skipBytes(in.readableBytes());
        } else if (in.readableBytes() >= Integer.BYTES) {
            long length = in.getUnsignedInt(in.readerIndex());
            if (length > (isAuthenticated() ? MAX_FRAME : MAX_HANDSHAKE_FRAME)) {
                fail(
                        LinkFailure.PROTOCOL,
                        "frame of " + length + " bytes (expected: a link between front and gateway)");
            } else if (in.readableBytes() >= Integer.BYTES + length) {
                dispatch(in.readSlice(in.readInt()));
            }
        }
    }

    private void dispatch(ByteBuf bytes) {
        int stream = bytes.readInt();
        LinkFrame frame = LinkFrame.read(bytes);
        if (frame == null) {
            return; // of a later release
        }
        if (isAuthenticated()) {
            read(stream, frame);
        } else if (frame instanceof LinkFrame.Hello hello && side.lacksTls(channel, hello)) {
            fail(LinkFailure.TLS, "not TLS (expected: TLS, because both sides have it)");
        } else if (!handshake.read(frame)) {
            fail(LinkFailure.SECRET, OTHER_SECRET);
        } else if (isAuthenticated()) {
            authenticated();
        }
    }

    @Override
    public final void channelWritabilityChanged(ChannelHandlerContext ctx) {
        PortCall.execute(channel.eventLoop(), output::resumeSenders); // later, because a stream may be writing now
    }

    @Override
    public final void channelInactive(ChannelHandlerContext ctx) throws Exception {
        try {
            super.channelInactive(ctx);
        } finally {
            if (isAuthenticated()) {
                ended();
            }
        }
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.debug("remote={} link broken", channel.remoteAddress(), fault);
        if (PeerTls.isOtherSecret(fault)) {
            fail(LinkFailure.SECRET, OTHER_SECRET);
        } else if (PeerTls.isTlsFailure(fault)) {
            fail(LinkFailure.TLS, PeerTls.describe(fault));
        } else if (fault instanceof IOException) {
            close();
        } else {
            fail(LinkFailure.PROTOCOL, fault.toString());
        }
    }

    private void fail(LinkFailure reason, String detail) {
        if (!closed) {
            report(reason, "link closed: " + detail);
            close();
        }
    }

    final void report(LinkFailure reason, String detail) {
        side.failed(reason, String.valueOf(channel.remoteAddress()), detail);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // channelInactive reports the end
    protected final void close() {
        closed = true;
        output.flush();
        channel.close();
    }
}
