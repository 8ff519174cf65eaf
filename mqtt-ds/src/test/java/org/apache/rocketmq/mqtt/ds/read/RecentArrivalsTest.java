// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals.Arrival;
import org.junit.jupiter.api.Test;

final class RecentArrivalsTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%a");
    private static final int CAPACITY = 8;

    private final Broker broker = Brokers.named("broker-a");
    private long now;
    private final RecentArrivals arrivals = new RecentArrivals(CAPACITY, () -> now);

    @Test
    void keepsTheHighestPositionAtEachBrokerAndAnArrivalWithoutOne() {
        Broker other = Brokers.named("broker-b");
        arrivals.add(QUEUE, broker, 5);
        arrivals.add(QUEUE, broker, 3);
        arrivals.add(QUEUE, other, 1);
        arrivals.add(QUEUE, broker, ArrivalListener.UNKNOWN);
        assertThat(arrivals.of(QUEUE))
                .containsExactlyInAnyOrder(
                        new Arrival(broker, 5, true),
                        new Arrival(other, 1, true),
                        new Arrival(broker, ArrivalListener.UNKNOWN, true));
    }

    @Test
    void eachArrivalMakesItsQueueRecentAgain() {
        arrivals.add(QUEUE, broker, 5);
        now += RecentArrivals.AGE_NANOS;
        assertThat(arrivals.of(QUEUE)).containsExactly(new Arrival(broker, 5, false));
        arrivals.add(QUEUE, broker, 4);
        assertThat(arrivals.of(QUEUE)).containsExactly(new Arrival(broker, 5, true));
    }

    @Test
    void forgetsTheQueuesWithTheOldestArrivalsAndTellsSo() {
        QueueName busy = new QueueName("%LMQ%busy");
        arrivals.add(QUEUE, broker, 100);
        arrivals.add(busy, broker, 900);
        for (int i = 0; i < 2 * CAPACITY; i++) {
            assertThat(arrivals.forgotten().isEmpty())
                    .isEqualTo(!arrivals.of(QUEUE).isEmpty());
            arrivals.add(new QueueName("%LMQ%" + i), broker, i);
            arrivals.add(busy, broker, i);
        }
        assertThat(arrivals.of(QUEUE)).isEmpty();
        assertThat(arrivals.of(busy)).containsExactly(new Arrival(broker, 900, true));
        assertThat(arrivals.forgotten()).containsExactly(new Arrival(broker, 100, true));
        now += RecentArrivals.AGE_NANOS;
        assertThat(arrivals.forgotten()).noneMatch(Arrival::isRecent);
    }
}
