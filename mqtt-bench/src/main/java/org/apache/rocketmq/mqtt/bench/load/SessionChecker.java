// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the session of one client: a persistent session is there at every CONNECT but the first, a clean one never is,
 * no subscription is refused, and the server keeps to the protocol. Safe for any thread.
 */
public final class SessionChecker {
    /** The first code of a SUBACK that refuses a subscription. MQTT 3.1.1 has no other. */
    public static final int REFUSED = 0x80;

    private final String client;
    private final boolean clean;
    private final Map<String, Integer> violations = new TreeMap<>();
    private boolean mayBeKnown;
    private int connections;
    private int sessionsLost;

    public SessionChecker(String client, boolean clean) {
        this.client = client;
        this.clean = clean;
    }

    public synchronized void connected(boolean sessionPresent) {
        if (sessionPresent && (clean || !mayBeKnown)) {
            violated("a new session was there before [MQTT-3.2.2-1]");
        } else if (!sessionPresent && !clean && connections > 0) {
            sessionsLost++;
        }
        connections++;
        mayBeKnown = true;
    }

    /** The server may have accepted a CONNECT without the client knowing. */
    public synchronized void failed() {
        mayBeKnown = true;
    }

    /** @param granted QoS, or a code from {@link #REFUSED} on */
    public synchronized void subscribed(String filter, int granted) {
        if (granted >= REFUSED) {
            violated("subscription refused: " + filter);
        }
    }

    public synchronized void violated(String how) {
        violations.merge(how.replaceAll("packet id \\d+", "a packet id"), 1, Integer::sum);
    }

    public synchronized int connections() {
        return connections;
    }

    public synchronized List<String> faults() {
        List<String> faults = new ArrayList<>();
        if (sessionsLost > 0) {
            faults.add(client + " found no session at " + sessionsLost + " of " + connections + " connections");
        }
        violations.forEach((how, count) -> faults.add(client + ": " + count + " times " + how));
        return faults;
    }
}
