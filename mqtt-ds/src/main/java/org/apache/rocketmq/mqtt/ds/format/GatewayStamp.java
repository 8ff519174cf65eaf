// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.Map;
import java.util.function.BiFunction;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.jspecify.annotations.Nullable;

/**
 * Tells the messages that gateways wrote from those of backend services, which may copy all properties of a device's
 * message, the stamp included. See ADR 004.
 *
 * <p>The stamp names the unique key of its message. A service's new message has another key. A message that a service
 * received and sends again keeps its key, but has properties that RocketMQ's consumers add. A stamp without a key is
 * taken as true. A service may have properties of its own with these names, so the stamp has a fixed value, and a key
 * counts only beside the stamp or the digest.
 */
public final class GatewayStamp {

    private static final String VALUE = "1";

    /** Selects at the broker the messages for which {@link #isOn} is false. */
    public static final String SQL_IS_ABSENT = "(" + MessageProperties.GATEWAY + " IS NULL OR "
            + MessageProperties.GATEWAY + " <> '" + VALUE + "' OR ("
            + MessageProperties.STAMPED_KEY + " IS NOT NULL AND ("
            + MessageProperties.STAMPED_KEY + " <> " + MessageProperties.UNIQUE_KEY + " OR "
            + MessageConst.PROPERTY_MAX_OFFSET + " IS NOT NULL OR "
            + MessageConst.PROPERTY_CONSUME_START_TIMESTAMP + " IS NOT NULL)))";

    private GatewayStamp() {}

    /** Gives a gateway's message its unique key, and the stamp that names it. */
    static void put(Map<String, String> properties, String uniqueKey) {
        properties.put(MessageProperties.UNIQUE_KEY, uniqueKey);
        properties.put(MessageProperties.GATEWAY, VALUE);
        properties.put(MessageProperties.STAMPED_KEY, uniqueKey);
    }

    /** Whether a gateway wrote this very message. */
    static boolean isOn(MessageExt stored) {
        return isOn(stored, MessageExt::getProperty);
    }

    /** The same for a message in another form, with a function that finds a property by its name. */
    public static <T> boolean isOn(T message, BiFunction<T, String, @Nullable String> property) {
        return VALUE.equals(property.apply(message, MessageProperties.GATEWAY)) && !isCopied(message, property);
    }

    /** The unique key of the message from which a copy was made. */
    public static @Nullable String keyOfOriginal(MessageExt copy) {
        String stamped = copy.getProperty(MessageProperties.STAMPED_KEY);
        return stamped == null ? copy.getProperty(MessageProperties.UNIQUE_KEY) : stamped;
    }

    /** Whether a service has copied the properties of a gateway's message into this one. */
    public static boolean isCopied(MessageExt stored) {
        return isCopied(stored, MessageExt::getProperty);
    }

    private static <T> boolean isCopied(T message, BiFunction<T, String, @Nullable String> property) {
        String stamped = property.apply(message, MessageProperties.STAMPED_KEY);
        return stamped != null
                && (!stamped.equals(property.apply(message, MessageProperties.UNIQUE_KEY))
                        || property.apply(message, MessageConst.PROPERTY_MAX_OFFSET) != null
                        || property.apply(message, MessageConst.PROPERTY_CONSUME_START_TIMESTAMP) != null)
                && (VALUE.equals(property.apply(message, MessageProperties.GATEWAY))
                        || property.apply(message, MessageProperties.DIGEST) != null);
    }
}
