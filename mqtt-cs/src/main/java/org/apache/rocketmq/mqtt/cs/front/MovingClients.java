// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The clients of one event loop that move or have just moved. Clients disconnect if a PINGRESP is late, so the front
 * answers for these. At other times, a late answer rightly tells a client that its gateway has failed. Event loop only.
 */
final class MovingClients {
    /** In a shorter move a gateway answers, so that PINGRESP keeps its order with other answers. */
    private static final long LATE_IN_MOVE_NANOS = Duration.ofMillis(300).toNanos();

    private static final long LATE_AFTER_MOVE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A gateway that has just started gets many sessions at once, and can be seconds behind. */
    private static final long SETTLING_NANOS = Duration.ofSeconds(10).toNanos();

    /** With the time when the move began. */
    private final Map<ClientHandler, Long> moving = new LinkedHashMap<>();

    /** With the time when the move ended. */
    private final Map<ClientHandler, Long> settling = new LinkedHashMap<>();

    /** Does nothing if the client is moving already. */
    void begin(ClientHandler client, long now) {
        moving.putIfAbsent(client, now);
    }

    /** The session runs, at its new or its old gateway. Returns how long the move has taken. */
    long end(ClientHandler client, long now) {
        settling.put(client, now);
        return now - Objects.requireNonNullElse(moving.remove(client), now);
    }

    void remove(ClientHandler client) {
        moving.remove(client);
        settling.remove(client);
    }

    void tick(long now) {
        settling.values().removeIf(endedAt -> now - endedAt > SETTLING_NANOS);
        List.copyOf(moving.keySet()).forEach(client -> client.answerPingsSince(now - LATE_IN_MOVE_NANOS));
        List.copyOf(settling.keySet()).forEach(client -> client.answerPingsSince(now - LATE_AFTER_MOVE_NANOS));
    }
}
