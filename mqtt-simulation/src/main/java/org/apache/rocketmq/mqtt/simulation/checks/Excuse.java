// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.util.Optional;

/** The conditions and exceptions of the manual. {@link Excuses} decides where they apply. */
enum Excuse {
    BROKER_LOST_MESSAGE,
    BROKER_LOST_ENTRY,
    BROKER_AWAY,
    GATEWAY_AWAY,
    GATEWAY_SUSPENDED,
    NO_METADATA,
    LEASE_LOST,
    LATE_SEND,
    PEERS_APART,
    ROUTE_COPY,
    PATH_BROKEN,
    PLANNED_STOP,
    CLOCKS_DIFFER,
    CLIENT_STALLED,
    WINDOW_FULL,
    EARLIER_RELEASE,
    PUBLISHED_TWICE,
    LATE_CONNECT,
    MEMBER_SESSION_ENDED;

    Optional<Excuse> when(boolean applies) {
        return applies ? Optional.of(this) : Optional.empty();
    }
}
