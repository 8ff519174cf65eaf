// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Separates what a service has set in its message from what it has only copied from a device's message.
 *
 * <p>For this, {@link MessageProperties#DIGEST} describes the original, in parts that spaces separate: {@code t} and
 * the checksum of its topic; {@code r} if it was retained; {@code b} and the checksum of its body if that is not just
 * the payload.
 */
public final class CopiedProperties {

    private static final String TOPIC = "t";
    private static final String RETAINED = "r";
    private static final String BODY = "b";

    /** They say who published the original and who reads it. */
    private static final List<String> OF_ORIGINAL = List.of(
            MessageProperties.GATEWAY,
            MessageProperties.STAMPED_KEY,
            MessageProperties.CLIENT_ID,
            MessageProperties.USER,
            MessageProperties.SERIAL,
            MessageProperties.DISPATCH_LIST,
            MessageProperties.IN_BUCKETS,
            MessageProperties.QUEUE_OFFSETS);

    /** They say where the payload is in the body. */
    private static final List<String> OF_BODY =
            List.of(MessageProperties.EMPTY, MessageProperties.TOPIC_IN_BODY, MessageProperties.PROPERTIES_IN_BODY);

    private CopiedProperties() {}

    /** @param body null if it is just the payload */
    static String digest(byte[] topic, boolean isRetained, byte @Nullable [] body) {
        String digest = isRetained ? part(TOPIC, topic) + " " + RETAINED : part(TOPIC, topic);
        return body == null ? digest : digest + " " + part(BODY, body);
    }

    private static String part(String kind, byte[] value) {
        CRC32C checksum = new CRC32C();
        checksum.update(value);
        return kind.concat(HexFormat.of().toHexDigits((int) checksum.getValue()));
    }

    /**
     * Changes a message with copied properties into an ordinary message of a service. Leaves other messages as they are.
     *
     * @param belongsHere whether the message's RocketMQ topic is a parent of an MQTT topic. Elsewhere, such as in an
     *     archive, the topic of the original says where the message came from, and not where it goes.
     */
    public static void remove(MessageExt stored, Predicate<TopicName> belongsHere) {
        if (!GatewayStamp.isCopied(stored)) {
            return;
        }
        Map<String, String> properties = stored.getProperties();
        List<String> original =
                List.of(properties.getOrDefault(MessageProperties.DIGEST, "").split(" ", -1));
        OF_ORIGINAL.forEach(properties::remove);
        if (original.contains(RETAINED)) {
            properties.remove(MessageProperties.RETAIN);
        }
        if (properties.containsKey(MessageProperties.EXPIRY_SECONDS)) { // only services set it
            properties.remove(MessageProperties.EXPIRES_AT);
        }
        if (original.stream().anyMatch(part -> part.startsWith(BODY))
                && !original.contains(part(BODY, MessageCodec.bodyOf(stored)))) {
            OF_BODY.forEach(properties::remove);
        }
        moveTopicOutOfBody(stored);
        TopicName topic = MessageCodec.topicOf(stored);
        if (topic != null
                && original.contains(part(TOPIC, Tenant.local(topic.value()).getBytes(StandardCharsets.UTF_8)))
                && (!belongsHere.test(topic) || properties.containsKey(MessageProperties.SECOND_TOPIC))) {
            properties.remove(MessageProperties.TOPIC);
        }
    }

    /** A topic that the service has set replaces the one in the body. */
    private static void moveTopicOutOfBody(MessageExt stored) {
        int length = MessageCodec.lengthOfTopicInBody(stored);
        if (length > 0) {
            byte[] body = stored.getBody();
            stored.getProperties().remove(MessageProperties.TOPIC_IN_BODY);
            stored.getProperties()
                    .putIfAbsent(MessageProperties.TOPIC, new String(body, 0, length, StandardCharsets.UTF_8));
            stored.setBody(Arrays.copyOfRange(body, length, body.length));
        }
    }
}
