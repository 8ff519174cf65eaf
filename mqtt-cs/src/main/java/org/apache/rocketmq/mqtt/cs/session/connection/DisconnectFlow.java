// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.OutgoingPacket;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Disconnect;
import org.apache.rocketmq.mqtt.cs.codec.PacketProperties;
import org.apache.rocketmq.mqtt.cs.codec.Property;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Handles the client's DISCONNECT, and tells clients of MQTT 5.0 why the gateway closes their connection. Event loop
 * only; ends with the session.
 */
public final class DisconnectFlow {

    /** A client that accepts only smaller packets is not sent the reason as text. */
    private static final int LARGEST_REASON = 2_048;

    private final ClientConnection connection;
    private final String serverReference;
    private boolean told;
    /** Session expiry that the client chose in its DISCONNECT; null: that of its CONNECT. */
    @Nullable
    public Long newExpirySeconds;

    /** @param serverReference other gateways, to which clients are referred when this one stops; empty: none */
    public DisconnectFlow(ClientConnection connection, String serverReference) {
        this.connection = connection;
        this.serverReference = serverReference;
    }

    /** @return null if the packet is valid */
    @Nullable
    public Fault check(Disconnect packet) {
        Long expirySeconds = packet.expirySeconds();
        boolean expiredAtOnce = connection.client().requested().number(Property.SESSION_EXPIRY, 0) == 0;
        return expirySeconds != null && expirySeconds != 0 && expiredAtOnce
                ? new Fault(Fault.Kind.PROTOCOL, "DISCONNECT changes a session expiry of 0 (expected: no change)")
                : null;
    }

    /** @return why the session ends */
    public DisconnectReason onDisconnect(Disconnect packet) {
        newExpirySeconds = packet.expirySeconds();
        return packet.reasonCode() == ReasonCode.SUCCESS
                ? DisconnectReason.DISCONNECT
                : DisconnectReason.DISCONNECT_WITH_WILL;
    }

    /** Whether the client's DISCONNECT sets the session expiry to 0. */
    public boolean endsSession() {
        return newExpirySeconds != null && newExpirySeconds == 0;
    }

    /**
     * Sends a DISCONNECT, if the client's version has one for the gateway [MQTT5-3.14.0-1]. Only the first call does.
     * To be called after the CONNACK and before the session ends.
     *
     * @param reasonCode 0 if the client knows why
     * @param reason never empty: Paho for Python 2.1 reads the reason code only if properties follow it
     */
    public void tell(int reasonCode, String reason) {
        if (!connection.client().dialect().isMqtt5() || told || reasonCode == ReasonCode.SUCCESS) {
            return;
        }
        told = true;
        PacketProperties properties = new PacketProperties();
        boolean refers = reasonCode == ReasonCode.SERVER_SHUTTING_DOWN && !serverReference.isEmpty();
        if (connection.client().requested().maxPacketSize() >= LARGEST_REASON) {
            properties
                    .with(Property.REASON_STRING, LogText.of(Tenant.localIn(reason)))
                    .with(Property.SERVER_REFERENCE, refers ? serverReference : null);
        }
        connection.send(new OutgoingPacket.Disconnect(refers ? ReasonCode.USE_ANOTHER_SERVER : reasonCode, properties));
    }
}
