// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.port;

import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Learns what clients do at this node, for operators. Called by event loops, so it must be quick. */
public interface TrafficObserver {

    TrafficObserver NONE = new TrafficObserver() {
        @Override
        public void refused(RefusedConnection connection) {}

        @Override
        public void published(TopicName topic, ClientId publisher) {}
    };

    void refused(RefusedConnection connection);

    void published(TopicName topic, ClientId publisher);
}
