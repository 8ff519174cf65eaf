// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;

/** Makes the dead letter of a message, with the headers in which RabbitMQ records why and where it was given up. */
public final class DeathHeaders {
    private static final String DEATHS = "x-death";
    private static final String DELIVERY_COUNT = "x-delivery-count";
    private static final String COUNT = "count";
    private static final String QUEUE = "queue";
    private static final String REASON = "reason";
    private static final String EXCHANGE = "exchange";
    private static final String CC = "CC";

    private DeathHeaders() {}

    /**
     * The message as it is published to the dead-letter exchange. It does not expire again by itself.
     *
     * @param keys all routing keys of the message, also the hidden ones; may be empty if it has one
     */
    public static AmqpMessage deadLetterOf(
            AmqpMessage dead,
            List<String> keys,
            String queue,
            String reason,
            QueuePolicy.Target target,
            long nowMillis) {
        Map<String, Object> headers = new LinkedHashMap<>(Headers.of(dead.properties()));
        Map<String, Object> death = describe(dead, queue, reason, nowMillis);
        List<Object> earlier = headers.get(DEATHS) instanceof List<?> list ? new ArrayList<>(list) : new ArrayList<>();
        if (earlier.isEmpty()) {
            summarize("x-first-death-", death, headers);
        }
        summarize("x-last-death-", death, headers);
        headers.put(DEATHS, history(death, earlier));
        if (target.routingKey() != null) {
            headers.remove(CC);
        } else if (keys.size() > 1) {
            headers.put(Headers.BCC, keys.subList(1, keys.size()));
        }
        return new AmqpMessage(
                target.exchange(),
                Objects.requireNonNullElse(target.routingKey(), dead.routingKey()),
                dead.properties().builder().headers(headers).expiration(null).build(),
                dead.body());
    }

    private static Map<String, Object> describe(AmqpMessage dead, String queue, String reason, long nowMillis) {
        List<Object> keys = new ArrayList<>(List.of(dead.routingKey()));
        if (Headers.of(dead.properties()).get(CC) instanceof List<?> copies) {
            keys.addAll(copies);
        }
        Map<String, Object> death = new LinkedHashMap<>();
        death.put(COUNT, 1L);
        death.put(REASON, reason);
        death.put(QUEUE, queue);
        death.put("time", Date.from(Instant.ofEpochMilli(nowMillis)));
        death.put(EXCHANGE, dead.exchange());
        death.put("routing-keys", keys);
        if (dead.properties().getExpiration() != null) {
            death.put("original-expiration", dead.properties().getExpiration());
        }
        return death;
    }

    private static void summarize(String prefix, Map<String, Object> death, Map<String, Object> headers) {
        List.of(QUEUE, REASON, EXCHANGE).forEach(field -> headers.put(prefix + field, death.get(field)));
    }

    /** The latest death comes first. One for the same queue and reason stays as it was, and only counts on. */
    private static List<Object> history(Map<String, Object> death, List<Object> earlier) {
        List<Object> all = new ArrayList<>(List.of(death));
        for (Object each : earlier) {
            if (each instanceof Map<?, ?> same && hasSame(QUEUE, same, death) && hasSame(REASON, same, death)) {
                Map<Object, Object> counted = new LinkedHashMap<>(same);
                counted.put(COUNT, (same.get(COUNT) instanceof Number count ? count.longValue() : 1) + 1);
                all.set(0, counted);
            } else {
                all.add(each);
            }
        }
        return all;
    }

    private static boolean hasSame(String field, Map<?, ?> one, Map<String, Object> other) {
        return String.valueOf(one.get(field)).equals(other.get(field));
    }

    /** Tells a consumer how often a message has been returned. */
    public static AmqpMessage withDeliveryCount(AmqpMessage message, int returns) {
        if (returns == 0) {
            return message;
        }
        Map<String, Object> headers = new LinkedHashMap<>(Headers.of(message.properties()));
        headers.put(DELIVERY_COUNT, (long) returns);
        return new AmqpMessage(
                message.exchange(),
                message.routingKey(),
                message.properties().builder().headers(headers).build(),
                message.body());
    }
}
