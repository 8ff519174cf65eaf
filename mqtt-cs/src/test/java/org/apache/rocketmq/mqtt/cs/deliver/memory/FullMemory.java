// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;

/** Has a value in each component. */
public final class FullMemory {
    private FullMemory() {}

    public static DeliveryMemory create() {
        TopicName topic = new TopicName("a/b");
        TopicFilter filter = new TopicFilter("a/#");
        Fingerprint copy = new Fingerprint(1, -2);
        Delivery.Queued source = new Delivery.Queued(new QueueName("q"), "b", 3, 4);
        return new DeliveryMemory(
                new DeliveryMemory.AbsenceEnd(
                        StartPoint.EARLIEST.with("b", StartPoint.UNKNOWN), StartPoint.EARLIEST.with("b", 5), 6),
                new DeliveryMemory.PacketIds(65_535, List.of(7), List.of(8), List.of(9), Map.of(10, copy)),
                new DeliveryMemory.Retries(List.of(copy, copy), List.of(copy)),
                Map.of(
                        "q",
                        new DeliveryMemory.RetainedLists(
                                11,
                                List.of(new DeliveryMemory.RestOfList(List.of(filter), topic, 12, true)),
                                List.of(new DeliveryMemory.Revision(topic, 13)),
                                List.of(new DeliveryMemory.Revision(topic, 14)))),
                List.of(new GroupMove(
                        filter,
                        15,
                        List.of(new GroupMove.Sent(16, source)),
                        List.of(new GroupMove.Unsent(source, true)))),
                Map.of(
                        17,
                        Optional.empty(),
                        18,
                        Optional.of(new Message(topic, Payload.EMPTY, Qos.AT_LEAST_ONCE, false, null))));
    }
}
