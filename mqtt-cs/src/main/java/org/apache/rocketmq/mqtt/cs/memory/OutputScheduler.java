// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Meters;

/**
 * Limits the bytes of large messages that one event loop writes before it reads its sockets again, so that a roll-out does
 * not delay small messages. The limit grows with the time that the loop spends on other work. Otherwise, on a loop that is
 * busy with TLS handshakes, each of a thousand downloads would stand still for longer than its keep-alive. Connections
 * continue in rotation. Event loop only.
 */
public final class OutputScheduler {
    private static final int SLICE_BYTES = 64 << 10;

    /** Other work of this length earns a further slice, which takes about a tenth of that time. */
    private static final long NANOS_PER_SLICE = TimeUnit.MILLISECONDS.toNanos(2);

    final MessageCache cache;
    final Meters.Counter closedForMemory;
    final Meters.Counter closedInMessage;
    final EventExecutor loop;

    /** Each connection at most once. */
    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();

    private int left = SLICE_BYTES;
    private boolean isScheduled;
    private long waitsSinceNanos;

    public OutputScheduler(MessageCache cache, EventExecutor loop, Meters meters) {
        this.cache = cache;
        this.loop = loop;
        this.closedForMemory = meters.discard("unread_output");
        this.closedInMessage = meters.discard("gone_while_sent");
    }

    boolean mayWrite() {
        return left > 0;
    }

    void wrote(int bytes) {
        left -= bytes;
        schedule();
    }

    void add(Runnable connection) {
        ready.add(connection);
        schedule();
    }

    /** The event loop reads its sockets before it runs a scheduled task. */
    private void schedule() {
        if (!isScheduled && !loop.isShuttingDown()) {
            isScheduled = true;
            waitsSinceNanos = loop.ticker().nanoTime();
            Future<?> _ = loop.schedule(this::run, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        isScheduled = false;
        long slices = 1 + (loop.ticker().nanoTime() - waitsSinceNanos) / NANOS_PER_SLICE;
        do {
            writeSlice();
        } while (--slices > 0 && !ready.isEmpty());
        waitsSinceNanos = loop.ticker().nanoTime(); // its own writes earn nothing
        if (!ready.isEmpty()) {
            schedule();
        }
    }

    private void writeSlice() {
        left = SLICE_BYTES;
        for (int count = ready.size(); count > 0 && mayWrite(); count--) {
            ready.remove().run();
        }
    }
}
