// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits how often a repeated message is written to the log, so that clients cannot fill the disk, and counts the
 * messages left out. Safe for any thread. Keeps an entry for each subject forever, so there must be few subjects.
 */
public final class LogThrottle {

    private static final Object NO_SUBJECT = new Object();

    private final LongSupplier nanoClock;
    private final long intervalNanos;
    private final Map<Object, Long> logged = new ConcurrentHashMap<>();
    private final AtomicLong suppressed = new AtomicLong();

    /**
     * Allows one message a minute for each subject.
     *
     * @param nanoClock {@link System#nanoTime}, or the clock of a test
     */
    public LogThrottle(LongSupplier nanoClock) {
        this(nanoClock, TimeUnit.MINUTES.toNanos(1));
    }

    private LogThrottle(LongSupplier nanoClock, long intervalNanos) {
        this.nanoClock = nanoClock;
        this.intervalNanos = intervalNanos;
    }

    /** Allows one message in ten seconds for each subject. */
    public static LogThrottle everyTenSeconds(LongSupplier nanoClock) {
        return new LogThrottle(nanoClock, TimeUnit.SECONDS.toNanos(10));
    }

    /** Whether the caller should log now, for a message without a subject. */
    public boolean isDue() {
        return isDue(NO_SUBJECT);
    }

    /** Whether the caller should log now. */
    public boolean isDue(Object subject) {
        long now = nanoClock.getAsLong();
        Long last = logged.get(subject);
        boolean isDue = last == null
                ? logged.putIfAbsent(subject, now) == null
                : now - last >= intervalNanos && logged.replace(subject, last, now);
        if (!isDue) {
            suppressed.incrementAndGet();
        }
        return isDue;
    }

    /** Returns how many messages of all subjects were left out since the last call. */
    public long suppressed() {
        return suppressed.getAndSet(0);
    }
}
