// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import org.apache.rocketmq.common.ServiceThread;
import org.apache.rocketmq.remoting.ChannelEventListener;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyEvent;
import org.apache.rocketmq.remoting.netty.NettyEventType;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;

/**
 * RocketMQ's client without waits after a connection or the client itself is closed.
 */
class QuickClosingClient extends NettyRemotingClient {

    /** @param listener must ignore idle connections, because such an event wakes the thread */
    QuickClosingClient(NettyClientConfig config, ChannelEventListener listener) {
        super(config, listener);
    }

    /**
     * RocketMQ's client fails the requests of a closed connection only if no new one has replaced it yet. Otherwise they
     * stay open until their time-out, and a broker has only one open probe.
     */
    @Override
    public final void putNettyEvent(NettyEvent event) {
        if (event.getType() == NettyEventType.CONNECT) {
            Channel channel = event.getChannel();
            ChannelFuture unused = channel.closeFuture().addListener(closed -> failFast(channel));
        }
        super.putNettyEvent(event);
    }

    /** Waits for the thread that calls the listener, which checks its stop flag only after an event or three seconds. */
    @Override
    public final void shutdown() {
        ServiceThread events = nettyEventExecutor;
        events.makeStop();
        putNettyEvent(new NettyEvent(NettyEventType.IDLE, "", null));
        super.shutdown();
    }
}
