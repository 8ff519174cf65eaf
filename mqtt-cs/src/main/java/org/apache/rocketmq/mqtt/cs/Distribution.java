// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

/** How a group chooses the member for a message. */
public enum Distribution {
    /**
     * The member with the largest free part of its window; among equal ones, that which has waited the longest. Members that
     * acknowledge at once get equal shares.
     */
    FREE_WINDOW,
    /** The members in rotation, without those that cannot take more. */
    ROUND_ROBIN,
    RANDOM,
    /** One member gets everything until it leaves. */
    STICKY,
    /** The messages of one publisher go to one member. */
    HASH_CLIENT,
    /** The messages of one topic go to one member. */
    HASH_TOPIC
}
