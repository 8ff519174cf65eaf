// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import org.jspecify.annotations.Nullable;

/** Why a client does not get a message of its light queue. */
public enum Omission {
    EXPIRED,
    /** The message has QoS 0, and was stored before the client connected again. */
    STORED_WHILE_AWAY,
    /** The subscription had QoS 0, and the message was stored before the client connected again. */
    AWAY_AT_QOS_0,
    LARGER_THAN_ACCEPTED,
    /** The message was in flight, and could not be sent again. */
    NOT_REPEATED,
    /** A new subscription gets the retained message of the topic instead, which is this one or a later one. */
    RETAINED_INSTEAD,
    /** The client published the message itself, and its subscription excludes these. */
    OWN,
    /** The client answered the message with an error code in PUBACK or PUBREC. */
    REFUSED,
    /** The access rules deny the topic of a message that is to be sent again, or through a partial subscription. */
    DENIED,
    /** The message has waited longer than {@code backlogMaxAge} allows. */
    TOO_OLD,
    /** As many newer messages waited as {@code backlogMaxMessages} allows. */
    TOO_MANY,
    /** A newer message of the topic waited, and {@code backlogLatestOnly} applies. */
    SUPERSEDED,
    /** The topic has a non-character, and {@code strictStrings} applies. */
    DISALLOWED_TOPIC;

    /** The configuration key of the limit that has discarded the message; null if the reason is another one. */
    public @Nullable String limit() {
        return switch (this) {
            case TOO_OLD -> "backlogMaxAge";
            case TOO_MANY -> "backlogMaxMessages";
            case SUPERSEDED -> "backlogLatestOnly";
            default -> null;
        };
    }
}
