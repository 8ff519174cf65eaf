// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;

/** The event loops and sockets for the connections to RocketMQ. Safe for any thread. */
public interface Network {
    static Network system() {
        return new SystemNetwork();
    }

    /** The caller shuts them down. */
    EventLoopGroup newLoops(int threads, String name);

    /** A TCP socket for one of these loops, not yet connected. */
    Channel newSocket();
}
