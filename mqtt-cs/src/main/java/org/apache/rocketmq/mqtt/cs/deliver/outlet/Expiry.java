// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

import java.time.InstantSource;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;

/**
 * Decides until when a message is delivered. Its way through the broker takes time, which must not use up a very short
 * Message Expiry Interval: a publisher that sends 0 means the subscribers that are connected now. Times are Unix
 * milliseconds; 0: never.
 */
public final class Expiry {

    /** How long a connected subscriber has to take a message, and the most by which that prolongs its lifetime. */
    public static final long GRACE_MILLIS = 2_000;

    private Expiry() {}

    /** For a subscriber that was connected when the message was stored. */
    public static long whileConnected(StoredMessage stored) {
        return stored.attempts() > 0
                ? stored.message().properties().expiresAtMillis()
                : whileConnected(stored.message(), stored.storedAtMillis());
    }

    /** For a subscriber that was connected when the message became available. */
    public static long whileConnected(Message message, long availableAtMillis) {
        return whileConnected(message.properties().expiresAtMillis(), availableAtMillis);
    }

    public static long whileConnected(long expiresAt, long availableAtMillis) {
        // [MQTT5-3.3.2-5] A message can reach its queues long after it has expired, for example with a late burst.
        return expiresAt == 0 ? 0 : Math.max(expiresAt, Math.min(availableAtMillis, expiresAt) + GRACE_MILLIS);
    }

    public static boolean isBefore(Message message, long millis) {
        long expiresAt = message.properties().expiresAtMillis();
        return expiresAt != 0 && expiresAt < millis;
    }

    /** Most messages never expire and need no clock. */
    public static boolean hasPassed(long expiresAtMillis, InstantSource clock) {
        return expiresAtMillis != 0 && expiresAtMillis <= clock.millis();
    }
}
