// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A producer that waits in RocketMQ's {@code request()}. Devices see it as the Response Topic
 * {@code $reply/{broker}/{producer}/{request}}, so any gateway can pass the answer on.
 *
 * @param broker the broker that stored the request, to which the producer is connected; empty if it is not known
 * @param producer RocketMQ's client id of the producer
 * @param request correlation id, a random UUID
 */
public record ReplyAddress(String broker, String producer, String request) {

    private static final int LEVELS = 4;

    /** The sender of a request; null if the message is none. */
    static @Nullable ReplyAddress of(MessageExt stored) {
        String request = stored.getProperty(MessageConst.PROPERTY_CORRELATION_ID);
        String producer = stored.getProperty(MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT);
        String broker = stored.getBrokerName();
        return request == null || producer == null
                ? null
                : new ReplyAddress(broker == null ? "" : broker, producer, request);
    }

    /** The address in a topic that a device chose; null if it is not valid. */
    public static @Nullable ReplyAddress of(TopicName topic) {
        String[] levels = Tenant.local(topic.value()).split("/", -1);
        if (!topic.isReply() || levels.length != LEVELS) {
            return null;
        }
        try {
            ReplyAddress address = new ReplyAddress(unescape(levels[1]), unescape(levels[2]), unescape(levels[3]));
            return address.isValid() ? address : null;
        } catch (IllegalArgumentException e) {
            return null; // an incomplete escape sequence
        }
    }

    /** Control characters would forge properties of the answer. */
    private boolean isValid() {
        return !producer.isEmpty()
                && !request.isEmpty()
                && List.of(broker, producer, request).stream()
                        .allMatch(part -> part.chars().noneMatch(Character::isISOControl));
    }

    public TopicName topic() {
        return new TopicName(TopicName.REPLY_PREFIX + escape(broker) + '/' + escape(producer) + '/' + escape(request));
    }

    private static String escape(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20"); // + is a wildcard
    }

    private static String unescape(String level) {
        return URLDecoder.decode(level, StandardCharsets.UTF_8);
    }
}
