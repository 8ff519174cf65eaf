// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import io.netty.util.concurrent.EventExecutor;

/** What runs a session on this gateway: the connection of a client, or a shared group. Safe for any thread. */
public interface SessionOwner {

    /** The event loop that owns all state of the session. */
    EventExecutor executor();

    /** Ends the session because one of its tasks has thrown an exception: a bug in the gateway. */
    void fail(Throwable fault);

    /** Asks the owner to end the session on its event loop. The session may have ended before. */
    void end(EndRequest request);
}
