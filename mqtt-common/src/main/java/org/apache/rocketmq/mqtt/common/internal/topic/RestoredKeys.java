// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

/**
 * The keys of QoS 2 messages that were unfinished in a restored backup. The client may have finished such a message since,
 * and may use its packet id for another one.
 */
public final class RestoredKeys {

    private static final String PREFIX = "?";

    private RestoredKeys() {}

    public static String mark(String key) {
        return isMarked(key) ? key : PREFIX + key;
    }

    public static boolean isMarked(String key) {
        return key.startsWith(PREFIX);
    }

    /** The key under which the message is stored. */
    public static String unmarked(String key) {
        return isMarked(key) ? key.substring(PREFIX.length()) : key;
    }
}
