// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.port;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.TraceStep;

/**
 * Records the steps of the clients and topics that operators trace. Safe for any thread; never blocks.
 */
public interface Tracer {

    Tracer NONE = new Tracer() {
        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public void add(TraceStep step) {}
    };

    /** Whether there is a trace, which costs one volatile read. If not, there is no need to create steps. */
    boolean isActive();

    /** Records the step in each trace that it belongs to. */
    void add(TraceStep step);

    /** Remembers for a while, also without a trace, which messages of a light queue a client does not get. */
    default void omitted(ClientId client, OmittedMessages messages) {}
}
