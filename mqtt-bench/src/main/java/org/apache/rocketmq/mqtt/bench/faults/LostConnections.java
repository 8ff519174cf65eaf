// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;

/** Finds the connections that any MQTT client loses in a time in which none may. Safe for any thread. */
final class LostConnections {

    private final EventLog log;
    private final Map<String, List<String>> clientsByReason = new TreeMap<>();
    private boolean judging;

    LostConnections(MqttServers servers, EventLog log) {
        this.log = log;
        servers.observeLosses(this::lost);
    }

    synchronized void begin() {
        clientsByReason.clear();
        judging = true;
    }

    /** Takeovers close connections on purpose, and have their own checker. */
    private synchronized void lost(String clientId, String reason) {
        if (judging && !clientId.contains(TakeoverClient.NAME)) {
            clientsByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(clientId);
            log.event("lost", "client", clientId, "reason", reason);
        }
    }

    /** @return the faults since {@link #begin}, one for each reason */
    synchronized List<String> end() {
        judging = false;
        List<String> faults = new ArrayList<>();
        clientsByReason.forEach((reason, clients) ->
                faults.add(clients.size() + " connections lost (" + reason + "), for example " + clients.get(0)));
        return faults;
    }
}
