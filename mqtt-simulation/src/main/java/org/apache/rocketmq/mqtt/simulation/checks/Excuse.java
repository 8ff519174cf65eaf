// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.checks;

import java.util.Optional;

/**
 * The conditions and exceptions of the manual: docs/reference/reliability.md and the two pages beside it, unless another is named. {@link Excuses} decides
 * where they apply.
 */
enum Excuse {
    /** Messages that RocketMQ loses are lost. */
    BROKER_LOST_MESSAGE,
    /** A broker keeps a message, but loses the later entry that adds it to light queues. */
    BROKER_LOST_ENTRY,
    /** A broker fails, or the gateway cannot reach RocketMQ. */
    BROKER_AWAY,
    /** A gateway lacks the metadata or its lease while the brokers in use change. */
    LAYOUT_UNKNOWN,
    /** The boundary of a broker waits for the lease of a gateway that has failed. */
    BOUNDARY_UNKNOWN,
    /** The order across topics holds if no broker fails, also while a session reads. */
    BROKER_UNREADABLE,
    /** A broker whose index stands still cannot deliver (existing-cluster.md). */
    INDEX_STALLED,
    /** The assumption that notifications are at most seconds late. */
    PULL_LATE,
    /** The assumption that the last messages of a connection are stored within 1 s after their client has connected again. */
    STORED_AFTER_RECONNECT,
    /** A QoS 2 message may be in a broker that is away. */
    QOS2_WAITS,
    /** A QoS 1 message whose send got no answer is sent again. */
    SEND_REPEATED,
    /** The assumption that a send reaches its broker before a gateway searches for it. */
    LATE_SEND,

    /** A new subscription can get the messages of a service that a gateway reads again. */
    READ_AGAIN,
    /** A gateway crashes or is cut off. */
    GATEWAY_AWAY,
    /** The members of the groups and queues of a gateway that steps back can get messages of QoS 1 again. */
    HOLDER_STEPPED_BACK,
    /** A gateway process is suspended. */
    GATEWAY_SUSPENDED,
    /** No majority of metadata members runs, or the gateway cannot reach it. */
    NO_METADATA,
    /** Connected clients continue until the lease of their gateway has ended. */
    LEASE_LOST,
    /** A gateway is cut off from the metadata, and from all gateways that have it. */
    ISOLATED,
    /** Gateways cannot reach each other. */
    PEERS_APART,
    /** The copies for new subscriptions are stored after the acknowledgement. */
    ROUTE_COPY,
    /** The client's packets do not reach a running gateway. */
    PATH_BROKEN,
    /** A gateway stops or is drained. */
    PLANNED_STOP,
    /** The assumptions that the clocks of the brokers and of most members are right, and that no clock drifts. */
    CLOCKS_DIFFER,

    /** The client does not read or does not acknowledge. */
    CLIENT_STALLED,
    /** A packet does not wait for earlier messages if the client's window or socket is full. */
    WINDOW_FULL,
    /** The client is slowed at {@code maxUnansweredPublishes} (limits.md). */
    TOO_MANY_REQUESTS,
    /** A subscriber that got a message before it was stored can get it again, if a broker fails or the lease is in doubt. */
    DELIVERED_BEFORE_STORED,
    /** The writer of a retained topic waits up to 10 s for a gateway that does not confirm the one before. */
    AWAITS_OTHER_WRITER,
    /** Publishers are slowed at {@code overloadStoreLatencyMs} (limits.md). */
    PUBLISHER_SLOWED,
    /** A message of QoS 1 that its publisher sends again is a new message [MQTT-4.3.2-2]. */
    PUBLISHED_TWICE,
    /** The same, for a subscriber to which the first one was not due. */
    ONLY_SECOND_COPY,
    /** Messages of different QoS can overtake each other (messages.md). */
    QOS_CHANGED,
    /** When a client leaves, a stored session sends the rest of its waiting messages again. */
    WITHDRAWN,
    /** A message of QoS 2 that is discarded in flight still gets its PUBREL (differences.md). */
    DISCARDED_IN_FLIGHT,
    /** Each CONNECT takes the session over [MQTT-3.1.4-2]. */
    LATE_CONNECT,
    /** The messages of a client wait for the will of its last connection. */
    AWAITS_WILL,

    /** A service's retained message is not delivered if its topic has a later one when a gateway reads it. */
    SUPERSEDED,
    /** A late will with RETAIN is dropped if its client has retained another message since (ADR 008). */
    WILL_REPLACED,
    /** No other member gets a message of QoS 2 whose member's session has ended [MQTT5-4.8.2-5]. */
    MEMBER_SESSION_ENDED;

    Optional<Excuse> when(boolean applies) {
        return applies ? Optional.of(this) : Optional.empty();
    }
}
