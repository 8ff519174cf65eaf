// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A message, as the API shows it. Retained messages can be restored from it.
 *
 * @param topic null if a user wrote the message: the query has it
 * @param publisher client id; null for messages of backend services
 * @param payload null if it is not shown; then the correlation data and the user properties are left out too
 * @param isShortened whether {@code payload} is only the beginning; null: no
 */
public record MessageView(
        @Nullable String topic,
        int qos,
        int payloadBytes,
        @Nullable String publisher,
        @Nullable Instant expiresAt,
        @Nullable String contentType,
        @Nullable String payload,
        @Nullable String encoding,
        @Nullable Boolean isShortened,
        @Nullable String responseTopic,
        @Nullable String correlationData,
        @Nullable String correlationEncoding,
        @Nullable List<@Nullable UserProperty> userProperties) {

    private static final int BYTES_IN_LISTS = 2_048;

    public static MessageView of(Message message, boolean showsContent) {
        return of(message, showsContent ? message.payload() : null, showsContent);
    }

    /** With the beginning of the payload, and no other content. */
    public static MessageView shortened(Message message, boolean showsPayload) {
        return of(message, showsPayload ? Payloads.shortened(message.payload(), BYTES_IN_LISTS) : null, false);
    }

    /** With the user properties, but without the payload. */
    public static MessageView described(Message message, boolean showsProperties) {
        return of(message, null, showsProperties);
    }

    private static MessageView of(Message message, @Nullable Payload shown, boolean showsProperties) {
        PublishProperties properties = message.properties();
        Payloads.Encoded encoded = shown == null ? null : Payloads.encode(shown);
        Payloads.Encoded correlation = showsProperties && properties.correlationData() != null
                ? Payloads.encode(properties.correlationData())
                : null;
        return new MessageView(
                message.topic().value(),
                message.qos().level(),
                message.payload().size(),
                message.publisher() == null ? null : message.publisher().value(),
                properties.expiresAtMillis() == 0 ? null : Instant.ofEpochMilli(properties.expiresAtMillis()),
                properties.contentType(),
                encoded == null ? null : encoded.text(),
                encoded == null ? null : encoded.encoding(),
                (shown != null && shown.size() < message.payload().size()) ? true : null,
                properties.responseTopic() == null
                        ? null
                        : properties.responseTopic().value(),
                correlation == null ? null : correlation.text(),
                correlation == null ? null : correlation.encoding(),
                showsProperties && !properties.userProperties().isEmpty()
                        ? new ArrayList<>(properties.userProperties())
                        : null);
    }

    /**
     * The message for a topic, which may be another one: programs copy retained messages in this way.
     *
     * @throws ApiException if there is no payload, or another value is not valid
     */
    public Message retained(TopicName name) {
        if (payload == null || payload.isEmpty()) {
            throw ApiException.invalid("payload: missing (expected: that of the deleted message)");
        }
        if (Boolean.TRUE.equals(isShortened)) {
            throw ApiException.invalid("isShortened", true, "the whole payload, from /retained/message");
        }
        return new Message(
                        name,
                        Payloads.decode("payload", payload, encoding),
                        PublishRequest.qos(qos),
                        true,
                        publisher == null ? null : Request.parse("publisher", publisher, ClientId::new, "a client id"))
                .with(MessageProperties.withResponse(
                        MessageProperties.of(
                                expiresAt == null ? 0 : expiresAt.toEpochMilli(), contentType, userProperties),
                        responseTopic,
                        correlationData,
                        correlationEncoding));
    }
}
