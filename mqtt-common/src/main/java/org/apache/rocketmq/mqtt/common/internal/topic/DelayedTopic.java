// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A topic {@code $delayed/TIME/TOPIC}, in the syntax of EMQX.
 *
 * @param time a delay in seconds or, above {@link #LONGEST_SECONDS}, a Unix time
 */
public record DelayedTopic(long time, TopicName topic) {
    public static final String PREFIX = "$delayed/";

    /** 497 days. */
    public static final long LONGEST_SECONDS = 42_949_669;

    private static final Pattern SYNTAX = Pattern.compile("\\$delayed/([0-9]{1,18})/(.+)", Pattern.DOTALL);

    public static boolean isOne(TopicName topic) {
        return topic.isReserved() && topic.value().startsWith(PREFIX);
    }

    /** The topic to which a message is published in the end. */
    public static TopicName targetOf(TopicName topic) {
        DelayedTopic delayed = parse(topic);
        return delayed == null ? topic : delayed.topic;
    }

    /** Null if the topic has another form. */
    public static @Nullable DelayedTopic parse(TopicName topic) {
        Matcher parts = isOne(topic) ? SYNTAX.matcher(topic.value()) : null;
        return parts == null || !parts.matches()
                ? null
                : new DelayedTopic(Long.parseLong(parts.group(1)), new TopicName(parts.group(2)));
    }

    /** Why a topic with the prefix is not valid; null if it is. */
    public static @Nullable String fault(TopicName topic, long nowMillis) {
        DelayedTopic delayed = parse(topic);
        if (delayed == null) {
            return "not a delayed topic (expected: $delayed/SECONDS/TOPIC)";
        }
        if (delayed.time > LONGEST_SECONDS && Math.abs(delayed.time - nowMillis / 1_000) > LONGEST_SECONDS) {
            return "delay " + delayed.time + " (expected: at most " + LONGEST_SECONDS
                    + " seconds, or a Unix time in seconds that is no further away)";
        }
        return isOne(delayed.topic) || delayed.topic.isReply()
                ? delayed.topic.firstLevel() + "/ cannot be delayed (expected: an ordinary topic)"
                : null;
    }

    public long dueAtMillis(long nowMillis) {
        return time > LONGEST_SECONDS ? Math.max(nowMillis, time * 1_000) : nowMillis + time * 1_000;
    }
}
