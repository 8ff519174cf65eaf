// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.compare;

import java.util.Locale;

/**
 * The differences that docs/reference/differences.md lists. Where it can, the comparison corrects the run on mosquitto at the
 * one place that a constant names, and expects the corrected result from the gateway.
 */
public enum KnownDifference {
    /** The reason code 0x10 of a PUBACK is recorded as 0. */
    NO_MATCHING_SUBSCRIBERS(false),
    /** If mosquitto closes a connection of MQTT 5.0 that was taken over, a DISCONNECT with 0x8E is recorded. */
    TAKEOVER_DISCONNECT(false),
    /** If mosquitto chose the QoS of another matching filter, the highest is recorded. If it may have sent QoS 0
     * to a connection that does not read, the message is set aside. */
    OVERLAP_QOS(false),
    /** A retained message that a client gets although it has published it and asked for No Local is not recorded. */
    OWN_RETAINED(false),
    /** A message is set aside if it may wait for the window when its subscription, or its connection if retained, ends. */
    WAITING_MESSAGES(false),
    /** The options of a message that may be sent again are set aside, if the subscriptions to its topic have changed. */
    OPTIONS_OF_RESEND(false),
    /** A PUBREL is sent right behind its PUBLISH. */
    QOS2_AT_PUBLISH(true),
    /** A connection with a will is closed before its session is taken over. */
    TAKEOVER_WILL(true),
    /** A filter is unsubscribed before it is subscribed with other options. */
    RESUBSCRIBE_OPTIONS(true);

    /** Such a difference has occurred only if another run without its correction has another result. */
    final boolean changesPackets;

    KnownDifference(boolean changesPackets) {
        this.changesPackets = changesPackets;
    }

    /** The name in reports and on the page. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
