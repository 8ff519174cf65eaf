// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.net;

import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ServerChannel;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A listener, which owns the connections that its process has not accepted yet. */
final class SimServerSocket extends SimChannel implements ServerChannel {
    private final Queue<SimSocket> backlog = new ArrayDeque<>();
    private @Nullable InetSocketAddress address;

    SimServerSocket(Sockets sockets) {
        super(null, sockets);
    }

    void offer(TcpEnd end) {
        SimSocket socket = new SimSocket(this, sockets);
        socket.use(end);
        backlog.add(socket);
        signal();
    }

    @Override
    boolean isReady() {
        return readPending && !backlog.isEmpty();
    }

    @Override
    void handleReady() {
        if (isReady()) {
            readPending = false;
            pipeline().fireChannelRead(backlog.remove()).fireChannelReadComplete();
        }
    }

    @Override
    void closeSocket() {
        while (!backlog.isEmpty()) {
            backlog.remove().closeSocket();
        }
    }

    @Override
    protected void doBind(SocketAddress local) throws BindException {
        InetSocketAddress wanted = (InetSocketAddress) local;
        address = new InetSocketAddress(wanted.getAddress(), sockets.bind(wanted.getPort(), this));
    }

    @Override
    public boolean isActive() {
        return isOpen() && address != null;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return null;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) {
        throw new UnsupportedOperationException("a listener cannot write");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.tryFailure(new UnsupportedOperationException("a listener cannot connect"));
            }
        };
    }
}
