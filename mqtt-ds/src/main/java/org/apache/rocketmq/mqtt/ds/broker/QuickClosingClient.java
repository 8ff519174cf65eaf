// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.common.ServiceThread;
import org.apache.rocketmq.remoting.ChannelEventListener;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyEvent;
import org.apache.rocketmq.remoting.netty.NettyEventType;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;

/**
 * RocketMQ's client without a pause in its shutdown. The shutdown waits for the thread that calls the listener, and that
 * thread checks its stop flag only after an event or after three seconds.
 */
class QuickClosingClient extends NettyRemotingClient {

    /** @param listener must ignore idle connections, because such an event wakes the thread */
    QuickClosingClient(NettyClientConfig config, ChannelEventListener listener) {
        super(config, listener);
    }

    @Override
    public final void shutdown() {
        ServiceThread events = nettyEventExecutor;
        events.makeStop();
        putNettyEvent(new NettyEvent(NettyEventType.IDLE, "", null));
        super.shutdown();
    }
}
