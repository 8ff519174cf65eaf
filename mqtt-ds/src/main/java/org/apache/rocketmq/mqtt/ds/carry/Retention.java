// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.carry;

import java.util.Collection;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/** How long a broker keeps messages at least: its {@code fileReservedTime}. Times are in milliseconds. */
record Retention(long millis) {
    /** With {@code fileReservedTime=0}, each copy would be old at once. */
    private static final long YOUNGEST_OLD = 30_000;

    private static final long SHORTEST_PAUSE = 10_000;

    static Retention of(Broker broker) {
        return new Retention(broker.capabilities().retention().toMillis());
    }

    static Retention shortestOf(Collection<Broker> brokers) {
        return new Retention(
                brokers.stream().mapToLong(broker -> of(broker).millis).min().orElseThrow());
    }

    /** Whether the last quarter of a message's time has begun. */
    boolean isOld(long storedAtMillis, long nowMillis) {
        return nowMillis - storedAtMillis >= Math.max(YOUNGEST_OLD, millis / 4 * 3);
    }

    /** @param endMillis of the message or its session; 0 if there is none */
    boolean deletesBefore(long storedAtMillis, long endMillis) {
        return endMillis == 0 || storedAtMillis + millis < endMillis;
    }

    /** Between the starts of two passes, so that an old message meets four of them. */
    long pauseMillis() {
        return Math.max(SHORTEST_PAUSE, millis / 16);
    }
}
