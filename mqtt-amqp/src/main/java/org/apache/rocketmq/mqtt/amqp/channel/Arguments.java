// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.channel;

import com.rabbitmq.client.impl.AMQImpl;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.amqp.codec.ReplyCode;
import org.apache.rocketmq.mqtt.common.internal.QueueSettings;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.jspecify.annotations.Nullable;

/** Checks the argument tables of methods. An {@code x-} argument that would have no effect is refused. */
final class Arguments {
    private static final String EXPIRES = "x-expires";
    private static final String MESSAGE_TTL = "x-message-ttl";
    private static final String TYPE = "x-queue-type";
    private static final long TEN_YEARS_MILLIS = TimeUnit.DAYS.toMillis(3_650);

    /** The last ones only tell RabbitMQ where and how to store a queue. Spring sends one of them unasked. */
    private static final Set<String> OF_QUEUES = Set.of(
            EXPIRES,
            MESSAGE_TTL,
            TYPE,
            "x-queue-mode",
            "x-queue-version",
            "x-queue-master-locator",
            "x-queue-leader-locator",
            "x-quorum-initial-group-size");

    /** By the beginning of the argument's name. */
    private static final Map<String, String> ALTERNATIVES = Map.of(
            "x-dead-letter",
            "rejected messages are dead letters of the queue, see mqttctl",
            "x-max-length",
            "x-message-ttl; a backlog costs no memory",
            "x-overflow",
            "x-message-ttl; a backlog costs no memory",
            "x-max-priority",
            "one queue for each priority",
            "x-priority",
            "a higher prefetch count for the preferred consumer",
            "x-single-active",
            "an exclusive consumer",
            "x-delivery-limit",
            "reject without requeue if redelivered is set",
            "x-consumer-timeout",
            "the gateway's key amqpConsumerTimeoutSeconds",
            "x-stream",
            "a RocketMQ consumer, or a replay over MQTT",
            "alternate-exchange",
            "the mandatory flag");

    private Arguments() {}

    static QueueSettings settingsOf(AMQImpl.Queue.Declare declare, ClientId connection) {
        Map<String, Object> arguments = Objects.requireNonNullElse(declare.getArguments(), Map.of());
        allowOnly(OF_QUEUES, arguments);
        String type = String.valueOf(arguments.getOrDefault(TYPE, "classic"));
        if (!type.equals("classic") && !type.equals("quorum")) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    TYPE + ": " + type + " (expected: classic or quorum; for a stream, a RocketMQ consumer)");
        }
        return new QueueSettings(
                declare.getDurable() && !declare.getExclusive(),
                declare.getAutoDelete(),
                declare.getExclusive() ? connection.value() : "",
                millis(arguments, EXPIRES),
                millis(arguments, MESSAGE_TTL));
    }

    private static long millis(Map<String, Object> arguments, String name) {
        if (!arguments.containsKey(name)) {
            return 0;
        }
        Object value = arguments.get(name);
        if (value instanceof Number number
                && isWhole(number)
                && number.longValue() > 0
                && number.longValue() <= TEN_YEARS_MILLIS) {
            return number.longValue();
        }
        throw ReplyCode.PRECONDITION_FAILED.because(
                name + ": " + value
                        + " (expected: a whole number of milliseconds, from 1 to ten years; for no backlog, an auto-delete queue)");
    }

    private static boolean isWhole(Number number) {
        return !(number instanceof Float || number instanceof Double || number instanceof BigDecimal);
    }

    static void allowNone(@Nullable Map<String, Object> arguments) {
        if (arguments != null) {
            allowOnly(Set.of(), arguments);
        }
    }

    private static void allowOnly(Set<String> known, Map<String, Object> arguments) {
        for (String name : arguments.keySet()) {
            if ((name.startsWith("x-") || ALTERNATIVES.containsKey(name)) && !known.contains(name)) {
                String instead = ALTERNATIVES.entrySet().stream()
                        .filter(each -> name.startsWith(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse("leave it out; queues take x-expires and x-message-ttl");
                throw ReplyCode.PRECONDITION_FAILED.because(
                        "argument '" + name + "' is not supported (instead: " + instead + ")");
            }
        }
    }

    static String describe(QueueSettings queue) {
        return "durable=" + queue.isDurable() + " auto_delete=" + queue.isAutoDelete()
                + (queue.expiresMillis() == 0 ? "" : " " + EXPIRES + "=" + queue.expiresMillis())
                + (queue.messageTtlMillis() == 0 ? "" : " " + MESSAGE_TTL + "=" + queue.messageTtlMillis());
    }
}
