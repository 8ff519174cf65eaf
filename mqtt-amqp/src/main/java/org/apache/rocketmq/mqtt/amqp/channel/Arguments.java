// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.AMQImpl;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.amqp.codec.AmqpException;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.queue.QueuePolicy;
import org.apache.rocketmq.mqtt.common.internal.queue.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/** Checks the argument tables of methods. An {@code x-} argument that would have no effect is refused. */
final class Arguments {
    private static final String EXPIRES = "x-expires";
    private static final String MESSAGE_TTL = "x-message-ttl";
    private static final String TYPE = "x-queue-type";
    private static final String DEAD_EXCHANGE = "x-dead-letter-exchange";
    private static final String DEAD_KEY = "x-dead-letter-routing-key";
    private static final String MAX_LENGTH = "x-max-length";
    private static final String MAX_BYTES = "x-max-length-bytes";
    private static final String OVERFLOW = "x-overflow";
    private static final String DELIVERY_LIMIT = "x-delivery-limit";
    private static final String MAX_PRIORITY = "x-max-priority";
    private static final String SINGLE_ACTIVE = "x-single-active-consumer";
    private static final String PRIORITY = "x-priority";
    private static final long TEN_YEARS_MILLIS = TimeUnit.DAYS.toMillis(3_650);
    private static final int LONGEST_NAME = 255;

    /** The last ones only tell RabbitMQ where and how to store a queue. Spring sends one of them unasked. */
    private static final Set<String> OF_QUEUES = Set.of(
            EXPIRES,
            MESSAGE_TTL,
            DEAD_EXCHANGE,
            DEAD_KEY,
            MAX_LENGTH,
            MAX_BYTES,
            OVERFLOW,
            DELIVERY_LIMIT,
            MAX_PRIORITY,
            SINGLE_ACTIVE,
            TYPE,
            "x-queue-mode",
            "x-queue-version",
            "x-queue-master-locator",
            "x-queue-leader-locator",
            "x-quorum-initial-group-size");

    /** By the beginning of the argument's name. */
    private static final Map<String, String> ALTERNATIVES = Map.of(
            "x-dead-letter-strategy", "leave it out; a message stays in its queue until its dead letter is stored",
            "x-consumer-timeout", "the gateway's key amqpConsumerTimeoutSeconds",
            "x-stream", "a RocketMQ consumer, or a replay over MQTT",
            "alternate-exchange", "the mandatory flag");

    private Arguments() {}

    static QueueSettings settingsOf(AMQImpl.Queue.Declare declare, ClientId connection) {
        Map<String, Object> arguments = Objects.requireNonNullElse(declare.getArguments(), Map.of());
        allowOnly(OF_QUEUES, arguments);
        String type = String.valueOf(arguments.getOrDefault(TYPE, "classic"));
        if (!type.equals("classic") && !type.equals("quorum")) {
            throw invalid(TYPE, type, "classic or quorum; for a stream, a RocketMQ consumer");
        }
        long lifetime = number(arguments, MESSAGE_TTL, 0, TEN_YEARS_MILLIS, -1);
        return new QueueSettings(
                declare.getDurable() && !declare.getExclusive(),
                declare.getAutoDelete(),
                declare.getExclusive() ? connection.value() : "",
                number(arguments, EXPIRES, 1, TEN_YEARS_MILLIS, 0),
                Math.max(0, lifetime),
                policyOf(arguments, lifetime == 0));
    }

    private static QueuePolicy policyOf(Map<String, Object> arguments, boolean hasZeroTtl) {
        long deliveryLimit = number(arguments, DELIVERY_LIMIT, -1, Integer.MAX_VALUE, -1);
        if (!(arguments.getOrDefault(SINGLE_ACTIVE, false) instanceof Boolean isSingleActive)) {
            throw invalid(SINGLE_ACTIVE, arguments.get(SINGLE_ACTIVE), "a boolean");
        }
        QueuePolicy policy = new QueuePolicy(
                targetOf(arguments),
                hasZeroTtl,
                number(arguments, MAX_LENGTH, 0, Long.MAX_VALUE, QueuePolicy.UNLIMITED),
                number(arguments, MAX_BYTES, 0, Long.MAX_VALUE, QueuePolicy.UNLIMITED),
                deliveryLimit < 0 ? QueuePolicy.UNLIMITED : deliveryLimit,
                (int) number(arguments, MAX_PRIORITY, 0, 255, 0),
                isSingleActive);
        checkOverflow(text(arguments, OVERFLOW), policy);
        return policy;
    }

    private static QueuePolicy.@Nullable Target targetOf(Map<String, Object> arguments) {
        String exchange = text(arguments, DEAD_EXCHANGE);
        String key = text(arguments, DEAD_KEY);
        if (exchange == null && key != null) {
            throw invalid(DEAD_KEY, key, "only together with " + DEAD_EXCHANGE);
        }
        return exchange == null ? null : new QueuePolicy.Target(exchange, key, null);
    }

    /** A message is stored once for all queues, and confirmed before any of them sees it. */
    private static void checkOverflow(@Nullable String overflow, QueuePolicy policy) {
        if (overflow == null || overflow.equals("drop-head")) {
            return;
        } else if (!overflow.equals("reject-publish") && !overflow.equals("reject-publish-dlx")) {
            throw invalid(OVERFLOW, overflow, "drop-head");
        } else if (policy.limitsLength()) {
            throw ReplyCode.PRECONDITION_FAILED.because("argument '" + OVERFLOW + "' is not supported with " + overflow
                    + " (instead: drop-head, or no maximum length; a backlog costs no memory)");
        }
    }

    /** Refuses unknown and invalid arguments of a consumer. */
    static void check(AMQImpl.Basic.Consume consume) {
        int _ = priorityOf(consume);
    }

    static int priorityOf(AMQImpl.Basic.Consume consume) {
        Map<String, Object> arguments = Objects.requireNonNullElse(consume.getArguments(), Map.of());
        allowOnly(Set.of(PRIORITY), arguments);
        return (int) number(arguments, PRIORITY, Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
    }

    private static long number(Map<String, Object> arguments, String name, long least, long most, long absent) {
        if (!arguments.containsKey(name)) {
            return absent;
        }
        Object value = arguments.get(name);
        if (value instanceof Number number
                && isWhole(number)
                && number.longValue() >= least
                && number.longValue() <= most) {
            return number.longValue();
        }
        throw invalid(
                name,
                value instanceof LongString ? "the text " + value : value,
                "a whole number from " + least + " to " + most);
    }

    private static @Nullable String text(Map<String, Object> arguments, String name) {
        if (!arguments.containsKey(name)) {
            return null;
        } else if (arguments.get(name) instanceof LongString text && text.length() <= LONGEST_NAME) {
            return Names.requireLocal(text.toString());
        }
        throw invalid(name, arguments.get(name), "a text of at most " + LONGEST_NAME + " bytes");
    }

    private static AmqpException invalid(String name, @Nullable Object value, String expected) {
        return ReplyCode.PRECONDITION_FAILED.because(
                "invalid arg '" + name + "': " + value + " (expected: " + expected + ")");
    }

    private static boolean isWhole(Number number) {
        return !(number instanceof Float || number instanceof Double || number instanceof BigDecimal);
    }

    private static void allowOnly(Set<String> known, Map<String, Object> arguments) {
        for (String name : arguments.keySet()) {
            if ((name.startsWith("x-") || ALTERNATIVES.containsKey(name)) && !known.contains(name)) {
                String instead = ALTERNATIVES.entrySet().stream()
                        .filter(each -> name.startsWith(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse("leave it out");
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "argument '" + name + "' is not supported (instead: " + instead + ")");
            }
        }
    }

    /** Refuses a repeated declaration that differs from the first one, and names the first difference. */
    static void requireEquivalent(String queue, QueueSettings wanted, QueueSettings present) {
        Map<String, String> current = describe(present);
        describe(wanted).forEach((name, value) -> {
            if (!value.equals(current.get(name))) {
                throw ReplyCode.PRECONDITION_FAILED.because("inequivalent arg '" + name + "' for queue '" + queue
                        + "': received " + value + " but current is " + current.get(name));
            }
        });
    }

    private static Map<String, String> describe(QueueSettings queue) {
        QueuePolicy policy = queue.policy();
        QueuePolicy.Target target = policy.deadLetters();
        Map<String, String> all = new LinkedHashMap<>();
        all.put("durable", quoted(queue.isDurable()));
        all.put("auto_delete", quoted(queue.isAutoDelete()));
        all.put(EXPIRES, quoted(queue.expiresMillis(), 0));
        all.put(MESSAGE_TTL, quoted(queue.messageTtlMillis(), policy.hasZeroTtl() ? -1 : 0));
        all.put(DEAD_EXCHANGE, quoted(target == null ? null : target.exchange()));
        all.put(DEAD_KEY, quoted(target == null ? null : target.routingKey()));
        all.put(MAX_LENGTH, quoted(policy.maxLength(), QueuePolicy.UNLIMITED));
        all.put(MAX_BYTES, quoted(policy.maxBytes(), QueuePolicy.UNLIMITED));
        all.put(DELIVERY_LIMIT, quoted(policy.deliveryLimit(), QueuePolicy.UNLIMITED));
        all.put(MAX_PRIORITY, quoted(policy.maxPriority(), 0));
        all.put(SINGLE_ACTIVE, quoted(policy.isSingleActive()));
        return all;
    }

    private static String quoted(long value, long absent) {
        return quoted(value == absent ? null : value);
    }

    private static String quoted(@Nullable Object value) {
        return value == null ? "none" : "'" + value + "'";
    }
}
