// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.LightQueues;

/**
 * Tells where planned changes of brokers divide the logs. A <em>cut</em> has one log position for each broker. Messages
 * from before the change lie before it, and all others behind it. See ADR 013. Safe for any thread.
 */
public interface LogCuts {

    LogCuts NONE = List::of;

    static LogCuts of(LightQueues queues) {
        return queues instanceof LogCuts own ? own : NONE;
    }

    /** The oldest first. Each subscribed queue expects its messages before them. Cheap. */
    List<StartPoint> cuts();

    /** Whether the master of a broker answers, but has lately refused a pull from any light queue. */
    default boolean refusesPulls(String broker) {
        return false;
    }
}
