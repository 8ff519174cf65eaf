// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.EventLoopGroup;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.Blocking;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Network;

/** Owns the event loops {@code mqtt-loop-N}, which serve clients and their requests to brokers. */
public final class ClientLoops implements AutoCloseable {

    private final Host host;
    private final Network network;
    private final EventLoopGroup group;

    public ClientLoops(Host host, Network network, ConnectSettings settings) {
        this.host = host;
        this.network = network;
        this.group = network.newLoops(settings.eventLoops(), "mqtt-loop");
    }

    public Host host() {
        return host;
    }

    public Network network() {
        return network;
    }

    public EventLoopGroup group() {
        return group;
    }

    /** Blocks until the threads have ended. */
    @Override
    public void close() {
        Blocking.shutDown(host, group);
    }
}
