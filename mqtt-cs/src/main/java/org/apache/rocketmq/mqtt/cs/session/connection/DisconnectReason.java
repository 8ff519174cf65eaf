// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.connection;

import static org.apache.rocketmq.mqtt.cs.codec.ReasonCode.SUCCESS;

import java.util.Locale;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;

/** Why a session ended. */
public enum DisconnectReason {
    /** The client sent DISCONNECT. Only then is its will not published. */
    DISCONNECT(SUCCESS),
    /** The client sent DISCONNECT and wants its will to be published (MQTT 5.0). */
    DISCONNECT_WITH_WILL(SUCCESS),
    CONNECTION_LOST(SUCCESS),
    KEEP_ALIVE(ReasonCode.KEEP_ALIVE_TIMEOUT),
    /** The client has connected again. */
    TAKEN_OVER(ReasonCode.SESSION_TAKEN_OVER),
    /** This node has lost its lease, and the client with it. The client may connect again at once. */
    LEASE_LOST(ReasonCode.SERVER_BUSY),
    PROTOCOL_ERROR(ReasonCode.PROTOCOL_ERROR),
    /** The login no longer holds, or the client may not publish a message and MQTT 3.1.1 has no answer for that. */
    NOT_AUTHORIZED(ReasonCode.NOT_AUTHORIZED),
    /** The client published to a topic that is too long or has too many levels. */
    OVER_LIMIT(ReasonCode.QUOTA_EXCEEDED),
    /** The client's credentials have expired. */
    EXPIRED(ReasonCode.NOT_AUTHORIZED),
    /** A message could not be stored, so it must not be acknowledged. */
    STORE_FAILED(ReasonCode.SERVER_BUSY),
    /** A subscription was not finished in time, or it is refused and MQTT 3.1 has no return code for that. */
    SUBSCRIBE_FAILED(ReasonCode.SERVER_BUSY),
    /** The metadata did not store the end of a subscription in time. UNSUBACK has no return code for that. */
    UNSUBSCRIBE_FAILED(ReasonCode.SERVER_BUSY),
    /** The metadata did not store the session in time. The client was sent CONNACK with return code 3. */
    UNAVAILABLE(ReasonCode.SERVER_BUSY),
    SHUTDOWN(ReasonCode.SERVER_SHUTTING_DOWN),
    /** An operator disconnected the client. */
    DISMISSED(ReasonCode.ADMINISTRATIVE_ACTION),
    /** The same, and the operator does not want its will to be published. */
    DISMISSED_WITHOUT_WILL(ReasonCode.ADMINISTRATIVE_ACTION),
    /** An operator moved or deleted the session, which ends the connection like a takeover. */
    SESSION_CHANGED(ReasonCode.ADMINISTRATIVE_ACTION),
    /** A bug in the gateway. */
    INTERNAL_ERROR(ReasonCode.UNSPECIFIED_ERROR);

    private final int reasonCode;

    DisconnectReason(int reasonCode) {
        this.reasonCode = reasonCode;
    }

    /** For the DISCONNECT to an MQTT 5.0 client; 0 if the connection is closed without one. */
    public int reasonCode() {
        return reasonCode;
    }

    /** Whether a later claim, or another node, has the session and the will. */
    public boolean isClaimLost() {
        return this == TAKEN_OVER || this == SESSION_CHANGED || this == LEASE_LOST;
    }

    /** Whether packets that were read and still wait take effect. They do not behind a packet that is refused. */
    public boolean keepsEarlierPackets() {
        return switch (this) {
            case PROTOCOL_ERROR, NOT_AUTHORIZED, OVER_LIMIT, SESSION_CHANGED, INTERNAL_ERROR -> false;
            default -> true;
        };
    }

    public boolean isBrokenLink() {
        return this == CONNECTION_LOST || this == KEEP_ALIVE;
    }

    public boolean discardsWill() {
        return this == DISCONNECT || this == DISMISSED_WITHOUT_WILL;
    }

    /** Value of the metric's tag. */
    public String tag() {
        return name().toLowerCase(Locale.ROOT);
    }
}
