// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.PortCall;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the bytes of a QUIC stream to the channel of its client, while that channel reads. Unread bytes stay in the
 * library, whose flow control then stops the client. Event loop only; lives as long as the stream.
 */
final class StreamReader extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(StreamReader.class);

    private final QuicStreamChannel stream;
    private final Channel client;
    private final Runnable onEnd;
    private final ReadPace pace;

    /** A read is requested or running. */
    private boolean isReading;

    private boolean isDelayed;
    private boolean readsAll;

    StreamReader(QuicStreamChannel stream, Channel client, ReadPace pace, Runnable onEnd) {
        this.stream = stream;
        this.client = client;
        this.onEnd = onEnd;
        this.pace = pace;
    }

    /** Reads in a later task, because handlers that resume reading do not expect bytes during that call. */
    void resume() {
        if (!isReading) {
            PortCall.execute(stream.eventLoop(), this::read);
        }
    }

    void readAll() {
        readsAll = true;
        read();
    }

    /** After the close, bytes are discarded: a client that is blocked in a write would not read its last packets. */
    private void read() {
        boolean isWanted = client.config().isAutoRead() || !client.isOpen();
        if (!isReading && stream.isOpen() && (readsAll || (isWanted && !isDelayed))) {
            isReading = true;
            stream.read();
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        read();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the timer does nothing after the end
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        long delay = pace.delayAfter(bytes.readableBytes());
        if (delay > 0) {
            isDelayed = true;
            ctx.executor().schedule(this::endDelay, delay, TimeUnit.NANOSECONDS);
        }
        if (client.isOpen()) {
            client.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
        } else {
            bytes.release();
        }
    }

    private void endDelay() {
        isDelayed = false;
        read();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        isReading = false;
        read();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            onEnd.run();
        }
    }

    /** The client has reset the stream. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable fault) {
        LOG.debug("remote={} stream broken: {}", client.remoteAddress(), fault.toString());
        onEnd.run();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        onEnd.run();
    }
}
