// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

/** An event that asks the session of a {@link FrontConnection} to move to another gateway. */
public enum MoveRequest {
    /** For the balance between gateways. A session that would have to wait for its client stays. */
    IF_EASY,
    /** The gateway is drained or stops. A session that cannot move is closed as after {@link EndRequest#STOP}. */
    REQUIRED
}
