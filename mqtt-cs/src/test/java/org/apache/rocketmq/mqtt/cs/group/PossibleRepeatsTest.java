// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.internal.QueueDefinition;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PossibleRepeatsTest {
    private static final QueueName QUEUE = new QueueName("q");
    private static final long NOW = 1_000_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "backlog after an orderly stop, false, false, b, 99, -1, false",
        "backlog after a crash, true, true, b, 99, -1, true",
        "new at the only gateway, true, true, b, 100, 0, false",
        "of a silent broker, true, true, silent, 100, 10000, true",
        "later of a silent broker, true, true, silent, 100, 10001, false",
        "while a former holder may deliver, true, false, b, 100, 19999, true",
        "after its lease, true, false, b, 100, 20000, false"
    })
    void includesWhatAFormerHolderMayHaveDelivered(
            String description,
            boolean isInUse,
            boolean isAlone,
            String broker,
            long position,
            long millis,
            boolean expected) {
        SessionChange inUse =
                new SessionChange.Subscribed(QueueDefinition.IN_USE, Qos.AT_MOST_ONCE, QUEUE, StartPoint.EARLIEST);
        SessionState stored = SessionState.EMPTY.after(isInUse ? List.of(inUse) : List.of());

        PossibleRepeats repeats = PossibleRepeats.after(stored, new StartPoint(Map.of("b", 100L)), NOW, isAlone);

        assertThat(repeats.includes(new Delivery.Queued(QUEUE, broker, 0, position), NOW + millis))
                .as(description)
                .isEqualTo(expected);
    }
}
