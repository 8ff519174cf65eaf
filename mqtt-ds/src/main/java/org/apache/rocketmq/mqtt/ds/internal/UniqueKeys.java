// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.internal;

import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/**
 * Makes values for the property UNIQ_KEY, in the format of RocketMQ's client: 32 hex digits, for an IPv4 address, six
 * bytes of the producer, the milliseconds since the start of the month, and a counter. Tools read the time. Thread-safe.
 */
public final class UniqueKeys {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** Some tools connect to the address in an id. */
    private static final String LOOPBACK = "7F000001";

    private final Host host;
    private final String prefix;

    /** Wraps around. Its last 16 bits tell the keys of a millisecond apart, and those of a month fit into 32 bits. */
    private final AtomicInteger counter;

    private volatile Month month = new Month(0, 0);

    private record Month(long startMillis, long endMillis) {
        static Month at(long millis) {
            ZoneId zone = ZoneId.systemDefault();
            YearMonth month = YearMonth.from(Instant.ofEpochMilli(millis).atZone(zone));
            return new Month(startOf(month, zone), startOf(month.plusMonths(1), zone));
        }

        private static long startOf(YearMonth month, ZoneId zone) {
            return month.atDay(1).atStartOfDay(zone).toInstant().toEpochMilli();
        }
    }

    public UniqueKeys(Host host) {
        long random = host.secrets().nextLong(); // processes that start together must differ
        this.host = host;
        this.prefix = LOOPBACK + HEX.toHexDigits(random >>> Short.SIZE, 12);
        this.counter = new AtomicInteger((int) random);
    }

    public String next() {
        long now = host.millis();
        Month current = month;
        if (now < current.startMillis || now >= current.endMillis) {
            current = Month.at(now);
            month = current;
        }
        return prefix.concat(HEX.toHexDigits(
                ((now - current.startMillis) << Short.SIZE) | (counter.getAndIncrement() & 0xFFFF), 12));
    }
}
