// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

/** The keys that a session records ahead of their messages of QoS 2. See ADR 007. */
public final class ReservedKeys {

    private static final String SUFFIX = "-";

    private ReservedKeys() {}

    public static String reserve(String key) {
        return key + SUFFIX;
    }

    public static boolean isReserved(String key) {
        return key.endsWith(SUFFIX);
    }
}
