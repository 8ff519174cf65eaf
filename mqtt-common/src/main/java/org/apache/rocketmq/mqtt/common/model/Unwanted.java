// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/**
 * The messages at one broker that a subscription does not deliver: those that have expired, and those of QoS 0 from the
 * time when the client was away. Times are Unix milliseconds.
 *
 * @param awayBefore the client was away for the messages before this commit log offset; 0 if it was not away
 * @param awayUntilMillis but not for those that were stored later than this
 * @param granted the QoS of the subscription
 * @param graceMillis how long after its expiry a message may be delivered if the client was not away
 */
public record Unwanted(long awayBefore, long awayUntilMillis, Qos granted, long nowMillis, long graceMillis) {

    /** All messages before a commit log offset that were stored up to a time. They are skipped as missed ones. */
    public static Unwanted all(long before, long untilMillis) {
        return new Unwanted(before, untilMillis, Qos.AT_MOST_ONCE, 0, 0);
    }

    /** Whether all messages up to an entry are unwanted, regardless of their lifetimes. */
    public boolean includesAllUpTo(long position, long storedAtMillis) {
        return granted == Qos.AT_MOST_ONCE && wasAway(position, storedAtMillis);
    }

    /**
     * Skips consecutive entries. The position and the time are those of the last one.
     *
     * @return null if one of their messages may be wanted
     */
    public @Nullable Skipped skip(long entries, Lifetimes messages, long position, long storedAtMillis) {
        boolean wasAway = wasAway(position, storedAtMillis);
        long expiredUpTo = wasAway ? nowMillis : nowMillis - graceMillis;
        long atMostOnce = messages.atMostOnceUntil() > expiredUpTo ? messages.atMostOnce() : 0;
        long others = messages.othersUntil() > expiredUpTo ? messages.others() : 0;
        if ((atMostOnce > 0 && !wasAway) || (others > 0 && !includesAllUpTo(position, storedAtMillis))) {
            return null;
        }
        return new Skipped(entries, position, atMostOnce + others, messages.messages() - atMostOnce - others);
    }

    private boolean wasAway(long position, long storedAtMillis) {
        return position < awayBefore && storedAtMillis <= awayUntilMillis;
    }
}
