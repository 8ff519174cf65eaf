// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal;

import java.util.List;
import org.apache.rocketmq.mqtt.common.model.StartPoint;

/**
 * The light queues of a store whose topics can move between brokers in a planned change. A <em>cut</em> has a log position
 * for each broker: what was stored before the change is before it, and what was stored afterwards is behind it. See ADR
 * 013. Safe for any thread.
 */
public interface LogCuts {

    LogCuts NONE = List::of;

    /** The oldest first. Each subscribed queue expects its messages before them. Cheap. */
    List<StartPoint> cuts();

    /** Whether the master of a broker answers, but has refused the latest pull from a light queue. */
    default boolean refusesPulls(String broker) {
        return false;
    }
}
