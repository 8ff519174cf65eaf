// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver.memory;

import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.codec.Codec;
import org.apache.rocketmq.mqtt.common.internal.codec.PeerCodecs;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;

/**
 * What a shared subscription takes with it when its connection moves. The group gives these messages to nobody else.
 *
 * @param id tells the group which member has arrived; positive
 * @param unsent in their order
 */
public record GroupMove(TopicFilter filter, long id, List<Sent> unacknowledged, List<Unsent> unsent) {

    public static final Codec<Delivery.Queued> SOURCE = Codec.record(
            Delivery.Queued.class, Codec.TEXT.as(QueueName::new, QueueName::value), Codec.TEXT, Codec.I64, Codec.I64);

    public static final Codec<GroupMove> FORMAT = Codec.record(
            GroupMove.class,
            PeerCodecs.FILTER,
            Codec.I64,
            Codec.record(Sent.class, Codec.U16, SOURCE).list(),
            Codec.record(Unsent.class, SOURCE, Codec.FLAG).list());

    /** A message of QoS 1 that the client has. */
    public record Sent(int packetId, Delivery.Queued source) {}

    /** @param isRemoved whether it has QoS 2 and has left the stored session of the group */
    public record Unsent(Delivery.Queued source, boolean isRemoved) {}
}
