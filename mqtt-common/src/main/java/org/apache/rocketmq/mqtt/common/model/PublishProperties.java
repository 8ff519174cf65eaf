// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What MQTT 5.0 adds to an application message: the properties that each receiver gets unchanged (MQTT 5.0 section
 * 3.3.2.3). The expiry is kept as a time, because copies of a message are stored later than the original.
 *
 * @param isText whether the payload is UTF-8 text (Payload Format Indicator)
 * @param expiresAtMillis when the message expires, in Unix milliseconds; 0: never
 * @param responseTopic topic to which the receiver may send an answer
 * @param correlationData identifies the request that the message answers, or that an answer belongs to
 * @param userProperties in the order of the packet; names may repeat
 * @param hasPayloadFormat whether the publisher sent a Payload Format Indicator, which may be 0; always true for text
 * @param receipt null unless the sender gets receipts; not for receivers
 * @param ownExpiresAtMillis the sender's expiry, if the gateway has {@linkplain #limitedTo set an earlier one}; otherwise null
 */
public record PublishProperties(
        boolean isText,
        long expiresAtMillis,
        @Nullable String contentType,
        @Nullable TopicName responseTopic,
        @Nullable Payload correlationData,
        List<UserProperty> userProperties,
        boolean hasPayloadFormat,
        @Nullable ReceiptRequest receipt,
        @Nullable Long ownExpiresAtMillis) {

    /** The properties of a message from an MQTT 3.1.1 client. */
    public static final PublishProperties NONE = new PublishProperties(false, 0, null, null, null, List.of());

    /** A name and a value that the publisher chose. */
    public record UserProperty(String name, String value) {}

    public PublishProperties {
        userProperties = List.copyOf(userProperties);
        hasPayloadFormat |= isText;
    }

    /** With the sender's expiry. */
    public PublishProperties(
            boolean isText,
            long expiresAtMillis,
            @Nullable String contentType,
            @Nullable TopicName responseTopic,
            @Nullable Payload correlationData,
            List<UserProperty> userProperties,
            boolean hasPayloadFormat,
            @Nullable ReceiptRequest receipt) {
        this(
                isText,
                expiresAtMillis,
                contentType,
                responseTopic,
                correlationData,
                userProperties,
                hasPayloadFormat,
                receipt,
                null);
    }

    /** Without receipts. */
    public PublishProperties(
            boolean isText,
            long expiresAtMillis,
            @Nullable String contentType,
            @Nullable TopicName responseTopic,
            @Nullable Payload correlationData,
            List<UserProperty> userProperties,
            boolean hasPayloadFormat) {
        this(
                isText,
                expiresAtMillis,
                contentType,
                responseTopic,
                correlationData,
                userProperties,
                hasPayloadFormat,
                null);
    }

    /** Only text gets a Payload Format Indicator. */
    public PublishProperties(
            boolean isText,
            long expiresAtMillis,
            @Nullable String contentType,
            @Nullable TopicName responseTopic,
            @Nullable Payload correlationData,
            List<UserProperty> userProperties) {
        this(isText, expiresAtMillis, contentType, responseTopic, correlationData, userProperties, isText);
    }

    public PublishProperties expiringAt(long millis) {
        return new PublishProperties(
                isText, millis, contentType, responseTopic, correlationData, userProperties, hasPayloadFormat, receipt);
    }

    /** With an earlier expiry for a maximum age, which {@link #withoutLimit} takes back. */
    public PublishProperties limitedTo(long millis) {
        long own = ownExpiresAtMillis == null ? expiresAtMillis : ownExpiresAtMillis;
        return new PublishProperties(
                isText,
                millis,
                contentType,
                responseTopic,
                correlationData,
                userProperties,
                hasPayloadFormat,
                receipt,
                own);
    }

    public PublishProperties withoutLimit() {
        return ownExpiresAtMillis == null ? this : expiringAt(ownExpiresAtMillis);
    }

    public PublishProperties withUserProperties(List<UserProperty> others) {
        return new PublishProperties(
                isText,
                expiresAtMillis,
                contentType,
                responseTopic,
                correlationData,
                others,
                hasPayloadFormat,
                receipt,
                ownExpiresAtMillis);
    }

    public PublishProperties withReceipt(@Nullable ReceiptRequest request) {
        return new PublishProperties(
                isText,
                expiresAtMillis,
                contentType,
                responseTopic,
                correlationData,
                userProperties,
                hasPayloadFormat,
                request,
                ownExpiresAtMillis);
    }

    public PublishProperties withResponseTopic(TopicName topic) {
        return new PublishProperties(
                isText,
                expiresAtMillis,
                contentType,
                topic,
                correlationData,
                userProperties,
                hasPayloadFormat,
                receipt,
                ownExpiresAtMillis);
    }

    public boolean isExpired(long nowMillis) {
        return expiresAtMillis != 0 && expiresAtMillis <= nowMillis;
    }

    /** The approximate size in memory, in bytes. */
    public int weight() {
        int weight = receipt == null
                ? 0
                : 100 + receipt.messageId().length() + receipt.reference().length();
        if (contentType != null) {
            weight += contentType.length();
        }
        if (responseTopic != null) {
            weight += responseTopic.value().length();
        }
        if (correlationData != null) {
            weight += correlationData.size();
        }
        for (UserProperty property : userProperties) {
            weight += 100 + property.name().length() + property.value().length();
        }
        return weight;
    }
}
