// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.HexFormat;
import java.util.Objects;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.runtime.Sha256;
import org.jspecify.annotations.Nullable;

/**
 * A subscription that begins in the past: {@code $stream/NAME/FILTER} and {@code $s/FROM/FILTER} as in EMQX, or {@code
 * $sp/FROM/FILTER}, whose messages have their position in the topic because MQTT 3.1.1 has no properties.
 *
 * @param from null if the user property {@link #OFFSET} of the SUBSCRIBE says it
 */
public record ReplayFilter(TopicFilter topics, @Nullable String from, boolean hasPositionInTopic) {
    /** User property with the start in a SUBSCRIBE, and with the position in each message. */
    public static final String OFFSET = "stream-offset";

    /** User property of each message: when RocketMQ stored it, in Unix milliseconds. */
    public static final String TIME = "stream-time";

    public static final String WITH_POSITION = "$sp/";
    private static final String NAMED = "$stream/";
    private static final String PLAIN = "$s/";
    private static final String QUEUE = "$replay%";

    /** Whether a user property of a SUBSCRIBE has the start. EMQX has had two names for it. */
    public static boolean isStart(String property) {
        return property.equals(OFFSET) || property.equals("$stream.start-from");
    }

    /** Whether a filter or topic has one of the prefixes. */
    public static boolean isOne(String filter) {
        return filter.startsWith("$s")
                && (filter.startsWith(NAMED) || filter.startsWith(PLAIN) || filter.startsWith(WITH_POSITION));
    }

    /** Null if the filter is no replay, or lacks a part. */
    public static @Nullable ReplayFilter of(TopicFilter subscribed) {
        String[] parts = isOne(subscribed.value()) ? subscribed.value().split("/", 3) : new String[0];
        if (parts.length < 3 || parts[1].isEmpty() || parts[1].equals("+") || parts[2].isEmpty()) {
            return null;
        }
        return new ReplayFilter(
                new TopicFilter(parts[2]),
                subscribed.value().startsWith(NAMED) ? null : parts[1],
                subscribed.value().startsWith(WITH_POSITION));
    }

    /**
     * Why a filter with one of the prefixes is not valid; null if it is.
     *
     * @param offset value of {@link #OFFSET} in the SUBSCRIBE
     */
    public static @Nullable String fault(TopicFilter subscribed, @Nullable String offset) {
        ReplayFilter replay = of(subscribed);
        if (replay == null) {
            return "not a replay (expected: $stream/NAME/FILTER, $s/FROM/FILTER or $sp/FROM/FILTER)";
        }
        TopicFilter topics = Tenant.local(replay.topics);
        if (topics.startsWithWildcard() || topics.value().startsWith("$")) {
            return "a replay reads one RocketMQ topic (expected: a first level without a wildcard and without $)";
        }
        try {
            var _ = ReplayPosition.parse(replay.start(offset), 0);
            return null;
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
    }

    /** A subscribed filter without the prefix of a replay or of a group; null if a group lacks a part. */
    public static @Nullable TopicFilter topicsOf(TopicFilter subscribed) {
        ReplayFilter replay = of(subscribed);
        return replay == null ? subscribed.withoutGroup() : replay.topics;
    }

    /** The text for {@link ReplayPosition#parse}. */
    public String start(@Nullable String offset) {
        return from != null ? from : Objects.requireNonNullElse(offset, ReplayPosition.LATEST);
    }

    /** The name under which a session keeps the position and the messages in flight. No broker has such a queue. */
    public static QueueName queueOf(TopicFilter subscribed) {
        return new QueueName(QUEUE + HexFormat.of().formatHex(Sha256.of(subscribed.value()), 0, 16));
    }

    public static boolean isSourceOf(Delivery.Source message) {
        return message instanceof Delivery.Queued queued
                && queued.queue().value().startsWith(QUEUE);
    }
}
