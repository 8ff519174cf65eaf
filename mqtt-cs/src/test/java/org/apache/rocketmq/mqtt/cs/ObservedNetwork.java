// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The real network. Records what the outgoing connections of a process write. */
public final class ObservedNetwork implements Network {
    /** If true, a connection is closed when it begins with TLS. */
    public volatile boolean closesTls;

    private final boolean hasTls;
    private final Queue<String> written = new ConcurrentLinkedQueue<>();

    private ObservedNetwork(boolean hasTls) {
        this.hasTls = hasTls;
    }

    public static ObservedNetwork withTls() {
        return new ObservedNetwork(true);
    }

    /** The links of a process with this network behave like those of 2.2.0 without certificates. */
    public static ObservedNetwork ofFormerRelease() {
        return new ObservedNetwork(false);
    }

    /** One character for each byte. */
    public String written() {
        return String.join("", written);
    }

    @Override
    public boolean isInMemory() {
        return !hasTls;
    }

    @Override
    public EventLoopGroup newLoops(int threads, String name) {
        return Network.system().newLoops(threads, name);
    }

    @Override
    public ServerChannel newServerSocket() {
        return Network.system().newServerSocket();
    }

    @Override
    public Channel newSocket() {
        Channel socket = Network.system().newSocket();
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
                ByteBuf bytes = (ByteBuf) message;
                String text = bytes.toString(StandardCharsets.ISO_8859_1);
                if (closesTls && text.startsWith("\26")) {
                    bytes.release();
                    close(ctx, promise);
                } else {
                    written.add(text);
                    super.write(ctx, message, promise);
                }
            }
        });
        return socket;
    }
}
