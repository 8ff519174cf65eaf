// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.access;

/** Why the gateway stops reading from a client for a while. */
public enum ThrottleReason {
    /** The client publishes more messages per second than allowed. */
    RATE,
    /** The client publishes more bytes per second than allowed. */
    BYTES,
    /** The clients of its tenant together publish more than a quota allows. */
    TENANT,
    /** Too many of the client's requests wait for an answer from the gateway. Not the client's fault. */
    UNANSWERED
}
