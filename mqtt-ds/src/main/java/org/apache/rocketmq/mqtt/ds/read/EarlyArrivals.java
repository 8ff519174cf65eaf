// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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

    /** After this time a message is in its queue, where a resumed subscriber finds it. */
    private static final long INDEXED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Map<QueueName, Map<Broker, Long>> latest = new LinkedHashMap<>(16, USUAL_LOAD, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<QueueName, Map<Broker, Long>> eldest) {
            if (size() > MOST) {
                eldest.getValue().forEach((broker, position) -> forgotten.merge(broker, position, Math::max));
                forgottenAtNanos = nanoClock.getAsLong();
            }
            return size() > MOST;
        }
    };

    /** The highest log position at each broker that had to give way. */
    private final Map<Broker, Long> forgotten = new HashMap<>();

    private final LongSupplier nanoClock;
    private long forgottenAtNanos;

    EarlyArrivals(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    synchronized void add(QueueName queue, Broker broker, long position) {
        if (position != ArrivalListener.UNKNOWN) {
            latest.computeIfAbsent(queue, name -> new HashMap<>(2)).merge(broker, position, Math::max);
        }
    }

    /** Whether {@link #since} may lack an arrival that a new subscriber does not find otherwise. */
    synchronized boolean mayHaveForgotten(StartPoint from, long nowNanos) {
        return nowNanos - forgottenAtNanos < INDEXED_AFTER_NANOS
                && forgotten.entrySet().stream()
                        .anyMatch(
                                each -> each.getValue() >= from.at(each.getKey().name()));
    }

    /** The log position of the latest arrival at each broker, if it is not before the start point. */
    synchronized Map<Broker, Long> since(QueueName queue, StartPoint from) {
        Map<Broker, Long> arrivals = new HashMap<>(latest.getOrDefault(queue, Map.of()));
        arrivals.entrySet()
                .removeIf(entry -> entry.getValue() < from.at(entry.getKey().name()));
        return arrivals;
    }
}
