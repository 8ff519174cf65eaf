// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;

/** The event loops and sockets of a process. Safe for any thread. */
public interface Network {
    static Network system() {
        return SocketIo.INSTANCE;
    }

    /** The caller shuts them down. */
    EventLoopGroup newLoops(int threads, String name);

    Channel newSocket();

    ServerChannel newServerSocket();

    /**
     * Whether the bytes stay in this process, as in a simulation. Links between gateways and from fronts then have no TLS,
     * because the JDK takes the clock and the random numbers for TLS from the real host.
     */
    default boolean isInMemory() {
        return false;
    }

    /** Several of these can bind one port; the kernel divides the senders among them. */
    default Channel newSharedUdpSocket() {
        throw new UnsupportedOperationException(this + " has no UDP");
    }

    /** Limits the bytes that wait in the kernel for each accepted socket, where that is possible. */
    default ServerBootstrap limitUnsent(ServerBootstrap bootstrap, long bytes) {
        return bootstrap;
    }

    /** Changes that limit for one socket. */
    default void limitUnsent(Channel channel, long bytes) {}
}
