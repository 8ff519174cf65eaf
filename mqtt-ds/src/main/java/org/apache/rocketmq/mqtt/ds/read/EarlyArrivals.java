// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;

/**
 * The latest arrivals in queues without a subscriber: a message may be stored between the start point of a subscription
 * and its first read. Keeps the {@value #MOST} queues with the latest arrivals. Guarded by this.
 */
final class EarlyArrivals {

    static final int MOST = 1_024;
    private static final float USUAL_LOAD = 0.75f;

    private final Map<QueueName, Map<Broker, Long>> latest = new LinkedHashMap<>(16, USUAL_LOAD, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<QueueName, Map<Broker, Long>> eldest) {
            return size() > MOST;
        }
    };

    synchronized void add(QueueName queue, Broker broker, long position) {
        if (position != ArrivalListener.UNKNOWN) {
            latest.computeIfAbsent(queue, name -> new HashMap<>(2)).merge(broker, position, Math::max);
        }
    }

    /** The log position of the latest arrival at each broker, if it is not before the start point. */
    synchronized Map<Broker, Long> since(QueueName queue, StartPoint from) {
        Map<Broker, Long> arrivals = new HashMap<>(latest.getOrDefault(queue, Map.of()));
        arrivals.entrySet()
                .removeIf(entry -> entry.getValue() < from.at(entry.getKey().name()));
        return arrivals;
    }
}
