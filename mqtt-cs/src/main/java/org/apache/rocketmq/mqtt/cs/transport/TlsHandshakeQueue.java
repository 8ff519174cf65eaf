// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;

/**
 * Starts at most one TLS handshake in each iteration of an event loop. Answering a ClientHello takes milliseconds of
 * processor time, so other connections get their turn in between. Handshakes start in the order of arrival. When the
 * oldest has waited so long that its client may have given up, the newest starts first, so that at least these clients
 * are served in time.
 *
 * <p>Owns the waiting connections; closed ones are removed. Event loop only; lives as long as the loop.
 */
public final class TlsHandshakeQueue {

    private static final long PATIENCE_NANOS = Duration.ofSeconds(3).toNanos();

    /** Steps of QUIC stay in the queue when their connection closes. Further ones run without waiting. */
    private static final int MAX_STEPS = 10_000;

    private final EventExecutor loop;
    private final LongSupplier clock;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private boolean startedInThisIteration;

    private interface Handshake {
        void startHandshake();

        default boolean isClosed() {
            return false;
        }
    }

    private record Waiting(Handshake client, long queuedAt) {}

    public TlsHandshakeQueue(EventExecutor loop) {
        this(loop, loop.ticker()::nanoTime);
    }

    TlsHandshakeQueue(EventExecutor loop, LongSupplier clock) {
        this.loop = loop;
        this.clock = clock;
    }

    /** Creates the handler before the TLS handler of one connection. */
    ChannelHandler newHandler() {
        return new ClientHelloBuffer();
    }

    /** Queues a step of a QUIC handshake after the current task, so that a refused connection is closed before it. */
    void addStep(Runnable step) {
        PortCall.execute(loop, waiting.size() < MAX_STEPS ? () -> add(step::run) : step);
    }

    /** Starts the handshake of a client, or queues the client if one has started in this iteration. */
    private void add(Handshake client) {
        if (startedInThisIteration) {
            waiting.add(new Waiting(client, clock.getAsLong()));
        } else {
            start(client);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void start(Handshake client) {
        startedInThisIteration = true;
        // unlike execute, schedule lets the event loop read its sockets first
        loop.schedule(this::startNext, 0, TimeUnit.NANOSECONDS);
        client.startHandshake();
    }

    private void startNext() {
        Handshake next = next();
        if (next == null) {
            startedInThisIteration = false;
        } else {
            start(next);
        }
    }

    private @Nullable Handshake next() {
        while (!waiting.isEmpty() && waiting.getFirst().client.isClosed()) {
            waiting.removeFirst();
        }
        while (!waiting.isEmpty() && waiting.getLast().client.isClosed()) {
            waiting.removeLast();
        }
        if (waiting.isEmpty()) {
            return null;
        }
        return clock.getAsLong() - waiting.getFirst().queuedAt > PATIENCE_NANOS
                ? waiting.removeLast().client
                : waiting.removeFirst().client;
    }

    /**
     * Holds a client's first bytes, its TLS ClientHello, and stops reading, until the handshake starts. Owns
     * the bytes of one read. Removed from the pipeline when the handshake starts.
     */
    private final class ClientHelloBuffer extends ChannelInboundHandlerAdapter implements Handshake {

        private final Queue<Object> held = new ArrayDeque<>(1);
        /** Null when the connection is closed or the handshake has started. */
        private @Nullable ChannelHandlerContext ctx;

        private boolean queued;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            this.ctx = ctx;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            held.add(message);
            if (held.size() == 1) {
                ctx.channel().config().setAutoRead(false);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (held.isEmpty()) {
                ctx.fireChannelReadComplete();
            } else if (!queued) {
                queued = true;
                add(this);
            }
        }

        @Override
        public boolean isClosed() {
            return ctx == null;
        }

        @Override
        public void startHandshake() {
            ChannelHandlerContext context = ctx;
            if (context == null) {
                return;
            }
            context.channel().config().setAutoRead(true);
            for (Object message = held.poll(); message != null; message = held.poll()) {
                context.fireChannelRead(message);
            }
            context.fireChannelReadComplete();
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext removed) {
            ctx = null;
            held.forEach(ReferenceCountUtil::release);
            held.clear();
        }
    }
}
