// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port.internal;

/**
 * Says which retained messages a new one replaces.
 *
 * @param endedAtMillis when the connection of a will has ended, in Unix milliseconds; otherwise 0
 */
public record Precedence(Rule rule, long endedAtMillis) {
    public static final Precedence ALWAYS = new Precedence(Rule.ALWAYS, 0);

    /** The order is stored. */
    public enum Rule {
        ALWAYS,
        /** A will yields to a newer message of a connection with the same will: its device has another client ID now. */
        WILL,
        /** A will that the cluster has held back yields to any newer message but a will. */
        HELD_WILL,
        /** A stored message of a service yields to any that is newer by the clocks. */
        SERVICE,
        /** It yields only to one of a service, because subscribers get it after the present message. */
        DELIVERED_SERVICE,
        /** A client's message of QoS 0 does not come again. After the end of its claim, it still replaces an older message. */
        AT_MOST_ONCE
    }
}
