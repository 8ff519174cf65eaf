// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;

/** A connection as the owner of a session. Calls become events of its pipeline, so they reach its present handler. */
public record ChannelOwner(Channel channel) implements SessionOwner {

    @Override
    public EventExecutor executor() {
        return channel.eventLoop();
    }

    @Override
    public void fail(Throwable fault) {
        channel.pipeline().fireExceptionCaught(fault);
    }

    @Override
    public void end(EndRequest request) {
        if (executor().inEventLoop()) {
            channel.pipeline().fireUserEventTriggered(request);
        } else { // The loop may have ended with a stop of the gateway, and the caller goes on with other connections.
            PortCall.execute(executor(), () -> channel.pipeline().fireUserEventTriggered(request));
        }
    }
}
