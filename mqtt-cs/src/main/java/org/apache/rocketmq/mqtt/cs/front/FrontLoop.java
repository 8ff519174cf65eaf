// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.cs.ConnectQueue;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.link.BufferLimit;

/**
 * What the connections of one event loop of the front share.
 *
 * @param channels all clients and links
 */
record FrontLoop(
        Host host,
        Network network,
        EventLoop executor,
        ChannelGroup channels,
        Duration connectTimeout,
        ConnectionLimiter limiter,
        ConnectOrder order,
        BufferLimit budget,
        ConnectQueue handshakes,
        FrontMeters meters) {
    long now() {
        return executor.ticker().nanoTime();
    }

    /** Netty can end an event loop without closing its channels. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void closeChannels() {
        channels.forEach(channel -> channel.unsafe().close(channel.voidPromise())); // does not wait for last bytes
        channels.close(); // also those that are added later
    }
}
