// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.guard;

import java.util.Locale;
import org.apache.rocketmq.mqtt.common.internal.port.RefusalReason;
import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;

/** Why the {@link ConnectionLimiter} rejects a connection or a CONNECT. */
public enum RejectReason {
    /** The node has reached its limit of connections. */
    TOO_MANY_CONNECTIONS("maxConn", "connection closed"),
    TOO_MANY_CONNECTIONS_OF_ADDRESS("maxConnPerAddress", "connection closed"),
    /** Too many connections per second. */
    CONNECT_RATE("maxConnectsPerSecond", "connection closed"),
    CONNECT_RATE_OF_ADDRESS("maxConnectsPerSecondPerAddress", "connection closed"),
    /** Too many open connections without a session. */
    TOO_MANY_PENDING("maxPendingConnects", "connection closed"),
    TOO_MANY_PENDING_OF_ADDRESS("maxPendingConnectsPerAddress", "connection closed"),
    /** The client connects too often. */
    CLIENT_FLAPS("flapConnects", "CONNECT refused, return code 3"),
    /** Authentication failed too often for this address. */
    ADDRESS_FAILS("maxAuthFailures", "CONNECT refused, return code 3"),
    /** The node is overloaded. */
    OVERLOADED("overload...", "CONNECT refused, return code 3"),
    /** An operator sends the clients to other nodes. */
    DRAINING("", "CONNECT refused, return code 3");

    private final String key;
    private final String consequence;

    /** @param key name of the setting for this limit; empty if there is none */
    RejectReason(String key, String consequence) {
        this.key = key;
        this.consequence = consequence;
    }

    /** Value of the metric's tag, and name of the reason in the log. */
    public String tag() {
        return name().toLowerCase(Locale.ROOT);
    }

    RefusedConnection of(String client, String address) {
        return this == OVERLOADED || this == DRAINING
                ? new RefusedConnection(client, address, RefusalReason.UNAVAILABLE, tag())
                : new RefusedConnection(client, address, RefusalReason.LIMIT, key);
    }

    /** Describes for the log what happened, and which setting is responsible. */
    String description() {
        return "reason=" + tag() + " " + consequence + (key.isEmpty() ? "" : " (limit: " + key + " in connect.conf)");
    }
}
