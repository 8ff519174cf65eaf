// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.junit.jupiter.api.Test;

final class ChangeStepsTest {
    @Test
    void noPositionIsStoredBeforeTheMessagesThatItHasPassed() {
        List<SessionChange> moved = IntStream.range(0, 10_000)
                .<SessionChange>mapToObj(i -> new SessionChange.Moved(new QueueName("q" + i), "b", 9))
                .toList();
        SessionChange sent = new SessionChange.Sent(
                new Delivery(1, Qos.AT_LEAST_ONCE, false, new Delivery.Queued(new QueueName("q0"), "b", 0, 8)));

        List<List<SessionChange>> steps =
                ChangeSteps.of(Stream.concat(moved.stream(), Stream.of(sent)).toList());

        assertThat(steps).hasSizeGreaterThan(1);
        assertThat(steps.get(0)).contains(sent);
        assertThat(steps.stream()
                        .flatMap(List::stream)
                        .filter(change -> !change.equals(sent))
                        .toList())
                .isEqualTo(moved);
    }
}
