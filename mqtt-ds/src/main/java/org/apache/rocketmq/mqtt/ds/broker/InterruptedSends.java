// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import org.apache.rocketmq.mqtt.common.internal.Host;

/** Tracks sends on ended connections: a broker that hung can read them even after a new answer. Thread-safe. */
public final class InterruptedSends {

    /** How long a running broker may take to read the received data of a connection. */
    private static final long READ_NANOS = 1_000_000_000L;

    private int ended; // number of connections
    private int endedBeforeAnswer; // of these, how many had ended when the last answered request was sent
    private long answeredAtNanos;

    private final Host host;

    InterruptedSends(Host host) {
        this.host = host;
    }

    /** For plug-ins. */
    public InterruptedSends() {
        this(Host.system());
    }

    synchronized void connectionEnded() {
        ended++;
    }

    public synchronized int connectionsEnded() {
        return ended;
    }

    /** The broker answered a request that was sent when this number of connections had ended. */
    public synchronized void brokerAnswered(int connections) {
        if (connections > endedBeforeAnswer) {
            endedBeforeAnswer = connections;
            answeredAtNanos = host.nanos();
        }
    }

    /** How long the broker may still read interrupted sends; 0 if there are none. */
    public synchronized long unreadForMillis() {
        if (ended == 0) {
            return 0;
        }
        long since = endedBeforeAnswer == ended ? host.nanos() - answeredAtNanos : 0;
        return Math.max(0, (READ_NANOS - since + 999_999) / 1_000_000);
    }
}
