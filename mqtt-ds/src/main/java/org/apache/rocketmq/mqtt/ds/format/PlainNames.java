// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.Set;
import java.util.regex.Pattern;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;

/**
 * Decides which user properties of devices also become properties of the RocketMQ message, so that services can filter
 * by them. Some names are orders to the broker, such as {@code DELAY}, or facts that only the gateway may state.
 */
final class PlainNames {

    /** Names that a filter expression (SQL92) can contain. */
    private static final Pattern SQL_NAME = Pattern.compile("[A-Za-z_$][A-Za-z0-9_$]*");

    private static final Pattern LOWER_CASE = Pattern.compile("[a-z]");

    /** The gateway's names that do not begin with {@code mqtt}. */
    private static final Set<String> OF_GATEWAY = Set.of(
            MessageProperties.TOPIC,
            MessageProperties.QOS,
            MessageProperties.QOS_OF_APSARA,
            MessageProperties.RETAIN,
            MessageProperties.ATTEMPTS,
            MessageProperties.DEAD_REASON,
            MessageProperties.EXTRA);

    private PlainNames() {}

    static boolean isFree(String name) {
        return SQL_NAME.matcher(name).matches()
                && !name.startsWith("mqtt")
                && !OF_GATEWAY.contains(name)
                && !PublisherNames.includes(name)
                && !isOfRocketMq(name);
    }

    /** RocketMQ's names have no lower-case letters or begin with an underscore. Later releases may add some. */
    private static boolean isOfRocketMq(String name) {
        return name.startsWith("_") || !LOWER_CASE.matcher(name).find() || MessageConst.STRING_HASH_SET.contains(name);
    }
}
