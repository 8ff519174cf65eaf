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

    @Test
    void listsMessagesInTheOrderOfTheirSendingWhenPacketIdsBeginAgain() {
        Inflight inflight = new Inflight(
                8, new Gauge(new CountingMeters(), "inflight"), MemoryBudget.ofGateway(0, new CountingMeters()));
        inflight.restore(new Delivery(2, Qos.AT_LEAST_ONCE, false, SOURCE));
        inflight.restore(new Delivery(65_534, Qos.AT_LEAST_ONCE, false, SOURCE));
        for (int i = 0; i < 4; i++) {
            inflight.add(Qos.AT_LEAST_ONCE, SOURCE, 1);
        }

        assertThat(inflight.acknowledge(3)).isTrue();

        assertThat(inflight.all()).extracting(Delivery::packetId).containsExactly(2, 65_534, 65_535, 1, 4);
    }
}
