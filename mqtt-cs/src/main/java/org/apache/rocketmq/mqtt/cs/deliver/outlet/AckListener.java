// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

/**
 * Follows the acknowledgements of a session for messages that a shared group keeps until then. The session does not
 * store these messages or repeat them. Event loop only.
 */
public interface AckListener {

    /** Whether the session may have such messages. */
    boolean isActive();

    /** Any message has left the in-flight window. Returns whether a group has kept it. */
    boolean completed(int packetId);

    /** Any message is not acknowledged in time. Returns whether a group has kept it. */
    boolean timedOut(int packetId);

    /** The receiver acknowledges nothing. */
    void stalled();
}
