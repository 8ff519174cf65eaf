// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.link.StreamAcceptor;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.jspecify.annotations.Nullable;

/** Sets up each connection that comes through a front, and tells whether the gateway takes them. Thread-safe. */
final class StreamPipeline implements StreamAcceptor {
    /** For this part of the close time-out, sessions leave only as fast as other gateways resume them. */
    private static final double TIME_FOR_PACED_MOVES = 0.6;

    private final NodeServices node;
    private final ConnectionLimiter limiter;
    private final BooleanSupplier isReady;
    private final Consumer<Channel> addHandlers;
    private final WriteBufferWaterMark waterMark;

    /** Null until the gateway stops. */
    private volatile @Nullable Long pacedUntil;

    StreamPipeline(NodeServices node, BooleanSupplier isReady, Consumer<Channel> addHandlers) {
        this.node = node;
        this.limiter = node.connectionLimiter();
        this.isReady = isReady;
        this.addHandlers = addHandlers;
        this.waterMark = new WriteBufferWaterMark(
                node.settings().writeBufferLow(), node.settings().writeBufferHigh());
    }

    /** Makes the fronts move all streams. */
    void stop() {
        pacedUntil = System.nanoTime() + (long) (node.settings().closeTimeout().toNanos() * TIME_FOR_PACED_MOVES);
    }

    @Override
    public Availability availability() {
        Long until = pacedUntil;
        if (until != null) {
            return System.nanoTime() - until < 0 ? Availability.STOPPING : Availability.STOPPING_NOW;
        }
        if (limiter.isDraining()) {
            return Availability.DRAINING;
        }
        if (!isReady.getAsBoolean() || limiter.isFull() || !node.ports().nodes().isLeaseSure()) {
            return Availability.NOT_READY;
        }
        return limiter.isOverloaded() ? Availability.BUSY : Availability.READY;
    }

    @Override
    public void acceptNew(Channel stream) {
        if (limiter.acceptConnection(stream)
                && limiter.acceptAddress(stream, ConnectionOrigin.of(stream).address())) {
            setUp(stream);
        }
    }

    @Override
    public boolean acceptMoved(Channel stream) {
        boolean accepted =
                limiter.acceptMoved(stream, ConnectionOrigin.of(stream).address());
        if (accepted) {
            setUp(stream);
        }
        return accepted;
    }

    private void setUp(Channel stream) {
        stream.config().setWriteBufferWaterMark(waterMark);
        addHandlers.accept(stream);
    }
}
