// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import io.netty.channel.Channel;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;

/** The gateway, as its links see it. Called on their event loops. */
public interface StreamAcceptor {
    Availability availability();

    /** How long the fronts may take for the moves of a stop, before they have to hurry. */
    Duration timeToStop();

    /** Adds the handlers to the channel of a new connection, or closes it. */
    void acceptNew(Channel stream);

    /** Adds the handlers to a channel that has a ticket. Returns false to give it back to the front. */
    boolean acceptMoved(Channel stream);

    /** A front has ended a connection before its first packet. */
    void refusedAtFront(RefusedConnection connection);
}
