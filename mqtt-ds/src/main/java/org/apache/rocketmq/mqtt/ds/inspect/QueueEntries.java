// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.inspect;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.StoredQueues.Entry;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.pull.ReferencedMessages;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.capability.BrokerVersion;
import org.apache.rocketmq.mqtt.ds.format.CarriedProperty;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.jspecify.annotations.Nullable;

/** Turns stored messages and references into what operators see: messages, and the light queues that have them. */
final class QueueEntries {

    private QueueEntries() {}

    /** The message itself, or those of the queue that it refers to. */
    static CompletionStage<List<Entry>> read(BrokerCalls calls, LightQueue queue, MessageExt stored) {
        if (!queue.has(stored)) {
            return CompletableFuture.completedStage(List.of());
        }
        Broker broker = queue.broker();
        Reference reference = Reference.decode(stored);
        if (reference == null) {
            return CompletableFuture.completedStage(
                    entryOf(broker, stored).stream().toList());
        }
        long position = broker.positionOf(stored.getCommitLogOffset());
        List<Integer> numbers = reference.numbersIn(queue.name());
        return new ReferencedMessages(calls, broker)
                .read(numbers.stream().map(reference.targets()::get).toList())
                .thenApply(read -> numbers.stream()
                        .flatMap(number -> entryOf(
                                broker,
                                ReferencedMessages.messageOf(reference, number, read),
                                reference.targets().get(number).service() == null ? null : reference.idOfPart(number),
                                position + number)
                                .stream())
                        .toList());
    }

    /** Empty if the message is not delivered. */
    static Optional<Entry> entryOf(Broker broker, MessageExt stored) {
        String id = mayShareKey(broker, stored) ? idWithOffset(stored) : null;
        return entryOf(broker, stored, id, broker.positionOf(stored.getCommitLogOffset()));
    }

    /** Tells a message from others in its consume queue that have the same unique key. */
    static String idWithOffset(MessageExt stored) {
        return MessageCodec.idOf(stored.getTopic(), stored.getProperties()) + "-at-" + stored.getQueueOffset();
    }

    /** Brokers before RocketMQ 5.5 may give all messages of a producer's batch the unique key of the batch. */
    private static boolean mayShareKey(Broker broker, MessageExt stored) {
        return !MessageCodec.isFromGateway(stored)
                && MessageCodec.indexedQueues(stored).isEmpty()
                && BrokerVersion.parse(broker.capabilities().version())
                        .map(version -> version.isBefore(5, 5, 0))
                        .orElse(true);
    }

    /** @param id null if the id of the message itself leads to this entry */
    private static Optional<Entry> entryOf(
            Broker broker, @Nullable MessageExt stored, @Nullable String id, long position) {
        Message message = stored == null || MessageCodec.isCopy(stored) ? null : MessageCodec.decode(stored);
        return stored == null || message == null
                ? Optional.empty()
                : Optional.of(new Entry(
                        id != null ? id : MessageCodec.idOf(stored.getTopic(), stored.getProperties()),
                        message,
                        broker.name(),
                        CarriedProperty.storedAtMillis(stored),
                        stored.getUserProperty(MessageProperties.DEAD_REASON),
                        position));
    }

    static Set<QueueName> queuesOf(Reference reference, int number) {
        return valid(reference.queues().keySet().stream().filter(name -> reference.includes(name, number)));
    }

    static Set<QueueName> queuesOf(MessageExt stored) {
        return valid(MessageCodec.indexedQueues(stored).stream());
    }

    private static Set<QueueName> valid(Stream<String> names) {
        return names.map(MessageCodec::queueName).filter(Objects::nonNull).collect(Collectors.toSet());
    }
}
