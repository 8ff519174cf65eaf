// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import io.netty.channel.Channel;
import org.apache.rocketmq.mqtt.cs.connect.ConnectMeters;
import org.apache.rocketmq.mqtt.cs.session.EventLoopServices;
import org.apache.rocketmq.mqtt.cs.transport.Boundaries;

/** What the clients of a listener speak above their transport. Called on the event loop of each connection. */
@FunctionalInterface
public interface Protocol {
    /** The name of the first handler. Those of the transport are added before it. */
    String DECODER = "decoder";

    /**
     * The handlers must limit the time for the login, which covers TLS too, and act on the events {@link
     * org.apache.rocketmq.mqtt.cs.EndRequest} and {@link org.apache.rocketmq.mqtt.cs.codec.Fault}.
     */
    void addHandlers(Channel channel, EventLoopServices loop, ConnectMeters meters);

    /** For the bytes that one client gets. */
    default Boundaries newBoundaries() {
        return Boundaries.ofMqtt();
    }
}
