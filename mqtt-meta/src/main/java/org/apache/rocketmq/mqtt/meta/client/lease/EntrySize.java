// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.lease;

import java.time.Duration;

/**
 * How many commands the next log entry of a gateway may have. A query or a lease waits for one entry of each gateway. So when
 * a whole fleet leaves, the entries must together be short, however many gateways there are. Not thread-safe.
 */
final class EntrySize {
    /** So many share the cost of an entry well enough. */
    static final int FEWEST = 256;

    static final int MOST = 4_096;

    /** The aim for the answer to an entry, far below a lease and the time limit of a query. */
    static final Duration ROUND = Duration.ofSeconds(1);

    private int commands = FEWEST;

    int commands() {
        return commands;
    }

    /** The size at most doubles, because other gateways may raise theirs at the same time. */
    void onAnswer(int sent, long afterNanos) {
        long fitting = sent * ROUND.toNanos() / Math.max(afterNanos, ROUND.toNanos() / 2);
        commands = (int) Math.max(FEWEST, Math.min(MOST, fitting));
    }
}
