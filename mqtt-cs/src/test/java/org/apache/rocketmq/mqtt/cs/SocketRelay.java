// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;

/** Connects the embedded channel of a {@link TestClient} with a socket. Only the thread of the test uses it. */
final class SocketRelay extends SimpleChannelInboundHandler<ByteBuf> {

    private final ByteChannel socket;
    private final Channel client;

    SocketRelay(ByteChannel socket, Channel client) throws IOException {
        if (socket instanceof SocketChannel tcp) {
            tcp.setOption(StandardSocketOptions.TCP_NODELAY, true);
        }
        this.socket = socket;
        this.client = client;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        try {
            setBlocking(true);
            socket.write(bytes.nioBuffer());
        } catch (IOException expected) {
            // The gateway has closed the connection, which the next read finds.
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws IOException {
        socket.close();
    }

    /** Passes on what has arrived, and returns whether there was anything. */
    boolean receive() {
        if (!client.isOpen()) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        int count = read(bytes);
        if (count > 0) {
            var _ = client.writeAndFlush(Unpooled.wrappedBuffer(bytes.flip()));
        } else if (count < 0) {
            close();
        }
        return count != 0;
    }

    private int read(ByteBuffer bytes) {
        try {
            setBlocking(false);
            return socket.read(bytes);
        } catch (IOException reset) {
            return -1;
        }
    }

    private void setBlocking(boolean blocks) throws IOException {
        if (socket instanceof SocketChannel tcp) {
            tcp.configureBlocking(blocks);
        }
    }

    void close() {
        client.close().syncUninterruptibly();
    }
}
