// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.codec;

import org.jspecify.annotations.Nullable;

/** The MQTT version of a connection, and how it differs from the others. */
public enum Dialect {
    /** MQTT 3.1: SUBACK cannot report a failure, client identifiers are not empty, unused flags may have any value. */
    V3_1("MQIsdp", 3, false),
    /** MQTT 3.1.1. */
    V3_1_1("MQTT", 4, true),
    /** MQTT 3.1 of a bridge: mosquitto sets the highest bit of the protocol level. */
    V3_1_BRIDGE("MQIsdp", 0x83, false),
    /** MQTT 3.1.1 of a bridge. */
    V3_1_1_BRIDGE("MQTT", 0x84, true),
    /** MQTT 5.0: packets have properties, and all acknowledgements have reason codes. */
    V5("MQTT", 5, true);

    static final int NAME_LENGTH_OF_MQTT_31 = V3_1.protocolName.length();

    private final String protocolName;
    private final int protocolLevel;
    /** False for MQTT 3.1, which forbids less. */
    final boolean strict;

    Dialect(String protocolName, int protocolLevel, boolean strict) {
        this.protocolName = protocolName;
        this.protocolLevel = protocolLevel;
        this.strict = strict;
    }

    /** Returns the version for a CONNECT; null if it is not supported. */
    static @Nullable Dialect of(String protocolName, int protocolLevel) {
        for (Dialect dialect : values()) {
            if (dialect.protocolLevel == protocolLevel && dialect.protocolName.equals(protocolName)) {
                return dialect;
            }
        }
        return null;
    }

    /** Whether the version is known to be MQTT 3.1, whose clients may send all that mosquitto accepts from them. */
    static boolean isTolerant(@Nullable Dialect dialect) {
        return dialect != null && !dialect.strict;
    }

    /** Whether this is the protocol name of any MQTT version. */
    static boolean isName(String protocolName) {
        return protocolName.equals(V3_1.protocolName) || protocolName.equals(V3_1_1.protocolName);
    }

    /** The version number for people, such as {@code 3.1.1}. */
    public String version() {
        return switch (this) {
            case V3_1, V3_1_BRIDGE -> "3.1";
            case V3_1_1, V3_1_1_BRIDGE -> "3.1.1";
            case V5 -> "5.0";
        };
    }

    /** Whether packets have properties and reason codes, and the gateway says why it closes a connection. */
    public boolean isMqtt5() {
        return this == V5;
    }

    /**
     * Whether subscriptions have No Local and Retain As Published, which MQTT 3.x cannot ask for. Without them, messages
     * come back through a bridge, and retained ones are not retained behind it.
     */
    public boolean isBridge() {
        return this == V3_1_BRIDGE || this == V3_1_1_BRIDGE;
    }

    /** Whether SUBACK can contain 0x80, failure. */
    public boolean canRefuseSubscription() {
        return strict;
    }

    /** Whether a client may send an empty client identifier, so that the gateway assigns one [MQTT-3.1.3-6]. */
    public boolean allowsEmptyClientId() {
        return strict;
    }
}
