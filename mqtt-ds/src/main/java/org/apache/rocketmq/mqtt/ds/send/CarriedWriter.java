// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.CarriedProperty;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;

/** Stores the {@link Carried} copies of a session in the retry topic, and in no light queue but that of its copies. Any thread. */
public final class CarriedWriter {
    /** No client publishes to it, so the copies of a session have their own sender, and delay no device. */
    private static final TopicName OF_ALL_COPIES = new TopicName("$carried");

    private final Senders senders;

    /** @param origins see {@link Carried#origins} */
    public record Copy(StoredMessage original, List<QueueName> origins) {}

    CarriedWriter(Senders senders) {
        this.senders = senders;
    }

    /** Stores a few copies in their order. After a failure, any of them may be stored. */
    public CompletionStage<Void> write(ClientId client, Broker broker, long run, List<Copy> copies) {
        String topic = Namespaces.topicFor(
                copies.getFirst().original.message().topic(), senders.settings().retryTopic());
        SenderKey sender = new SenderKey(topic, OF_ALL_COPIES, client);
        List<Outgoing> all = new ArrayList<>();
        for (Copy copy : copies) {
            MessageCodec.Encoded encoded =
                    senders.encode(copy.original.message().withFormerPlaces(List.of()));
            CarriedProperty.write(run, copy.original, copy.origins, encoded.properties());
            Outgoing outgoing = senders.prepare(sender, encoded, List.of(LmqNames.ofCarriedQueue(client)), null)
                    .outgoing();
            outgoing.bindTo(broker);
            outgoing.allowWithoutSlave();
            all.add(outgoing);
        }
        senders.submitAll(sender, all);
        return Stages.all(all.stream().map(each -> each.stored).toList());
    }
}
