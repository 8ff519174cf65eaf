// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.jspecify.annotations.Nullable;

/** A packet of the other server. */
sealed interface ServerPacket {
    record ConnAck(boolean hasSession, Reason reason, ServerProperties properties) implements ServerPacket {}

    /** A PUBACK, or the answer to the request for one filter. */
    record Ack(int id, Reason reason) implements ServerPacket {}

    /**
     * @param id 0 for QoS 0
     * @param fault null unless the packet is not valid; the message then is a similar one
     * @param isTooLarge whether the message has only its topic
     */
    record Publish(int id, Message message, @Nullable String fault, boolean isTooLarge) implements ServerPacket {}

    record Pong() implements ServerPacket {}

    record Disconnect(Reason reason) implements ServerPacket {}

    /** A reason code of MQTT 5.0 (section 2.4), with its Reason String. */
    record Reason(int code, @Nullable String text) {
        private static final int RATE_TOO_HIGH = 0x96;
        private static final int PAYLOAD_FORMAT_INVALID = 0x99;

        /** From 0x80 on. */
        private static final List<String> ERRORS =
                List.of(("unspecified error,malformed packet,protocol error,implementation specific error,"
                                + "unsupported protocol version,client identifier not valid,bad user name or password,"
                                + "not authorized,server unavailable,server busy,banned,server shutting down,"
                                + "bad authentication method,keep alive timeout,session taken over,topic filter invalid,"
                                + "topic name invalid,packet identifier in use,packet identifier not found,"
                                + "receive maximum exceeded,topic alias invalid,packet too large,message rate too high,"
                                + "quota exceeded,administrative action,payload format invalid,retain not supported,"
                                + "qos not supported,use another server,server moved,shared subscriptions not supported,"
                                + "connection rate exceeded,maximum connect time,subscription identifiers not supported,"
                                + "wildcard subscriptions not supported")
                        .split(",", -1));

        boolean isError() {
            return ReasonCode.isError(code);
        }

        /** Whether the server may take the same message later. */
        boolean isTemporary() {
            return code == ReasonCode.QUOTA_EXCEEDED || code == RATE_TOO_HIGH || code == ReasonCode.SERVER_BUSY;
        }

        /** Whether a server closes the connection so because of one PUBLISH. */
        boolean blamesMessage() {
            return switch (code) {
                case ReasonCode.MALFORMED_PACKET,
                        ReasonCode.PROTOCOL_ERROR,
                        ReasonCode.NOT_AUTHORIZED,
                        ReasonCode.TOPIC_NAME_INVALID,
                        ReasonCode.PACKET_TOO_LARGE,
                        PAYLOAD_FORMAT_INVALID -> true;
                default -> false;
            };
        }

        @Override
        public String toString() {
            int error = code - ReasonCode.UNSPECIFIED_ERROR;
            return (error >= 0 && error < ERRORS.size() ? ERRORS.get(error) : "reason code " + code)
                    + (text == null ? "" : " (" + LogText.of(text) + ")");
        }
    }
}
