// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import org.apache.rocketmq.mqtt.common.internal.port.RefusedConnection;
import org.apache.rocketmq.mqtt.common.internal.port.TrafficObserver;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Passes what clients do to the observer of this node, which is set before the first one connects. Any thread. */
public final class Observation implements TrafficObserver {

    private volatile TrafficObserver observer = NONE;

    public void use(TrafficObserver wanted) {
        observer = wanted;
    }

    @Override
    public void refused(RefusedConnection connection) {
        observer.refused(connection);
    }

    @Override
    public void published(TopicName topic, ClientId publisher) {
        observer.published(topic, publisher);
    }
}
