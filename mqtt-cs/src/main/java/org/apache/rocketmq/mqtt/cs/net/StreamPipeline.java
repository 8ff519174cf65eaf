// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.cs.ConnectionOrigin;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.link.Availability;
import org.apache.rocketmq.mqtt.cs.link.StreamAcceptor;
import org.apache.rocketmq.mqtt.cs.session.NodeServices;
import org.jspecify.annotations.Nullable;

/** Sets up each connection that comes through a front, and tells whether the gateway takes them. Thread-safe. */
final class StreamPipeline implements StreamAcceptor {

    private final NodeServices node;
    private final ConnectionLimiter limiter;
    private final BooleanSupplier isReady;
    private final Consumer<Channel> addHandlers;
    private final WriteBufferWaterMark waterMark;

    /** Null until the gateway stops. */
    private volatile @Nullable Availability stopping;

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
        stopping = Availability.STOPPING;
    }

    /** Sessions no longer wait until other gateways can resume them. */
    void hurry() {
        stopping = Availability.STOPPING_NOW;
    }

    @Override
    public Availability availability() {
        Availability last = stopping;
        if (last != null) {
            return last;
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
    public Duration timeToStop() {
        return LastStreams.timeToMove(node.settings());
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

    @Override
    public void refusedAtFront(RefusedConnection connection) {
        node.observer().refused(connection);
    }

    private void setUp(Channel stream) {
        stream.config().setWriteBufferWaterMark(waterMark);
        addHandlers.accept(stream);
    }
}
