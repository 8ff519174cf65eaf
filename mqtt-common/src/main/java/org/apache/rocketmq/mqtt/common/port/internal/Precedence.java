// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port.internal;

/**
 * Says which retained messages a new one replaces.
 *
 * @param yieldsFromMillis the rule yields only to clients' messages from this time on, in Unix milliseconds. For a will, that
 *     is when its connection has ended. 0 if the rule needs no time
 */
public record Precedence(Rule rule, long yieldsFromMillis) {
    public static final Precedence ALWAYS = new Precedence(Rule.ALWAYS, 0);

    /**
     * The last write of a topic, to which {@link Rule#COMPARED_SERVICE} has yielded.
     *
     * @param atMillis by the clock of its broker if a service has sent it, and otherwise by that of its gateway
     * @param revision 0 for a removal
     * @param isOfClient whether a gateway has retained it before storing it, as for a device, a will or the REST API
     */
    public record Rival(long atMillis, long revision, boolean isOfClient) {}

    /** The order is stored. */
    public enum Rule {
        ALWAYS,
        /** A will yields to a newer message of a connection with the same will: its device has another client ID now. */
        WILL,
        /** A will that the cluster has held back yields to any newer message but a will. */
        HELD_WILL,
        /** Before format 7, a stored message of a service yields to any that is newer by the clocks. */
        SERVICE,
        /** It yields only to one of a service, because subscribers get it after the present message. */
        DELIVERED_SERVICE,
        /** A client's message of QoS 0 does not come again. After the end of its claim, it still replaces an older message. */
        AT_MOST_ONCE,
        /**
         * From format 7 on, a stored message of a service yields to a newer one of a service, and to a client's from
         * {@link #yieldsFromMillis} on. The result names that message, so the reader can compare the two in the log.
         */
        COMPARED_SERVICE
    }
}
