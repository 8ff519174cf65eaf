// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Tracks sends on ended connections: a broker that hung can read them even after a new answer. Thread-safe. */
public final class InterruptedSends {

    /** How long a running broker may take to read the received data of a connection. */
    public static final long READ_NANOS = 1_000_000_000L;

    private final AtomicInteger ended = new AtomicInteger(); // number of connections; wraps around

    /** If an older answer replaces a newer one in a race, callers only wait longer. */
    private volatile Answer answer = new Answer(0, 0);

    /** @param endedBefore connections that had ended when the request was sent */
    private record Answer(int endedBefore, long atNanos) {}

    private final Host host;

    InterruptedSends(Host host) {
        this.host = host;
    }

    void connectionEnded() {
        ended.incrementAndGet();
    }

    public int connectionsEnded() {
        return ended.get();
    }

    /** The broker answered a request that was sent when this number of connections had ended. */
    public void brokerAnswered(int connections) {
        if (connections - answer.endedBefore > 0) {
            answer = new Answer(connections, host.nanos());
        }
    }

    /** How long the broker may still read interrupted sends; 0 if there are none. */
    public long unreadForMillis() {
        Answer last = answer;
        int connections = ended.get();
        if (connections == 0) {
            return 0;
        }
        long since = last.endedBefore == connections ? host.nanos() - last.atNanos : 0;
        return Math.max(0, (READ_NANOS - since + 999_999) / 1_000_000);
    }
}
