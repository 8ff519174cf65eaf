// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.api.history;

import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Remembers what the MQTT server tells of refused connections and published messages. Safe for any thread. */
public record Traffic(Refusals refusals, TopicActivity topics) implements TrafficObserver {

    @Override
    public void refused(RefusedConnection connection) {
        refusals.add(connection);
    }

    @Override
    public void published(TopicName topic, ClientId publisher) {
        topics.add(topic, publisher);
    }
}
