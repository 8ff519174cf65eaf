// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class EarlyArrivalsTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%a");

    private final Broker broker = Brokers.named("broker-a");
    private final EarlyArrivals arrivals = new EarlyArrivals(System::nanoTime);

    @Test
    void returnsTheLatestArrivalAfterTheStartPoint() {
        arrivals.add(QUEUE, broker, 100);
        arrivals.add(QUEUE, broker, 90);
        assertThat(arrivals.since(QUEUE, new StartPoint(Map.of("broker-a", 100L))))
                .isEqualTo(Map.of(broker, 100L));
        assertThat(arrivals.since(QUEUE, StartPoint.EARLIEST)).isEqualTo(Map.of(broker, 100L));
    }

    @Test
    void ignoresArrivalsBeforeTheStartPoint() {
        arrivals.add(QUEUE, broker, 100);
        assertThat(arrivals.since(QUEUE, new StartPoint(Map.of("broker-a", 101L))))
                .isEmpty();
    }

    @Test
    void keepsOneArrivalPerBroker() {
        Broker other = Brokers.named("broker-b");
        arrivals.add(QUEUE, broker, 100);
        arrivals.add(QUEUE, other, 5);
        arrivals.add(QUEUE, other, ArrivalListener.UNKNOWN);
        assertThat(arrivals.since(QUEUE, StartPoint.EARLIEST)).isEqualTo(Map.of(broker, 100L, other, 5L));
    }

    @Test
    void forgetsTheQueuesWithTheOldestArrivals() {
        QueueName busy = new QueueName("%LMQ%busy");
        arrivals.add(QUEUE, broker, 100);
        arrivals.add(busy, broker, 100);
        for (int i = 0; i < EarlyArrivals.MOST - 1; i++) {
            arrivals.add(new QueueName("%LMQ%" + i), broker, 100);
            arrivals.add(busy, broker, 100 + i);
        }
        assertThat(arrivals.since(QUEUE, StartPoint.EARLIEST)).isEmpty();
        assertThat(arrivals.since(busy, StartPoint.EARLIEST)).hasSize(1);
        long now = System.nanoTime();
        assertThat(arrivals.mayHaveForgotten(new StartPoint(Map.of("broker-a", 100L)), now))
                .isTrue();
        assertThat(arrivals.mayHaveForgotten(new StartPoint(Map.of("broker-a", 101L)), now))
                .isFalse();
        assertThat(arrivals.mayHaveForgotten(StartPoint.EARLIEST, now + TimeUnit.MINUTES.toNanos(1)))
                .isFalse();
    }
}
