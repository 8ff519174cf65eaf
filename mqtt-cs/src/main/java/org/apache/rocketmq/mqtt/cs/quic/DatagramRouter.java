// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first handler of the UDP socket of one event loop. The kernel chooses a socket by the client's address, so after a
 * change of address this handler passes datagrams to the loop of their connection.
 *
 * <p>Owns the datagrams that other loops have passed to this one. Beyond their limit they are dropped, and QUIC repeats them.
 */
final class DatagramRouter extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(DatagramRouter.class);
    private static final int MAX_WAITING = 2_048;

    /** Answers to smaller ones could amplify an attack on a forged address (RFC 9000 section 14.1). */
    private static final int MIN_INITIAL_BYTES = 1_200;

    private final List<DatagramRouter> routers;
    private final Meters.Counter dropped;
    private final Queue<DatagramPacket> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile @Nullable ChannelHandlerContext context;

    /** @param routers those of all loops; they are registered before the first socket is bound */
    DatagramRouter(List<DatagramRouter> routers, Meters meters) {
        this.routers = routers;
        this.dropped = meters.discard("quic_datagram");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        DatagramPacket datagram = (DatagramPacket) message;
        int loop = ConnectionIds.loopOf(datagram.content(), routers.size());
        if (isTooSmall(datagram.content())) {
            drop(datagram);
        } else if (loop == ConnectionIds.ANY_LOOP || routers.get(loop).equals(this)) {
            deliver(ctx, datagram);
        } else {
            routers.get(loop).add(datagram);
        }
    }

    private static boolean isTooSmall(ByteBuf bytes) {
        return !bytes.isReadable()
                || ((bytes.getByte(bytes.readerIndex()) & 0xB0) == 0x80 && bytes.readableBytes() < MIN_INITIAL_BYTES);
    }

    /** While the socket is full, further answers would only fill the memory. */
    private void deliver(ChannelHandlerContext ctx, DatagramPacket datagram) {
        if (ctx.channel().isWritable()) {
            ctx.fireChannelRead(datagram);
        } else {
            drop(datagram);
        }
    }

    /** Called by other loops. */
    private void add(DatagramPacket datagram) {
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        if (!waiting.offer(datagram)) {
            drop(datagram);
        } else if (isScheduled.compareAndSet(false, true)) {
            PortCall.execute(ctx.executor(), () -> deliverWaiting(ctx));
        }
    }

    private void deliverWaiting(ChannelHandlerContext ctx) {
        isScheduled.set(false);
        for (int left = waiting.size(); left > 0; left--) {
            deliver(ctx, waiting.remove());
        }
        ctx.fireChannelReadComplete();
    }

    private void drop(DatagramPacket datagram) {
        dropped.increment();
        datagram.release();
    }

    /** The socket serves all other clients too, so it stays open. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.debug("local={} datagram not received", ctx.channel().localAddress(), fault);
    }
}
