// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.Locale;

/**
 * An error of the client, with a detail for the log. It closes the connection [MQTT-4.8.0-1]. Not thrown.
 *
 * @param maxAnswerSize largest CONNACK that the client accepts, if the error is in a CONNECT of MQTT 5.0; otherwise 0,
 *     since no CONNACK can name the error
 */
public record Fault(Kind kind, String detail, long maxAnswerSize) {

    /** Begins the detail of a fault of TLS with this cause. */
    public static final String EXPIRED_CERTIFICATE = "the certificate has expired";

    /** Can also come long after the handshake, with a new revocation list. */
    public static final Fault REVOKED_CERTIFICATE = new Fault(Kind.TLS, "the certificate was revoked");

    public Fault(Kind kind, String detail) {
        this(kind, detail, 0);
    }

    public enum Kind {
        /** The bytes are not a valid packet. */
        MALFORMED(ReasonCode.MALFORMED_PACKET),
        /** The packet exceeds a size limit. */
        TOO_LARGE(ReasonCode.PACKET_TOO_LARGE),
        /** The packet was incomplete when too much memory was held by incomplete packets. */
        INCOMPLETE(ReasonCode.QUOTA_EXCEEDED),
        /** The first packet is not CONNECT. */
        NOT_CONNECTED(ReasonCode.PROTOCOL_ERROR),
        /** A second CONNECT. */
        SECOND_CONNECT(ReasonCode.PROTOCOL_ERROR),
        /** An acknowledgement does not match the in-flight message, such as PUBREC for QoS 1. */
        WRONG_ACK(ReasonCode.PROTOCOL_ERROR),
        /** The topic name is invalid. */
        BAD_TOPIC(ReasonCode.TOPIC_NAME_INVALID),
        /** The topic filter is invalid. */
        BAD_FILTER(ReasonCode.TOPIC_FILTER_INVALID),
        /** The client does not use TLS, or the handshake failed, for example because of its certificate. */
        TLS(ReasonCode.UNSPECIFIED_ERROR),
        /** The HTTP request does not ask for MQTT over WebSocket, or a WebSocket frame is invalid. */
        WEBSOCKET(ReasonCode.UNSPECIFIED_ERROR),
        /** A connection from a load balancer has no valid PROXY protocol header. */
        PROXY_HEADER(ReasonCode.UNSPECIFIED_ERROR),
        /** The packet is well-formed, but MQTT 5.0 forbids what it contains. */
        PROTOCOL(ReasonCode.PROTOCOL_ERROR),
        /** A topic alias is 0 or too high. */
        TOPIC_ALIAS(ReasonCode.TOPIC_ALIAS_INVALID),
        /** More messages of QoS 1 and 2 are unacknowledged than the gateway's Receive Maximum allows. */
        RECEIVE_MAXIMUM(ReasonCode.RECEIVE_MAXIMUM_EXCEEDED);

        private final int reasonCode;

        Kind(int reasonCode) {
            this.reasonCode = reasonCode;
        }

        /** For the DISCONNECT or CONNACK to an MQTT 5.0 client. */
        public int reasonCode() {
            return reasonCode;
        }

        /** Value of the metric's tag. */
        public String tag() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
