// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

/**
 * Choices that MQTT leaves to the server, and in which clients expect different things.
 *
 * @param aliasOffer which clients may use topic aliases
 * @param endsEmptyGroups whether a shared group ends with the subscription of its last member (MQTT 5.0 section 4.8.2)
 * @param hidesDenials whether a denied subscription gets the reason code 0x80 instead of 0x87
 * @param mergesOverlaps whether an MQTT 5.0 client gets one copy of a message for all its matching subscriptions
 * @param receiveMaximum messages of QoS 2 that an MQTT 5.0 client may send before it releases the first
 * @param hasPrivateP2p whether a retained message that addresses one client is kept from other subscribers
 * @param dropsDenied whether a denied message of MQTT 3.x is acknowledged and dropped, and its connection stays
 * @param hasStrictStrings whether clients neither publish nor get strings with control characters or non-characters
 * @param maxBeforeFirstAnswer messages that a resumed session of MQTT 3.x gets before the answer to its first packet; 0: no
 *     limit
 */
public record ProtocolOptions(
        AliasOffer aliasOffer,
        boolean endsEmptyGroups,
        boolean hidesDenials,
        boolean mergesOverlaps,
        int receiveMaximum,
        boolean hasPrivateP2p,
        boolean dropsDenied,
        boolean hasStrictStrings,
        int maxBeforeFirstAnswer) {

    /** Most packet ids of QoS 2 that a persistent session stores. */
    public static final int MAX_UNRELEASED = 16_384;

    /** Which MQTT 5.0 clients get a Topic Alias Maximum in their CONNACK. */
    public enum AliasOffer {
        ALWAYS,
        /**
         * Clients that start clean, or accept aliases themselves. Paho for Java uses aliases unasked, and without Clean
         * Start it sends messages again with the aliases of its last connection.
         */
        AUTO,
        /** Clients that accept aliases themselves. */
        MUTUAL;

        public boolean includes(boolean cleanStart, boolean acceptsAliases) {
            return switch (this) {
                case ALWAYS -> true;
                case AUTO -> cleanStart || acceptsAliases;
                case MUTUAL -> acceptsAliases;
            };
        }
    }
}
