// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

/**
 * Consecutive entries of a light queue whose messages are all {@link Unwanted}.
 *
 * @param lastPosition the commit log offset of the last entry; -1 if there is none
 * @param missed how many messages are not delivered because the client was away
 * @param expired how many others have expired
 */
public record Skipped(long entries, long lastPosition, long missed, long expired) {

    public static final Skipped NOTHING = new Skipped(0, -1, 0, 0);

    /** With the entries that follow these. */
    public Skipped plus(Skipped next) {
        return new Skipped(entries + next.entries, next.lastPosition, missed + next.missed, expired + next.expired);
    }
}
