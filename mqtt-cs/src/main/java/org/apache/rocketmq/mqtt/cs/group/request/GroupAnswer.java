// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group.request;

/** The answer to a {@code GroupCall}. */
public enum GroupAnswer {
    /** The gateway does not have what the request is for, so the caller must search the group again. */
    NO,
    YES,
    /** The group's session is not ready, or its gateway is not decided: to be asked again after {@link #WAIT_MILLIS}. */
    WAIT;

    public static final long WAIT_MILLIS = 50;
}
