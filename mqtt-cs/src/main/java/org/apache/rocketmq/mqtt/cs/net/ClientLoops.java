// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.SocketIo;

/** Owns the event loops {@code mqtt-loop-N}, which serve clients and their requests to brokers. */
public final class ClientLoops implements AutoCloseable {

    private final EventLoopGroup group;

    public ClientLoops(ConnectSettings settings) {
        this.group = SocketIo.newGroup(settings.eventLoops(), "mqtt-loop");
    }

    public EventLoopGroup group() {
        return group;
    }

    /** Blocks until the threads have ended. */
    @Override
    public void close() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
