// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.jspecify.annotations.Nullable;

/**
 * How far a new connection has got with TLS and WebSocket. The handlers of the transport note that. The handler that
 * waits for the login asks how long it must wait, and what to tell operators if none comes. Lives as long as its channel.
 * Event loop only.
 */
public final class Opening {

    private static final AttributeKey<Opening> KEY = AttributeKey.valueOf(Opening.class, "opening");

    private final Channel channel;
    private final long handshakeNanos;
    private Stage stage = Stage.SILENT;

    /** When the connection was accepted, and later when its handshake has ended. */
    private long sinceNanos;

    public enum Stage {
        /** The client has sent nothing, like a load balancer that checks the port. */
        SILENT,
        /** The handshake waits in the {@link ConnectQueue}. */
        QUEUED,
        HANDSHAKE,
        /** The handshake has ended, or a client without TLS has sent its first bytes. */
        LOGIN
    }

    private Opening(Channel channel, Duration handshakeTimeout) {
        this.channel = channel;
        this.handshakeNanos = handshakeTimeout.toNanos();
        this.sinceNanos = now();
    }

    /** @param handshakeTimeout zero if the time for the login includes the handshake */
    public static void begin(Channel channel, Duration handshakeTimeout) {
        channel.attr(KEY).set(new Opening(channel, handshakeTimeout));
    }

    /** A connection without TLS and WebSocket stays {@link Stage#SILENT}. */
    public static Opening of(Channel channel) {
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : new Opening(channel, Duration.ZERO);
    }

    private long now() {
        return channel.eventLoop().ticker().nanoTime();
    }

    public void reach(Stage next) {
        if (next == Stage.LOGIN && stage != Stage.LOGIN) {
            sinceNanos = now();
        }
        stage = next;
    }

    /** When the time for the login has begun. */
    public long loginStart(long openedAtNanos) {
        return handshakeNanos > 0 && stage == Stage.LOGIN ? sinceNanos : openedAtNanos;
    }

    /**
     * The time that a client without a login gets beyond the usual time-out; not positive if none.
     *
     * @param onSlowClient runs if the gateway goes on waiting for the client's part of the handshake. Such clients must
     *     not keep others out for longer, so they should no longer count for {@code maxPendingConnects}
     */
    public long nanosLeft(Duration connectTimeout, Runnable onSlowClient) {
        if (handshakeNanos == 0) {
            return 0;
        }
        long left = sinceNanos + (stage == Stage.LOGIN ? connectTimeout.toNanos() : handshakeNanos) - now();
        if (left > 0 && (stage == Stage.SILENT || stage == Stage.HANDSHAKE)) {
            onSlowClient.run();
        }
        return left;
    }

    /**
     * Why a connection is closed at its time-out; null if the client has sent nothing.
     *
     * @param hasSent whether bytes of the protocol have arrived
     */
    public @Nullable RefusedConnection timedOut(boolean hasSent) {
        if (hasSent || stage == Stage.LOGIN) {
            return refusal(
                    RefusalReason.PROTOCOL_ERROR, "the client has not logged in in time (limit: connectTimeoutMs)");
        }
        String key = handshakeNanos > 0 ? "tlsHandshakeTimeoutMs" : "connectTimeoutMs";
        return inHandshake("the TLS handshake has timed out (limit: " + key + ")");
    }

    /** Null unless the client has left its handshake. Many libraries send no alert when they give up. */
    public @Nullable RefusedConnection clientLeft() {
        return inHandshake("the client has closed the connection during the TLS handshake");
    }

    private @Nullable RefusedConnection inHandshake(String detail) {
        return switch (stage) {
            case QUEUED -> refusal(RefusalReason.UNAVAILABLE, "too busy to begin the TLS handshake");
            case HANDSHAKE -> refusal(RefusalReason.TLS_FAILED, detail);
            case SILENT, LOGIN -> null;
        };
    }

    private RefusedConnection refusal(RefusalReason reason, String detail) {
        return new RefusedConnection("", ConnectionOrigin.of(channel).address(), reason, detail);
    }
}
