// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Meters.Counter;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow;
import org.apache.rocketmq.mqtt.cs.codec.InboundFlow.HoldReason;

/**
 * Slows the publishers of one event loop while the node is overloaded: after each PUBLISH, the gateway stops reading
 * from the client for the current pause of the {@link OverloadMonitor}. Every client gets its turn after one pause,
 * however many publish. Clients that do not publish are not slowed.
 *
 * <p>Owns the timers of the paused clients. Event loop only.
 */
public final class PublishThrottle {
    /** A PINGREQ behind 32 messages is read within half the keep-alive. Otherwise its client would connect again. */
    private static final int PAUSES_PER_KEEP_ALIVE = 64;

    private final OverloadMonitor monitor;
    final EventExecutor loop;
    private final Counter pauses;
    private final Map<InboundFlow, Future<?>> paused = new LinkedHashMap<>();

    PublishThrottle(OverloadMonitor monitor, EventExecutor loop, Counter pauses) {
        this.monitor = monitor;
        this.loop = loop;
        this.pauses = pauses;
    }

    /**
     * Pauses a client after a PUBLISH.
     *
     * @param keepAliveSeconds 0 if the client waits for no PINGRESP
     */
    public void published(InboundFlow client, int keepAliveSeconds) {
        long pause = monitor.pauseNanos();
        if (pause > 0 && !client.isHeldFor(HoldReason.OVERLOAD)) {
            if (keepAliveSeconds > 0) {
                pause = Math.min(pause, TimeUnit.SECONDS.toNanos(keepAliveSeconds) / PAUSES_PER_KEEP_ALIVE);
            }
            client.hold(HoldReason.OVERLOAD);
            pauses.increment();
            paused.put(client, loop.schedule(() -> release(client), pause, TimeUnit.NANOSECONDS));
        }
    }

    private void release(InboundFlow client) {
        Future<?> timer = paused.remove(client);
        if (timer != null) {
            timer.cancel(false);
            client.release(HoldReason.OVERLOAD);
        }
    }

    /** Resumes all clients when the overload has ended. */
    void releaseAll() {
        List.copyOf(paused.keySet()).forEach(this::release);
    }
}
