// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A gateway's end of a connection, in memory. The test plays the other gateway and the network. */
final class TestSocket extends EmbeddedChannel {

    /** The frames that the gateway has sent. */
    final List<PeerFrame> sent = new ArrayList<>();

    /** If true, the socket's buffer is full, and writes end only with {@link #finishWrites}. */
    boolean delaysWrites;

    /** If true, the socket stays open after a close, as with TLS until the last record is written. */
    boolean delaysClose;

    private final List<ChannelPromise> writes = new ArrayList<>();
    private final @Nullable Throwable connectFault;

    /** @param connectFault null if the connection succeeds */
    TestSocket(@Nullable Throwable connectFault) {
        super(false, false);
        this.connectFault = connectFault;
        pipeline().addFirst(new Wire());
    }

    @Override
    public boolean isActive() {
        return connectFault == null && super.isActive();
    }

    /** The frames arrive in one read. */
    void receive(PeerFrame... frames) {
        writeInbound(Unpooled.wrappedBuffer(
                Stream.of(frames).map(each -> each.encode(alloc())).toArray(ByteBuf[]::new)));
    }

    <T extends PeerFrame> T lastSent(Class<T> type) {
        return sent.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    void finishWrites() {
        delaysWrites = false;
        writes.forEach(ChannelPromise::trySuccess);
        writes.clear();
    }

    private final class Wire extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(ChannelHandlerContext ctx, SocketAddress to, SocketAddress from, ChannelPromise promise) {
            if (connectFault == null) {
                promise.trySuccess();
            } else {
                promise.tryFailure(connectFault);
            }
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ByteBuf bytes = (ByteBuf) message;
            sent.add(PeerFrame.decode(bytes.skipBytes(Integer.BYTES)));
            bytes.release();
            if (delaysWrites) {
                writes.add(promise);
            } else {
                promise.trySuccess();
            }
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
            if (!delaysClose) {
                super.close(ctx, promise);
            }
        }
    }
}
