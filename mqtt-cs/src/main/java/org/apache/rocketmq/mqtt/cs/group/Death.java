// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import org.apache.rocketmq.mqtt.cs.group.dispatch.GroupDispatcher;

/** Why a group gives a message up that no member has acknowledged. Sessions store the names. */
public enum Death {
    REJECTED,
    EXPIRED,
    MAXLEN,
    DELIVERY_LIMIT;

    static Death of(GroupDispatcher.Cause cause) {
        return switch (cause) {
            case REJECTED -> REJECTED;
            case EXPIRED -> EXPIRED;
            case MAXLEN -> MAXLEN;
            case DELIVERY_LIMIT -> DELIVERY_LIMIT;
        };
    }
}
