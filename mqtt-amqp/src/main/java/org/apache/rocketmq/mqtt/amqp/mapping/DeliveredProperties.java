// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.impl.LongStringHelper;
import io.netty.buffer.ByteBufUtil;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.topic.ExchangeTopics;
import org.apache.rocketmq.mqtt.common.internal.topic.PublisherNames;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.PublishProperties.UserProperty;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.jspecify.annotations.Nullable;

/** Collects the AMQP properties of one delivery, and leaves out the values that do not fit. */
final class DeliveredProperties {

    /** A content header is a single frame, which usually has at most 128 KiB. */
    private static final int MAX_HEADER_BYTES = 70_000;

    private final Map<String, Object> headers = new HashMap<>();
    private int room = MAX_HEADER_BYTES;

    private DeliveredProperties() {}

    static BasicProperties of(Message message, @Nullable String id, long nowMillis) {
        BasicProperties original = OriginalProperties.of(message);
        if (original == null) {
            return new DeliveredProperties().converted(message, id, nowMillis);
        }
        return ExchangeTopics.isOfDevices(message.topic().value())
                ? new DeliveredProperties().withOrigin(original, message)
                : withTrueUser(original, message);
    }

    /** Other exchanges pass headers on unchanged, but no publisher may name another user. */
    private static BasicProperties withTrueUser(BasicProperties original, Message message) {
        if (!Headers.of(original).containsKey(Headers.USER)) {
            return original;
        }
        Map<String, Object> headers = new HashMap<>(Headers.of(original));
        headers.compute(Headers.USER, (name, claimed) -> message.user());
        return original.builder().headers(headers).build();
    }

    /** The bytes of a text in a table. */
    static int sizeOf(String name, String value) {
        return 6 + ByteBufUtil.utf8Bytes(name) + ByteBufUtil.utf8Bytes(value);
    }

    private BasicProperties withOrigin(BasicProperties original, Message message) {
        headers.putAll(Headers.of(original));
        headers.keySet().removeAll(Headers.OF_DELIVERIES);
        addOrigin(message);
        return original.builder().headers(headers).build();
    }

    private BasicProperties converted(Message message, @Nullable String id, long nowMillis) {
        PublishProperties from = message.properties();
        BasicProperties.Builder to = new BasicProperties.Builder()
                .deliveryMode(message.qos() == Qos.AT_MOST_ONCE ? 1 : 2)
                .messageId(id);
        addOrigin(message);
        if (from.contentType() != null && ShortStrings.fits(from.contentType())) {
            to.contentType(from.contentType());
        }
        if (from.expiresAtMillis() != 0) {
            to.expiration(Long.toString(Math.max(0, from.expiresAtMillis() - nowMillis)));
        }
        // Frameworks answer with the rights of the service, so a device must not direct them to a queue.
        if (from.responseTopic() != null
                && (message.publisher() == null
                        || ExchangeTopics.isOfDevices(from.responseTopic().value()))) {
            to.replyTo(Addresses.replyToOf(from.responseTopic()));
            add(Headers.REPLY_TOPIC, Addresses.replyKeyOf(from.responseTopic()));
        }
        if (from.correlationData() != null) {
            addCorrelation(from.correlationData().bytes(), to);
        }
        for (UserProperty each : from.userProperties()) {
            if (ShortStrings.fits(each.name())
                    && !Headers.isReserved(each.name())
                    && (message.publisher() == null || !PublisherNames.includes(each.name()))
                    && !headers.containsKey(each.name())) {
                add(each.name(), each.value());
            }
        }
        return to.headers(headers).build();
    }

    private void addOrigin(Message message) {
        add(Headers.TOPIC, message.topic().value());
        add(
                Headers.CLIENT_ID,
                message.publisher() == null ? null : message.publisher().value());
        add(Headers.USER, message.user());
        if (message.qos() == Qos.EXACTLY_ONCE) { // the delivery mode tells the other levels
            headers.put(Headers.PUBLISHED_QOS, 2);
        }
        if (message.retain()) {
            headers.put(Headers.PUBLISHED_RETAIN, true);
        }
    }

    private void addCorrelation(byte[] data, BasicProperties.Builder to) {
        String id = CorrelationIds.ofText(data);
        if (id == null && reserve(sizeOf(Headers.CORRELATION, "") + data.length)) {
            headers.put(Headers.CORRELATION, LongStringHelper.asLongString(data));
        }
        to.correlationId(id == null ? CorrelationIds.ofBinary(data) : id);
    }

    private void add(String name, @Nullable String value) {
        if (value != null && reserve(sizeOf(name, value))) {
            headers.put(name, value);
        }
    }

    private boolean reserve(int size) {
        if (size > room) {
            return false;
        }
        room -= size;
        return true;
    }
}
