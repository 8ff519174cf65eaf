// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.LongString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.topic.AmqpProperty;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;
import org.apache.rocketmq.mqtt.common.model.MqttText;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.ReceiptRequest;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/** Reads the properties of one published AMQP message as those of MQTT 5.0. */
final class PublishedProperties {

    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,12}");

    private final BasicProperties sent;
    private final Map<String, Object> headers;

    PublishedProperties(BasicProperties sent) {
        this.sent = Headers.of(sent).get(Headers.BCC) instanceof List ? without(Headers.BCC, sent) : sent;
        this.headers = Headers.of(this.sent);
    }

    Qos qos() {
        Object level = headers.get(Headers.QOS);
        if (level == null) {
            return hasDeliveryMode(1) ? Qos.AT_MOST_ONCE : Qos.AT_LEAST_ONCE;
        }
        return switch (level.toString()) {
            case "0" -> Qos.AT_MOST_ONCE;
            case "1" -> Qos.AT_LEAST_ONCE;
            case "2" -> Qos.EXACTLY_ONCE;
            default -> throw new IllegalArgumentException("invalid " + Headers.QOS + " (expected: 0, 1 or 2)");
        };
    }

    boolean retain() {
        return switch (Objects.toString(headers.get(Headers.RETAIN), "false")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("invalid " + Headers.RETAIN + " (expected: true or false)");
        };
    }

    PublishProperties forTopic(TopicName topic, long nowMillis) {
        List<UserProperty> users = new ArrayList<>();
        headers.forEach((name, value) -> {
            String text = textOf(value);
            if (text != null && isText(name) && !Headers.isReserved(name)) {
                users.add(new UserProperty(name, text));
            }
        });
        // In other exchanges, the property also tells a service's message from a device's, which gets more headers.
        if (!ExchangeTopics.isOfDevices(topic.value()) || !hasOnlyMqttProperties() || !areAllHeaders(users)) {
            users.add(new UserProperty(AmqpProperty.NAME, OriginalProperties.encode(withoutReceiptRequest())));
        }
        String type = sent.getContentType();
        PublishProperties all = new PublishProperties(
                false, expiresAt(nowMillis), isText(type) ? type : null, responseTopic(), correlationData(), users);
        return all.equals(PublishProperties.NONE) ? PublishProperties.NONE : all;
    }

    /** Whether the MQTT message gives a consumer the same properties again, apart from the headers. */
    private boolean hasOnlyMqttProperties() {
        return (hasDeliveryMode(1) || hasDeliveryMode(2))
                && (sent.getContentType() == null || isText(sent.getContentType()))
                && (sent.getCorrelationId() == null
                        || (isText(sent.getCorrelationId()) && !CorrelationIds.isBinary(sent.getCorrelationId())))
                && sent.getContentEncoding() == null
                && sent.getPriority() == null
                && sent.getReplyTo() == null
                && sent.getExpiration() == null
                && sent.getMessageId() == null
                && sent.getTimestamp() == null
                && sent.getType() == null
                && sent.getUserId() == null
                && sent.getAppId() == null
                && sent.getClusterId() == null;
    }

    /** Whether the user properties give a consumer the same headers again. */
    private boolean areAllHeaders(List<UserProperty> users) {
        int size = 0;
        for (UserProperty each : users) {
            Object value = headers.get(each.name());
            if (!HeaderValues.isText(value) || PublisherNames.includes(each.name())) {
                return false;
            }
            size += DeliveredProperties.sizeOf(each.name(), each.value());
        }
        return users.size() == headers.size() && size <= OriginalProperties.MAX_BYTES;
    }

    private BasicProperties withoutReceiptRequest() {
        return headers.containsKey(ReceiptRequest.PROPERTY) ? without(ReceiptRequest.PROPERTY, sent) : sent;
    }

    private static BasicProperties without(String header, BasicProperties all) {
        Map<String, Object> others = new HashMap<>(Headers.of(all));
        others.remove(header);
        return all.builder().headers(others).build();
    }

    private boolean hasDeliveryMode(int mode) {
        return sent.getDeliveryMode() != null && sent.getDeliveryMode() == mode;
    }

    private long expiresAt(long nowMillis) {
        String millis = sent.getExpiration();
        if (millis != null && !MILLIS.matcher(millis).matches()) {
            throw new IllegalArgumentException("invalid expiration (expected: milliseconds, with at most 12 digits)");
        }
        return millis == null ? 0 : nowMillis + Long.parseLong(millis);
    }

    private @Nullable TopicName responseTopic() {
        Object key = headers.get(Headers.REPLY_TOPIC);
        String replyTo = sent.getReplyTo();
        try {
            if (key instanceof LongString || key instanceof String) {
                return Addresses.topicOf(Addresses.TOPIC_EXCHANGE, key.toString());
            }
            return replyTo == null || replyTo.isEmpty() ? null : Addresses.responseTopicOf(replyTo);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("reply address: " + e.getMessage(), e);
        }
    }

    private @Nullable Payload correlationData() {
        if (sent.getCorrelationId() != null) {
            return CorrelationIds.dataOf(sent.getCorrelationId());
        }
        Object id = headers.get(Headers.CORRELATION);
        if (id instanceof LongString bytes) {
            return Payload.of(bytes.getBytes());
        } else if (id instanceof byte[] bytes) {
            return Payload.of(bytes);
        }
        return id instanceof String text ? Payload.ofUtf8(text) : null;
    }

    /** The value of a header as RabbitMQ gives it to MQTT clients; null for tables, arrays and binary data. */
    static @Nullable String textOf(@Nullable Object value) {
        return switch (value) {
            case LongString bytes -> {
                String text = bytes.toString();
                yield isText(text) && Arrays.equals(text.getBytes(UTF_8), bytes.getBytes()) ? text : null;
            }
            case String text -> isText(text) ? text : null;
            case Date time -> Long.toString(time.toInstant().getEpochSecond());
            case Number _, Boolean _ -> String.valueOf(value);
            case null -> "";
            default -> null;
        };
    }

    /** MQTT clients may close their connection when they get a control character. */
    static boolean isText(@Nullable String text) {
        return text != null && MqttText.fault(text) == null;
    }
}
