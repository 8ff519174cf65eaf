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
import org.jspecify.annotations.Nullable;

/**
 * Slows the publishers of one event loop while the node is overloaded: after each PUBLISH, the gateway stops reading
 * from the client for the current pause of the {@link OverloadMonitor}. Every client gets its turn after one pause,
 * however many publish. Clients that do not publish are not slowed.
 *
 * <p>A PINGREQ waits behind the messages of its client, which connects again if the answer is late. So if the overload
 * lasts for a quarter of the keep-alive, the client pauses only once for each read of its socket.
 *
 * <p>Owns the timers of the paused clients. Event loop only.
 */
public final class PublishThrottle {
    /** Half the keep-alive then has 32 reads of up to 64 KiB. */
    private static final int PAUSES_PER_KEEP_ALIVE = 64;

    private final OverloadMonitor monitor;
    final EventExecutor loop;
    private final Counter pauses;
    private final Map<InboundFlow, Future<?>> paused = new LinkedHashMap<>();

    /** Null until a client pauses in the current overload. */
    private @Nullable Long firstPauseAt;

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
        if (pause > 0 && !paused.containsKey(client)) {
            long keepAlive = keepAliveSeconds == 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toNanos(keepAliveSeconds);
            pause = Math.min(pause, keepAlive / PAUSES_PER_KEEP_ALIVE);
            long now = loop.ticker().nanoTime();
            if (firstPauseAt == null) {
                firstPauseAt = now;
            }
            client.hold(now - firstPauseAt < keepAlive / 4 ? HoldReason.OVERLOAD : HoldReason.OVERLOAD_OF_SOCKET);
            pauses.increment();
            paused.put(client, loop.schedule(() -> release(client), pause, TimeUnit.NANOSECONDS));
        }
    }

    private void release(InboundFlow client) {
        Future<?> timer = paused.remove(client);
        if (timer != null) {
            timer.cancel(false);
            client.release(HoldReason.OVERLOAD);
            client.release(HoldReason.OVERLOAD_OF_SOCKET);
        }
    }

    /** Resumes all clients when the overload has ended. */
    void releaseAll() {
        firstPauseAt = null;
        List.copyOf(paused.keySet()).forEach(this::release);
    }
}
