// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import io.netty.channel.EventLoop;
import java.time.Duration;
import org.apache.rocketmq.mqtt.cs.guard.ConnectionLimiter;
import org.apache.rocketmq.mqtt.cs.link.MemoryBudget;
import org.apache.rocketmq.mqtt.cs.transport.TlsHandshakeQueue;

/** What the connections of one event loop of the front share. */
record FrontLoop(
        EventLoop executor,
        Duration connectTimeout,
        ConnectionLimiter limiter,
        MemoryBudget budget,
        TlsHandshakeQueue handshakes,
        FrontMeters meters) {
    long now() {
        return executor.ticker().nanoTime();
    }
}
