// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.resource;

import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.api.http.ApiException;
import org.apache.rocketmq.mqtt.api.http.Request;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Checks properties of MQTT 5.0 that users write. */
public final class MessageProperties {

    /** Binary data of MQTT 5.0, section 1.5.6. */
    private static final int MAX_BINARY = 65_535;

    private MessageProperties() {}

    /**
     * @param expiresAtMillis 0: never
     * @throws ApiException for a text that MQTT does not allow
     */
    static PublishProperties of(
            long expiresAtMillis, @Nullable String contentType, @Nullable List<@Nullable UserProperty> userProperties) {
        if (contentType != null) {
            check("contentType", contentType);
        }
        if (userProperties != null) {
            for (UserProperty each : userProperties) {
                check("userProperties.name", each == null ? null : each.name());
                check("userProperties.value", each == null ? null : each.value());
            }
        }
        return new PublishProperties(
                false,
                expiresAtMillis,
                contentType,
                null,
                null,
                userProperties == null ? List.of() : List.copyOf(userProperties));
    }

    /** @param encoding of the correlation data, plain or base64; null: plain */
    public static PublishProperties withResponse(
            PublishProperties others,
            @Nullable String topic,
            @Nullable String correlationData,
            @Nullable String encoding) {
        Payload data = correlationData == null ? null : Payloads.decode("correlationData", correlationData, encoding);
        if (data != null && data.size() > MAX_BINARY) {
            throw ApiException.invalid("correlationData", data.size() + " bytes", "at most " + MAX_BINARY);
        }
        if (topic != null && Tenant.faultOfLocal(topic) != null) {
            throw ApiException.invalidText("responseTopic", topic, "a topic as the clients of its tenant know it");
        }
        return new PublishProperties(
                others.isText(),
                others.expiresAtMillis(),
                others.contentType(),
                topic == null ? null : Request.parse("responseTopic", topic, TopicName::new, "a topic"),
                data,
                others.userProperties());
    }

    /**
     * Asks for receipts, unless the message does so already.
     *
     * @param reference null: it does not ask
     */
    public static Message withReceipt(Message message, @Nullable String reference) {
        if (ReceiptRequest.referenceOf(reference) == null
                || reference == null
                || ReceiptRequest.referenceIn(message.properties()) != null) {
            return message;
        }
        check("receipt", reference);
        if (reference.length() > ReceiptRequest.MAX_REFERENCE) {
            throw ApiException.invalidText(
                    "receipt", reference, "at most " + ReceiptRequest.MAX_REFERENCE + " characters");
        }
        List<UserProperty> all = new ArrayList<>(message.properties().userProperties());
        all.removeIf(each -> each.name().equals(ReceiptRequest.PROPERTY));
        all.add(new UserProperty(ReceiptRequest.PROPERTY, reference));
        return message.with(message.properties().withUserProperties(all));
    }

    /** Control characters would change other properties of the RocketMQ message. */
    private static void check(String name, @Nullable String text) {
        String fault = text == null ? "missing (expected: a text)" : MqttText.fault(text);
        if (fault != null) {
            throw ApiException.invalid(name + ": " + fault);
        }
    }
}
