// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import java.util.List;
import java.util.Locale;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Finds the code points at which a receiver may close its connection, as libmosquitto does: control characters and
 * non-characters (MQTT 5.0 sections 1.5.4 and 5.4.9). A stored session gets the message again at each reconnect, so one
 * publisher could lock its subscribers out.
 */
public final class StrictStrings {

    private static final int NONE = -1;

    private StrictStrings() {}

    public static boolean allows(TopicName topic) {
        return allows(topic.value());
    }

    /** Why a topic is not allowed; null if it is. */
    public static @Nullable String fault(TopicName topic) {
        return fault("topic", topic.value());
    }

    /** Why a property is not allowed; null if all are. */
    public static @Nullable String fault(PublishProperties properties) {
        TopicName responseTopic = properties.responseTopic();
        String fault = fault("Content Type", properties.contentType());
        if (fault == null && responseTopic != null) {
            fault = fault("Response Topic", responseTopic.value());
        }
        List<UserProperty> ofUser = properties.userProperties();
        for (int i = 0; i < ofUser.size() && fault == null; i++) {
            UserProperty each = ofUser.get(i);
            fault = fault("User Property", allows(each.name()) ? each.value() : each.name());
        }
        return fault;
    }

    /** The message without the properties that are not allowed; the same object if it has none. */
    public static Message withAllowedProperties(Message message) {
        PublishProperties all = message.properties();
        if (fault(all) == null) {
            return message;
        }
        TopicName responseTopic = all.responseTopic();
        return message.with(new PublishProperties(
                all.isText(),
                all.expiresAtMillis(),
                allows(all.contentType()) ? all.contentType() : null,
                responseTopic != null && allows(responseTopic) ? responseTopic : null,
                all.correlationData(),
                all.userProperties().stream()
                        .filter(each -> allows(each.name()) && allows(each.value()))
                        .toList(),
                all.hasPayloadFormat(),
                all.receipt(),
                all.ownExpiresAtMillis()));
    }

    private static boolean allows(@Nullable String text) {
        return firstDisallowed(text) == NONE;
    }

    private static @Nullable String fault(String field, @Nullable String text) {
        int found = firstDisallowed(text);
        return found == NONE
                ? null
                : String.format(
                        Locale.ROOT, "%s with U+%04X (expected: no control character or non-character)", field, found);
    }

    private static int firstDisallowed(@Nullable String text) {
        for (int i = 0; text != null && i < text.length(); ) {
            int point = text.codePointAt(i);
            if (Character.isISOControl(point) || (point >= 0xFDD0 && point <= 0xFDEF) || (point & 0xFFFE) == 0xFFFE) {
                return point;
            }
            i += Character.charCount(point);
        }
        return NONE;
    }
}
