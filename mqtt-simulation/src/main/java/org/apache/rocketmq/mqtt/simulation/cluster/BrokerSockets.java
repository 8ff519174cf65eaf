// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;

/** The sockets of a process, for its connections to RocketMQ. */
record BrokerSockets(Sockets sockets) implements Network {
    @Override
    public EventLoopGroup newLoops(int threads, String name) {
        return sockets.newLoops(threads, name);
    }

    @Override
    public Channel newSocket() {
        return sockets.newSocket();
    }
}
