// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.ConnectQueue.Step;
import org.apache.rocketmq.mqtt.cs.Opening;

/**
 * Holds a client's first bytes, its TLS ClientHello, and stops reading until the {@link ConnectQueue} starts the
 * handshake. Then it leaves the pipeline. Owns the bytes of one read. Event loop only.
 */
final class ClientHelloBuffer extends ChannelInboundHandlerAdapter {

    private final Queue<Object> held = new ArrayDeque<>(1);
    private final ConnectQueue.Ticket ticket;
    private boolean isQueued;
    private boolean reportsEnd;

    ClientHelloBuffer(ConnectQueue queue) {
        this.ticket = queue.newTicket(() -> reportsEnd);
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
        } else if (!isQueued) {
            isQueued = true;
            reportsEnd = ConnectQueue.reportsEnd(ctx.channel());
            ticket.await(Step.HANDSHAKE, () -> startHandshake(ctx));
        }
    }

    private void startHandshake(ChannelHandlerContext ctx) {
        Opening.of(ctx.channel()).reach(Opening.Stage.HANDSHAKE);
        ctx.channel().config().setAutoRead(true);
        for (Object message = held.poll(); message != null; message = held.poll()) {
            ctx.fireChannelRead(message);
        }
        ctx.fireChannelReadComplete();
        if (!ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        ticket.clientLeft(); // if it still waits
        ticket.release();
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }
}
