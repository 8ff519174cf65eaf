// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.LeadingSlash;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Which messages are stored on the same broker. Only these keep their order.
 *
 * @param deviceLevel the level of a topic that names its device, counted from 1
 * @param deviceLevels the same for first levels with another layout
 */
public record BrokerChoice(By by, int deviceLevel, Map<String, Integer> deviceLevels) {

    public static final BrokerChoice FIRST_LEVEL = new BrokerChoice(By.FIRST_LEVEL, 1, Map.of());
    public static final BrokerChoice PUBLISHER = new BrokerChoice(By.PUBLISHER, 1, Map.of());
    public static final BrokerChoice TOPIC = new BrokerChoice(By.TOPIC, 1, Map.of());

    private static final Pattern LEVEL = Pattern.compile("(?:([^/+#]{1,127}):)?([1-9][0-9]?)");
    private static final int USUAL_LEVEL = 2;

    /** What the messages of one broker have in common. The metadata stores the names. */
    public enum By {
        FIRST_LEVEL,
        PUBLISHER,
        TOPIC,
        /** The level that names the device, or the client that a message is addressed to. */
        DEVICE
    }

    public BrokerChoice {
        deviceLevels = Ordered.copyOf(new TreeMap<>(deviceLevels));
    }

    /** Reads levels such as {@code 2} and {@code spBv1.0:4}. Empty if one is invalid, or contradicts another. */
    public static Optional<BrokerChoice> byDevice(List<String> levels) {
        Map<String, Integer> byFirstLevel = new TreeMap<>();
        for (String each : levels) {
            Matcher parts = LEVEL.matcher(each);
            if (!parts.matches()
                    || byFirstLevel.put(Objects.requireNonNullElse(parts.group(1), ""), Integer.valueOf(parts.group(2)))
                            != null) {
                return Optional.empty();
            }
        }
        int others = Objects.requireNonNullElse(byFirstLevel.remove(""), USUAL_LEVEL);
        return Optional.of(new BrokerChoice(By.DEVICE, others, byFirstLevel));
    }

    /** The inverse of {@link #text}. */
    public static BrokerChoice ofText(String text) {
        List<String> parts = List.of(text.split("/", -1));
        By by = By.valueOf(parts.get(0));
        return by == By.DEVICE
                ? byDevice(parts.subList(1, parts.size())).orElseThrow()
                : new BrokerChoice(by, 1, Map.of());
    }

    /** As the metadata stores it. */
    public String text() {
        StringBuilder text = new StringBuilder(by.name());
        if (by == By.DEVICE) {
            text.append('/').append(deviceLevel);
            deviceLevels.forEach(
                    (first, level) -> text.append('/').append(first).append(':').append(level));
        }
        return text.toString();
    }

    /**
     * The hash that selects the broker; the same on every gateway. Levels are those of the local name, as MQTT counts
     * them. So {@code /a/1} and {@code /b/1} have the same first level, and keep their common order.
     *
     * @param skipsSlash see {@link Layout#skipsSlash}
     */
    public int hashOf(TopicName topic, @Nullable ClientId publisher, boolean skipsSlash) {
        return switch (by) {
            case FIRST_LEVEL ->
                Tenant.of(topic).qualify(Tenant.local(topic).firstLevel()).hashCode();
            case PUBLISHER -> (publisher == null ? topic.value() : publisher.value()).hashCode();
            case TOPIC -> topic.value().hashCode();
            case DEVICE ->
                Tenant.of(topic)
                        .qualify(deviceOf(Tenant.local(topic), skipsSlash))
                        .hashCode();
        };
    }

    /** The first level if the topic names no device. It is left out otherwise, so that a device has one broker. */
    private String deviceOf(TopicName topic, boolean skipsSlash) {
        ClientId addressee = LeadingSlash.addresseeOf(topic, skipsSlash);
        if (addressee != null) {
            return addressee.value();
        }
        String first = topic.firstLevel();
        String text = topic.value();
        int start = 0;
        for (int level = deviceLevels.getOrDefault(first, topic.isReserved() ? 1 : deviceLevel); level > 1; level--) {
            start = text.indexOf('/', start) + 1;
            if (start == 0) {
                return first;
            }
        }
        int end = text.indexOf('/', start);
        return text.substring(start, end < 0 ? text.length() : end);
    }
}
