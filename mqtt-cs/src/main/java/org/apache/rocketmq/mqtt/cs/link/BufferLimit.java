// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.link;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the sum of the buffers of connections. Above the limit, connections with more than an equal share cannot grow;
 * at twice the limit, none can. Thread-safe.
 */
public final class BufferLimit {
    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private final AtomicInteger users = new AtomicInteger();

    public BufferLimit(long limit) {
        this.limit = limit;
    }

    /** Counts the new size of a connection's buffers. Returns false if the connection must be closed to free them. */
    public boolean resize(long from, long to) {
        long sum = used.addAndGet(to - from);
        int count = users.addAndGet(Long.signum(to) - Long.signum(from));
        return to <= from || sum <= limit || (to <= limit / count && sum <= 2 * limit);
    }

    /** Whether connections should leave their bytes in the sockets if they can. */
    public boolean isScarce() {
        return used.get() > limit / 2;
    }

    public long limit() {
        return limit;
    }
}
