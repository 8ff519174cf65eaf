// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.state.Bridge;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.cs.codec.Dialect;

/** What the other server has announced in its CONNACK. */
record ServerLimits(Dialect dialect, ServerProperties announced) {
    static final Duration SESSION_EXPIRY = Duration.ofDays(7);

    /** For MQTT 3.1.1, and within the packet IDs. */
    private static final int MOST_IN_FLIGHT = 1_000;

    private static final long PING_SECONDS = 20;

    int window() {
        long window = announced.number(ServerProperties.RECEIVE_MAXIMUM, MOST_IN_FLIGHT);
        return (int) Math.max(1, Math.min(window, MOST_IN_FLIGHT));
    }

    long maxPacketSize() {
        return announced.number(ServerProperties.MAXIMUM_PACKET_SIZE, Long.MAX_VALUE);
    }

    boolean hasQos1() {
        return announced.number(ServerProperties.MAXIMUM_QOS, 2) > 0;
    }

    boolean retains() {
        return announced.number(ServerProperties.RETAIN_AVAILABLE, 1) == 1;
    }

    long pingSeconds() {
        long keepAlive = announced.number(ServerProperties.SERVER_KEEP_ALIVE, 0); // [MQTT5-3.2.2-21]
        return keepAlive == 0 ? PING_SECONDS : Math.min(keepAlive, PING_SECONDS);
    }

    RemoteClient.Terms terms(Bridge bridge) {
        List<String> limits = new ArrayList<>();
        if (!dialect.isMqtt5()) {
            limits.add("the server has only MQTT 3.1.1, so messages cross without properties"
                    + (dialect.isBridge() ? "" : ", and new inbound ones without RETAIN"));
        }
        if (!hasQos1() && bridge.qos() != Qos.AT_MOST_ONCE) {
            limits.add("the server has only QoS 0");
        }
        if (!retains() && bridge.retain()) {
            limits.add("the server has no retained messages, so outbound ones cross without RETAIN");
        }
        long expiry = announced.number(ServerProperties.SESSION_EXPIRY, Long.MAX_VALUE);
        if (expiry < SESSION_EXPIRY.toSeconds()) {
            limits.add("the server keeps the session only for " + expiry + " s");
        }
        // A server that has only a part of MQTT 5.0 may also ignore No Local, which it cannot announce.
        boolean isPartial = announced.number(ServerProperties.MAXIMUM_QOS, 2) < 2
                || announced.number(ServerProperties.SUBSCRIPTION_IDENTIFIERS_AVAILABLE, 1) == 0;
        RemoteClient.Echoes echoes = dialect == Dialect.V3_1_1
                ? RemoteClient.Echoes.ALWAYS
                : isPartial ? RemoteClient.Echoes.MAYBE : RemoteClient.Echoes.NONE;
        return new RemoteClient.Terms(dialect.isMqtt5(), retains(), echoes, limits);
    }
}
