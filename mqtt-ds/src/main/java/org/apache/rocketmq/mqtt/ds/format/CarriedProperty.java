// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.format;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Carried;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.jspecify.annotations.Nullable;

/** The property of a {@link Carried} copy: its run, the store time of its original, and its origins, separated by commas. */
public final class CarriedProperty {
    /** So many names fit beside the other properties. Further subscriptions would only add their identifiers. */
    private static final int MOST_ORIGINS = 32;

    private static final int NUMBERS = 2;

    private CarriedProperty() {}

    public static void write(
            long run, StoredMessage original, List<QueueName> origins, Map<String, String> properties) {
        String names =
                origins.stream().limit(MOST_ORIGINS).map(QueueName::value).collect(Collectors.joining(","));
        properties.put(MessageProperties.CARRIED, run + "," + original.storedAtMillis() + "," + names);
        if (original.attempts() > 0) {
            properties.put(MessageProperties.ATTEMPTS, Integer.toString(original.attempts()));
        }
    }

    /** Null for other messages. */
    public static @Nullable Carried of(MessageExt stored) {
        List<String> parts = partsOf(stored);
        List<QueueName> origins = parts.stream()
                .skip(NUMBERS)
                .flatMap(name -> Stream.ofNullable(MessageCodec.queueName(name)))
                .toList();
        return origins.isEmpty()
                ? null
                : new Carried(
                        MessageCodec.numberIn(parts.getFirst(), Long.MAX_VALUE), origins, stored.getStoreTimestamp());
    }

    /** When a message began to wait: for a copy, the store time of its original. */
    public static long storedAtMillis(MessageExt stored) {
        List<String> parts = partsOf(stored);
        return parts.size() > NUMBERS
                ? MessageCodec.numberIn(parts.get(1), Long.MAX_VALUE)
                : stored.getStoreTimestamp();
    }

    private static List<String> partsOf(MessageExt stored) {
        String text = stored.getProperty(MessageProperties.CARRIED);
        return text == null || !MessageCodec.isFromGateway(stored) ? List.of() : List.of(text.split(",", -1));
    }
}
