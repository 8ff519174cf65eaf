// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.peer.PeerMeters.Rejection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common part of both ends of a connection between gateways: limits the duration of the handshake, detects a silent
 * peer, and closes the connection after an error. Event loop only.
 */
abstract class PeerHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(PeerHandler.class);

    final LinkContext context;
    final Channel channel;
    private final PeerFrameDecoder decoder;
    private @Nullable Future<?> timer;
    private long lastReadAt;
    private boolean ended;

    PeerHandler(LinkContext context, Channel channel, PeerFrameDecoder decoder) {
        this.context = context;
        this.channel = channel;
        this.decoder = decoder;
    }

    /** Name of the other gateway, as far as it is known. */
    abstract String peer();

    /** Handles a frame, or calls {@link #reject} if it is unexpected. */
    abstract void read(PeerFrame frame);

    /** Called regularly after the handshake. */
    abstract void checkSilence(long silentNanos);

    /** Called once, when the connection is closed or about to be closed. */
    abstract void end();

    final void startHandshake() {
        timer = channel.eventLoop()
                .schedule(
                        () -> reject(Rejection.SLOW, "handshake not complete in time"),
                        context.settings().handshakeTimeout().toNanos(),
                        TimeUnit.NANOSECONDS);
    }

    /**
     * Calls {@link #checkSilence} at this interval. Allows large frames only now, so that a caller without the secret
     * cannot make this gateway buffer a megabyte for each connection.
     * See {@code UntrustedPeersTest#refusesLongFramesBeforeTheHandshake}.
     */
    final void completeHandshake(long nanos) {
        decoder.allowLargeFrames();
        Timers.cancel(timer);
        timer = channel.eventLoop().scheduleWithFixedDelay(this::check, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void check() {
        if (context.lacksTls(channel)) {
            reject(Rejection.TLS, "not TLS (expected: TLS, because the upgrade is finished)");
        } else {
            checkSilence(now() - lastReadAt);
        }
    }

    final long now() {
        return channel.eventLoop().ticker().nanoTime();
    }

    @Override
    public final void channelRead(ChannelHandlerContext ctx, Object message) {
        lastReadAt = now();
        // One read can bring several frames, and the decoder passes them on although we have rejected the first. A
        // caller could otherwise try many proofs on one connection.
        // (PeerServerHandlerTest#ignoresTheFramesBehindAWrongProof)
        if (!ended) {
            read((PeerFrame) message);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the connection
    final void send(PeerFrame frame) {
        context.send(channel, frame);
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    final void reject(Rejection reason, String detail) {
        if (!ended) {
            context.meters().rejected(reason, (peer() + " " + channel.remoteAddress()).strip(), detail);
            endOnce();
            channel.close();
        }
    }

    private void endOnce() {
        if (!ended) {
            ended = true;
            Timers.cancel(timer);
            end();
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext ctx) {
        endOnce();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public final void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        if (PeerTls.isOtherSecret(fault)) {
            reject(Rejection.SECRET, "has another cluster secret");
        } else if (PeerTls.isTlsFailure(fault)) {
            reject(Rejection.TLS, PeerTls.describe(fault));
        } else if (!(fault instanceof IOException)) {
            LOG.error("peer={} remote={} connection failed", peer(), channel.remoteAddress(), fault);
        }
        channel.close();
    }
}
