// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Last handler of a listening socket: logs why it cannot accept connections. Netty tries again after a second. */
final class AcceptFailureLogger extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(AcceptFailureLogger.class);

    private final String listener;
    private final LogThrottle throttle;

    AcceptFailureLogger(Host host, String listener) {
        this.throttle = LogThrottle.everyTenSeconds(host::nanos);
        this.listener = listener;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (throttle.isDue()) {
            LOG.warn(
                    "listener={} cannot accept connections now: {} (if there are too many open files, raise ulimit -n, or LimitNOFILE in a systemd unit)",
                    listener,
                    cause.getMessage());
        }
    }
}
