// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SessionStateTest {
    private static Delivery delivery(int packetId, long position) {
        return new Delivery(
                packetId, Qos.EXACTLY_ONCE, false, new Delivery.Queued(new QueueName("q"), "b", 0, position));
    }

    @Test
    void keepsMessagesInFlightInTheOrderOfTheirSending() {
        SessionState before = new SessionState(
                Map.of(),
                Map.of(),
                List.of(delivery(9, 10), delivery(7, 20), delivery(8, 30), delivery(1, 40)),
                Map.of());

        SessionState after = before.after(List.of(
                new SessionChange.Sent(delivery(9, 50)),
                new SessionChange.Released(7),
                new SessionChange.Completed(8),
                new SessionChange.Released(8)));

        assertThat(after.inflight()).containsExactly(delivery(7, 20).release(), delivery(1, 40), delivery(9, 50));
    }
}
