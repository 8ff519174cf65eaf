// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.outlet;

/** The PUBACK for a message of the client, which the messages to the client must not overtake. Event loop only. */
public interface AwaitedAck {

    /** Whether a message that is found now must wait. */
    boolean holdsBack();

    /** A message is waiting, so the client's message should be stored at once. */
    void hurry();

    /** Runs a task when the PUBACK is sent, or no longer {@link #holdsBack}; perhaps at once. */
    void after(Runnable task);
}
