// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;

/** Why a group gives a message up that no member has acknowledged. Sessions store the names. */
public enum Death {
    REJECTED("rejected by an AMQP consumer"),
    EXPIRED("expired in an AMQP queue"),
    MAXLEN("beyond the maximum length of an AMQP queue"),
    DELIVERY_LIMIT("returned more often than x-delivery-limit allows");

    /** For operators. */
    final String text;

    Death(String text) {
        this.text = text;
    }

    static Death of(GroupDispatcher.Cause cause) {
        return switch (cause) {
            case REJECTED -> REJECTED;
            case EXPIRED -> EXPIRED;
            case MAXLEN -> MAXLEN;
            case DELIVERY_LIMIT -> DELIVERY_LIMIT;
        };
    }
}
