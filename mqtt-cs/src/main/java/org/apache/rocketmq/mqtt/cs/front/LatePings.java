// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Answers the PINGREQ of one event loop's clients if their gateway is late. They would disconnect otherwise, and their
 * return would delay it further. Event loop only.
 */
final class LatePings {
    /** In a shorter move a gateway answers, so that PINGRESP keeps its order with other answers. */
    private static final long LATE_IN_MOVE_NANOS = Duration.ofMillis(300).toNanos();

    private static final long LATE_NANOS = Duration.ofSeconds(1).toNanos();

    /** With the time when the move began. */
    private final Map<ClientHandler, Long> moving = new HashMap<>();

    private final Set<ClientHandler> asking = new LinkedHashSet<>();

    void asks(ClientHandler client) {
        asking.add(client);
    }

    /** Does nothing if the client is moving already. */
    void moveBegins(ClientHandler client, long now) {
        moving.putIfAbsent(client, now);
    }

    /** The session runs, at its new or its old gateway, or there is none. Returns how long the move has taken. */
    long moveEnds(ClientHandler client, long now) {
        return now - Objects.requireNonNullElse(moving.remove(client), now);
    }

    void remove(ClientHandler client) {
        moving.remove(client);
        asking.remove(client);
    }

    void tick(long now) {
        for (ClientHandler client : List.copyOf(asking)) {
            if (moving.containsKey(client)) {
                client.answerPingsSince(now - LATE_IN_MOVE_NANOS);
            } else if (client.hasLivingGateway()) {
                client.answerPingsSince(now - LATE_NANOS);
            }
        }
        asking.removeIf(client -> !client.awaitsPingAnswer());
    }
}
