// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.bridge;

import com.hivemq.client.mqtt.datatypes.MqttUtf8String;
import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5Disconnect;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.cs.LogText;
import org.jspecify.annotations.Nullable;

/** Explains the exceptions of the client library to operators. */
final class HiveMqFailures {
    /** The reasons with which a server closes the connection because of one PUBLISH. */
    private static final Set<Mqtt5DisconnectReasonCode> OF_MESSAGES = EnumSet.of(
            Mqtt5DisconnectReasonCode.MALFORMED_PACKET,
            Mqtt5DisconnectReasonCode.PROTOCOL_ERROR,
            Mqtt5DisconnectReasonCode.NOT_AUTHORIZED,
            Mqtt5DisconnectReasonCode.TOPIC_NAME_INVALID,
            Mqtt5DisconnectReasonCode.PACKET_TOO_LARGE,
            Mqtt5DisconnectReasonCode.PAYLOAD_FORMAT_INVALID,
            Mqtt5DisconnectReasonCode.RETAIN_NOT_SUPPORTED);

    /** Netty's native transport begins its texts so. */
    private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    private HiveMqFailures() {}

    /** @param isOfServer false if the client has ended the connection */
    static String ofEnd(Throwable cause, boolean isOfServer, boolean wasConnected) {
        if (cause instanceof Mqtt5ConnAckException refused) {
            Mqtt5ConnAck answer = refused.getMqttMessage();
            return answer.getReasonCode() == Mqtt5ConnAckReasonCode.UNSUPPORTED_PROTOCOL_VERSION
                    ? "the server has only MQTT 3.1.1, which cannot prevent loops (expected: MQTT 5.0)"
                    : "the server refuses the connection: " + textOf(answer.getReasonCode(), answer.getReasonString());
        }
        if (isOfServer && cause instanceof Mqtt5DisconnectException closed) {
            Mqtt5Disconnect packet = closed.getMqttMessage();
            return "the server has closed the connection: " + textOf(packet.getReasonCode(), packet.getReasonString());
        }
        if (!wasConnected && has(cause, ConnectionClosedException.class) && !has(cause, IOException.class)) {
            return "the server has closed the connection without an answer (expected: MQTT 5.0, and mqtts:// for TLS)";
        }
        String text = SYSTEM_CALL.matcher(GatewayException.plainText(cause)).replaceFirst("");
        return (has(cause, SSLException.class) ? "TLS: " : "") + LogText.of(text);
    }

    static boolean blamesMessage(Throwable cause, boolean isOfServer) {
        return isOfServer
                && cause instanceof Mqtt5DisconnectException closed
                && OF_MESSAGES.contains(closed.getMqttMessage().getReasonCode());
    }

    static String textOf(Enum<?> reasonCode, Optional<MqttUtf8String> reasonString) {
        return reasonCode.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + reasonString
                        .map(text -> " (" + LogText.of(text.toString()) + ")")
                        .orElse("");
    }

    private static boolean has(@Nullable Throwable fault, Class<? extends Throwable> type) {
        return fault != null && (type.isInstance(fault) || has(fault.getCause(), type));
    }
}
