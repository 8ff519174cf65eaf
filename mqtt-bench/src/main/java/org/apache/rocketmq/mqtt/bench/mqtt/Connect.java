// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.mqtt;

import org.apache.rocketmq.mqtt.common.wire.ClientPackets;
import org.apache.rocketmq.mqtt.common.wire.PacketWriter;
import org.apache.rocketmq.mqtt.common.wire.Publication;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a CONNECT.
 *
 * @param user empty: neither user name nor password
 * @param keepAliveSeconds 0: off
 * @param receiveMaximum most messages of QoS 1 and 2 that the server may send before one is acknowledged; 0: the client
 *     speaks MQTT 3.1.1, which has no such limit
 */
public record Connect(
        String clientId,
        String user,
        String password,
        int keepAliveSeconds,
        boolean clean,
        @Nullable Publish will,
        int receiveMaximum) {

    /** How long a server must keep the sessions of clients of MQTT 5.0 that are not clean. */
    private static final int SESSION_EXPIRY_SECONDS = 86_400;

    /** For MQTT 3.1.1. */
    public Connect(
            String clientId,
            String user,
            String password,
            int keepAliveSeconds,
            boolean clean,
            @Nullable Publish will) {
        this(clientId, user, password, keepAliveSeconds, clean, will, 0);
    }

    /** The same for MQTT 5.0. */
    public Connect mqtt5(int newReceiveMaximum) {
        return new Connect(clientId, user, password, keepAliveSeconds, clean, will, newReceiveMaximum);
    }

    public Connect withWill(Publish newWill) {
        return new Connect(clientId, user, password, keepAliveSeconds, clean, newWill, receiveMaximum);
    }

    public boolean isMqtt5() {
        return receiveMaximum > 0;
    }

    /** For people. */
    public String version() {
        return isMqtt5() ? "5.0" : "3.1.1";
    }

    /** The whole packet. */
    public byte[] bytes() {
        PacketWriter properties =
                new PacketWriter().u8(PacketWriter.RECEIVE_MAXIMUM).u16(receiveMaximum);
        properties.u8(PacketWriter.TOPIC_ALIAS_MAXIMUM).u16(ArrivalChecker.MAX_ALIASES);
        properties.seconds(PacketWriter.SESSION_EXPIRY, clean ? 0 : SESSION_EXPIRY_SECONDS);
        Publication last = will == null
                ? null
                : new Publication(will.topic(), will.qos(), will.retain(), new PacketWriter(), will.payload());
        String[] login = user.isEmpty() ? new String[0] : new String[] {user, password};
        return new ClientPackets(isMqtt5()).connect(clientId, clean, keepAliveSeconds, properties, last, login);
    }
}
