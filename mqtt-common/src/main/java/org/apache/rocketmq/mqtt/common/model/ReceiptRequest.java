// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/**
 * The sender of a message wants to know what becomes of it. Receivers do not see this.
 *
 * @param messageId by which operators find the message
 * @param reference the text that the sender chose, which each receipt repeats
 */
public record ReceiptRequest(String messageId, String reference) {
    /** Name of the RocketMQ property, and of the MQTT user property, with which senders ask. */
    public static final String PROPERTY = "mqttReceipt";

    /** Characters of a reference; the rest is cut off. */
    public static final int MAX_REFERENCE = 128;

    /** The reference that the user properties of a message have; null if they do not ask for receipts. */
    public static @Nullable String referenceIn(PublishProperties properties) {
        for (PublishProperties.UserProperty each : properties.userProperties()) {
            if (each.name().equals(PROPERTY)) {
                return referenceOf(each.value());
            }
        }
        return null;
    }

    /** The message as its receivers get it. */
    public static Message removeFrom(Message message) {
        PublishProperties properties = message.properties();
        return referenceIn(properties) == null
                ? message
                : message.with(properties.withUserProperties(properties.userProperties().stream()
                        .filter(each -> !each.name().equals(PROPERTY))
                        .toList()));
    }

    /** The reference for a value of {@link #PROPERTY}; null if it does not ask for receipts. */
    public static @Nullable String referenceOf(@Nullable String value) {
        if (value == null || value.isBlank() || value.equalsIgnoreCase("false")) {
            return null;
        }
        StringBuilder reference = new StringBuilder();
        value.codePoints()
                .limit(MAX_REFERENCE)
                .forEach(each -> reference.appendCodePoint(Character.isISOControl(each) ? ' ' : each));
        return reference.toString();
    }

    /** One text for both parts. Message ids have no blanks. */
    public String text() {
        return messageId + ' ' + reference;
    }

    /** The inverse of {@link #text}. */
    public static ReceiptRequest parse(String text) {
        int blank = text.indexOf(' ');
        return blank < 0
                ? new ReceiptRequest(text, "")
                : new ReceiptRequest(text.substring(0, blank), text.substring(blank + 1));
    }
}
