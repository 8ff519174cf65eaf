// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Where the commit log of one broker began when it was last asked. A light queue can be deleted once its last entry has
 * expired, and then counts its offsets from 0 again. Thread-safe.
 */
public final class LogStart {
    /** The answer is part of the runtime info, which is costly for RocketMQ 5. */
    static final long RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private volatile @Nullable Answer last;
    private final AtomicLong renewedAtNanos = new AtomicLong();

    private record Answer(long askedAtNanos, long position) {}

    public void reported(long askedAtNanos, long position) {
        renewedAtNanos.set(askedAtNanos);
        last = new Answer(askedAtNanos, position);
    }

    /** Whether the log still had a position a few minutes ago. False if that is not known. */
    public boolean keeps(long position, long nowNanos) {
        Answer known = last;
        return known != null && nowNanos - known.askedAtNanos < 2 * RENEWAL_NANOS && position >= known.position;
    }

    /** Whether the caller has to ask the broker again. */
    public boolean takeRenewal(long nowNanos) {
        long before = renewedAtNanos.get();
        return last != null && nowNanos - before >= RENEWAL_NANOS && renewedAtNanos.compareAndSet(before, nowNanos);
    }
}
