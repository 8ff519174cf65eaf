// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.amqp.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.LongString;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.queue.Binding;
import org.apache.rocketmq.mqtt.common.internal.queue.RoutedMessage;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * Writes the values of headers and of arguments as {@link Binding.Headers} compares them. As in RabbitMQ, whole numbers
 * of any width are equal, and a text equals its bytes but no number.
 */
public final class HeaderValues {
    private static final String MATCH = "x-match";

    private HeaderValues() {}

    static boolean isText(@Nullable Object value) {
        return value instanceof LongString || value instanceof String;
    }

    /**
     * The condition of a binding of a headers exchange.
     *
     * @throws IllegalArgumentException if {@code x-match} is not valid
     */
    public static Binding.Headers conditionOf(Map<String, Object> arguments) {
        String mode = String.valueOf(arguments.getOrDefault(MATCH, "all"));
        if (!List.of("all", "any", "all-with-x", "any-with-x").contains(mode)) {
            throw new IllegalArgumentException(MATCH + ": " + mode + " (expected: all, any, all-with-x or any-with-x)");
        }
        Map<String, String> values = new TreeMap<>();
        arguments.forEach((name, value) -> {
            if (!name.equals(MATCH) && (mode.endsWith("-with-x") || !name.startsWith("x-"))) {
                values.put(name, value == null ? "" : of(value));
            }
        });
        return new Binding.Headers(mode.startsWith("all"), values);
    }

    /** Tells the bindings of one condition apart. */
    public static String labelOf(String key, Map<String, Object> arguments) {
        return key.isEmpty() && arguments.isEmpty() ? "" : of(List.of(key, arguments));
    }

    /** The headers that the user properties of their message lack, or have as text although they are none. */
    public static Map<String, String> beyondUserProperties(AMQP.BasicProperties properties) {
        Map<String, String> values = new HashMap<>();
        Headers.of(properties).forEach((name, value) -> {
            boolean isUserProperty = isText(value)
                    && PublishedProperties.textOf(value) != null
                    && PublishedProperties.isText(name)
                    && !Headers.isReserved(name);
            if (!isUserProperty) {
                values.put(name, of(value));
            }
        });
        return values;
    }

    private static String of(@Nullable Object value) {
        return switch (value) {
            case LongString text -> ofBytes(text.getBytes());
            case String text -> ofBytes(text.getBytes(UTF_8));
            case byte[] bytes -> ofBytes(bytes);
            case Float number -> "f" + number.doubleValue();
            case Double number -> "f" + number;
            case BigDecimal decimal -> "d" + decimal;
            case Number number -> "n" + number.longValue();
            case Date time -> "n" + time.toInstant().getEpochSecond();
            case List<?> items -> ofParts("a", items.stream().map(HeaderValues::of));
            case Map<?, ?> table ->
                ofParts(
                        "t",
                        table.entrySet().stream()
                                .map(each -> of(Arrays.asList(each.getKey(), each.getValue())))
                                .sorted());
            case null, default -> "v" + value; // true, false or null
        };
    }

    private static String ofBytes(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), bytes) && PublishedProperties.isText(text)
                ? RoutedMessage.TEXT + text
                : hashed("b", bytes);
    }

    private static String ofParts(String type, Stream<String> parts) {
        return hashed(type, Codec.TEXT.list().encode(parts.toList()));
    }

    private static String hashed(String type, byte[] bytes) {
        return type
                + Base64.getEncoder()
                        .withoutPadding()
                        .encodeToString(Sha256.digest().digest(bytes));
    }
}
