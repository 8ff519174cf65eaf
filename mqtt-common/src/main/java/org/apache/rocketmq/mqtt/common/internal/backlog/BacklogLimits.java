// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.backlog;

import java.time.InstantSource;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/**
 * The limits that an operator has set for waiting and retained messages: see ADR 042. Times are Unix milliseconds.
 *
 * @param maxAge in milliseconds since the broker stored a message
 * @param maxMessages for each rule, subscription and broker. It does not apply to the topics of {@code latestOnly}
 * @param retainedMaxAge in milliseconds since a message was retained
 */
public record BacklogLimits(
        FilterLimits maxAge, FilterLimits maxMessages, FilterLimits latestOnly, FilterLimits retainedMaxAge) {

    public static final BacklogLimits NONE =
            new BacklogLimits(FilterLimits.NONE, FilterLimits.NONE, FilterLimits.NONE, FilterLimits.NONE);

    /**
     * The earlier one of an expiry and the end of a message's maximum age; 0: never.
     *
     * @param storedAtMillis 0 if it is not known
     */
    public long expiryOf(TopicName topic, long storedAtMillis, long expiresAtMillis) {
        FilterLimits.Rule rule = storedAtMillis == 0 ? null : maxAge.find(topic);
        if (rule == null) {
            return expiresAtMillis;
        }
        long end = storedAtMillis + rule.limit();
        return expiresAtMillis == 0 ? end : Math.min(end, expiresAtMillis);
    }

    /** Needs the clock only for a topic with a maximum age. */
    public boolean isTooOld(TopicName topic, long storedAtMillis, InstantSource clock) {
        long end = expiryOf(topic, storedAtMillis, 0);
        return end != 0 && end <= clock.millis();
    }

    /** A message that is stored again would be young again, so its copy gets the maximum age as its expiry. */
    public Message forCopy(Message message, long storedAtMillis) {
        long own = message.properties().expiresAtMillis();
        long expiry = expiryOf(message.topic(), storedAtMillis, own);
        return expiry == own ? message : message.with(message.properties().limitedTo(expiry));
    }

    /** Whether newer messages can displace a message of the topic. */
    public boolean keepsNewest(TopicName topic) {
        return latestOnly.find(topic) != null || maxMessages.find(topic) != null;
    }
}
