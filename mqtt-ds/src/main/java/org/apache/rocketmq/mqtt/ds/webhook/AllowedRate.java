// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.webhook;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spaces requests evenly, as the header {@code WebHook-Allowed-Rate} asks: a number of requests a minute, or an asterisk
 * for any number. Any thread; guarded by this.
 */
final class AllowedRate {

    private static final Logger LOG = LoggerFactory.getLogger(AllowedRate.class);

    static final String HEADER = "WebHook-Allowed-Rate";

    private static final Pattern POSITIVE = Pattern.compile("0*[1-9]\\d{0,17}");

    private final LongSupplier nanoClock;
    private long intervalNanos;
    private long nextAtNanos;

    AllowedRate(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.nextAtNanos = nanoClock.getAsLong();
    }

    synchronized void set(String header) {
        String rate = header.strip();
        if (POSITIVE.matcher(rate).matches()) {
            intervalNanos = Duration.ofMinutes(1).toNanos() / Long.parseLong(rate);
        } else if (rate.equals("*")) {
            intervalNanos = 0;
        } else {
            LOG.warn(
                    "a receiver of events answers with {}: {} (expected: a positive number or *); it is ignored",
                    HEADER,
                    rate);
        }
    }

    /** How long the next request has to wait; not positive if it can be sent now. */
    synchronized long nanosLeft() {
        return nextAtNanos - nanoClock.getAsLong();
    }

    /** Whether the caller may send a request now. Later callers then wait. */
    synchronized boolean tryRequest() {
        boolean isDue = nanosLeft() <= 0;
        if (isDue) {
            nextAtNanos = nanoClock.getAsLong() + intervalNanos;
        }
        return isDue;
    }
}
