// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.memory;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.port.Meters;

/**
 * Limits the bytes of large messages that one event loop writes before it reads its sockets again, so that a roll-out does
 * not delay small messages. Connections continue in rotation. Event loop only.
 */
public final class OutputScheduler {
    private static final int BYTES_PER_RUN = 64 << 10;

    final MessageCache cache;
    final Meters.Counter closedForMemory;
    final Meters.Counter closedInMessage;
    final EventExecutor loop;

    /** Each connection at most once. */
    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();

    private int left = BYTES_PER_RUN;
    private boolean isScheduled;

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
            Future<?> unused = loop.schedule(this::run, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void run() {
        isScheduled = false;
        left = BYTES_PER_RUN;
        for (int count = ready.size(); count > 0 && mayWrite(); count--) {
            ready.remove().run();
        }
        if (!ready.isEmpty()) {
            schedule();
        }
    }
}
