// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.connection;

import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.AMQImpl;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.amqp.codec.FramePayloads;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.amqp.mapping.ApsaraMapping;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.jspecify.annotations.Nullable;

/**
 * What a client says in {@code connection.start-ok}.
 *
 * @param clientId for authenticators and access rules
 * @param capabilities extensions of RabbitMQ that the client understands
 */
record ClientHello(
        String clientId, @Nullable String user, @Nullable Payload password, Map<?, ?> capabilities) {
    private static final String USUAL_ID = "amqp";

    static String mechanisms(boolean hasCertificate) {
        return hasCertificate ? "PLAIN AMQPLAIN ANONYMOUS EXTERNAL" : "PLAIN AMQPLAIN ANONYMOUS";
    }

    static ClientHello of(AMQImpl.Connection.StartOk method) {
        Map<String, Object> properties = Objects.requireNonNullElse(method.getClientProperties(), Map.of());
        // The SDK of ApsaraMQ for MQTT signs signKey as a device signs its client id.
        String id = String.valueOf(properties.getOrDefault("clientId", properties.getOrDefault("signKey", USUAL_ID)));
        Map<?, ?> capabilities = properties.get("capabilities") instanceof Map<?, ?> table ? table : Map.of();
        byte[] response = method.getResponse().getBytes();
        List<byte[]> login = switch (method.getMechanism()) {
            case "PLAIN" -> plain(response);
            case "AMQPLAIN" -> table(response);
            case "EXTERNAL", "ANONYMOUS" -> List.of();
            default ->
                throw ReplyCode.COMMAND_INVALID.because(
                        "mechanism: " + method.getMechanism() + " (expected: one of " + mechanisms(true) + ")");
        };
        if (login.isEmpty()) {
            return new ClientHello(id, null, null, capabilities);
        }
        String user = new String(login.get(0), StandardCharsets.UTF_8);
        return new ClientHello(
                id,
                properties.containsKey("signKey") ? ApsaraMapping.userOf(user) : user,
                Payload.of(login.get(1)),
                capabilities);
    }

    /** RFC 4616. A password may be binary, as in MQTT, and ISO 8859-1 keeps each byte. */
    private static List<byte[]> plain(byte[] response) {
        List<String> parts = List.of(new String(response, StandardCharsets.ISO_8859_1).split("\0", -1));
        if (parts.size() != 3) {
            throw ReplyCode.SYNTAX_ERROR.because("invalid response for PLAIN");
        }
        return parts.stream()
                .skip(1)
                .map(part -> part.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    private static List<byte[]> table(byte[] response) {
        Map<String, Object> fields = FramePayloads.table(response);
        if (fields.get("LOGIN") instanceof LongString user && fields.get("PASSWORD") instanceof LongString password) {
            return List.of(user.getBytes(), password.getBytes());
        }
        throw ReplyCode.SYNTAX_ERROR.because("invalid response for AMQPLAIN (expected: the texts LOGIN and PASSWORD)");
    }

    boolean understands(String capability) {
        return capabilities.get(capability) instanceof Boolean flag && flag;
    }

    /** Omits the user, which may be a token. */
    @Override
    public String toString() {
        return "client=" + clientId;
    }
}
