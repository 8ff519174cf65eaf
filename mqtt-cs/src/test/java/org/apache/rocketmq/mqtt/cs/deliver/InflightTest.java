// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.cs.Gauge;
import org.junit.jupiter.api.Test;

final class InflightTest {
    private static final Delivery.Source SOURCE = new Delivery.Queued(new QueueName("q"), "b", 0, 0);

    private final Inflight inflight = new Inflight(
            8, new Gauge(new CountingMeters(), "inflight"), MemoryBudget.ofGateway(0, new CountingMeters()));

    @Test
    void listsMessagesInTheOrderOfTheirSendingWhenPacketIdsBeginAgain() {
        inflight.restore(new Delivery(40_000, Qos.AT_LEAST_ONCE, false, SOURCE));
        inflight.restore(new Delivery(65_534, Qos.AT_LEAST_ONCE, false, SOURCE));
        for (int i = 0; i < 4; i++) {
            inflight.add(Qos.AT_LEAST_ONCE, SOURCE, 1);
        }

        assertThat(inflight.acknowledge(2)).isTrue();

        assertThat(inflight.all()).extracting(Delivery::packetId).containsExactly(40_000, 65_534, 65_535, 1, 3);
    }

    @Test
    void packetIdsGoOnBehindAnInheritedReservation() {
        inflight.reserveInherited(6);
        inflight.acknowledge(inflight.addReserved(SOURCE, 1).packetId());

        assertThat(inflight.add(Qos.EXACTLY_ONCE, SOURCE, 1).packetId()).isEqualTo(7);
    }

    /** A reserved id is chosen before its message comes, so a later id can have been sent first. */
    @Test
    void packetIdsGoOnBehindTheHighestOneInFlight() {
        inflight.restore(new Delivery(7, Qos.EXACTLY_ONCE, false, SOURCE));
        inflight.restore(new Delivery(6, Qos.EXACTLY_ONCE, false, SOURCE));
        inflight.acknowledge(7);

        assertThat(inflight.add(Qos.EXACTLY_ONCE, SOURCE, 1).packetId()).isEqualTo(8);
    }
}
