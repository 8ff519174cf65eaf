// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the clients of one run have received. */
final class Trace {

    /** The events of each connection. Its name is the client and the line of its CONNECT, such as "a5@3". */
    final Map<String, List<Event>> connections = new LinkedHashMap<>();

    /** Of a run on mosquitto: how many events a connection had, each time the run waited for its deliveries. */
    final List<Integer> checkpoints = new ArrayList<>();

    /** Null if the run reached its end. */
    @Nullable
    Timeout timeout;

    /**
     * The run gave up waiting for a connection.
     *
     * @param due how many events the connection had on mosquitto at this point
     * @param awaited the answers that did not come; empty if only deliveries are missing
     */
    record Timeout(String connection, int due, String awaited) {}

    List<Event> events(String connection) {
        return connections.getOrDefault(connection, List.of());
    }

    static long deliveries(List<Event> events) {
        return events.stream().filter(Event::isDelivery).count();
    }
}
