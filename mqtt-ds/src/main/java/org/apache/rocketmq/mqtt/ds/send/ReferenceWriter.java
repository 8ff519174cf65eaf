// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.jspecify.annotations.Nullable;

/**
 * Builds, stores and announces the references for devices, wills and services. Its callers choose the keys, and what to do
 * after a failure. Any thread.
 */
record ReferenceWriter(Senders senders, RecentBursts recent, Meters.Counter references) {
    /** A stored message, its log position, and the light queues that get it. */
    record Item(Reference.Target target, long position, Message message, Collection<QueueName> queues) {
        /** For a message that this gateway has stored or found in a RocketMQ topic. */
        static Item of(Stored stored, Message message, Collection<QueueName> queues) {
            QueueAddress queue = stored.queue();
            int queueId = queue == null ? 0 : queue.queueId();
            long logOffset = stored.broker().logOffsetOf(stored.position());
            Reference.Target target =
                    new Reference.Target(stored.topic(), queueId, stored.queueOffset(), logOffset, message.weight());
            return new Item(target, stored.position(), message, queues);
        }
    }

    /**
     * The RocketMQ message that enters the light queues.
     *
     * @param reference null for the copy of a single item
     */
    record Prepared(Outgoing outgoing, @Nullable Reference reference, List<Item> items) {}

    /** Announces one item in one of its queues, with or without its content. */
    @FunctionalInterface
    interface Announcer {
        void announce(QueueName queue, long position, Content content);
    }

    static Reference referenceTo(String id, List<Item> items) {
        return new Reference(
                        id,
                        items.stream().map(Item::target).toList(),
                        bitsOf(items.stream().map(Item::queues).toList()))
                .withLifetimesOf(items.stream().map(Item::message).toList());
    }

    /** See {@link Reference#queues}. */
    static Map<String, Long> bitsOf(List<? extends Collection<QueueName>> queuesOfEach) {
        Map<String, Long> bits = new LinkedHashMap<>();
        for (int number = 0; number < queuesOfEach.size(); number++) {
            for (QueueName queue : queuesOfEach.get(number)) {
                bits.merge(queue.value(), 1L << number, (one, other) -> one | other);
            }
        }
        return bits;
    }

    /** Readers of this gateway then need not pull the messages. */
    void keepInMemory(Reference reference, List<Item> items, Broker broker) {
        recent.add(
                reference.contentId(), broker, items.stream().map(Item::message).toList());
    }

    /** For the first send of a reference. */
    Prepared prepare(Reference reference, List<Item> items, Broker broker, BooleanSupplier permit) {
        BooleanSupplier hasAll = () ->
                permit.getAsBoolean() && items.stream().noneMatch(each -> broker.isOfEarlierGeneration(each.position));
        return new Prepared(outgoing(reference, broker, false, hasAll), reference, items);
    }

    /** Only one broker may store a reference, and only once. The log of a new master can have other bytes at its targets. */
    Outgoing outgoing(Reference reference, Broker broker, boolean mayBeStored, BooleanSupplier permit) {
        Once once = new Once(
                Reference.keyOf(reference.id()), mayBeStored, () -> permit.getAsBoolean() && !broker.mayHaveOtherLog());
        Outgoing outgoing = senders.outgoing(reference.encode(), once);
        outgoing.bindTo(broker);
        return outgoing.in(
                reference.queues().keySet().stream().map(QueueName::new).toList());
    }

    /** A reference of a burst waits for no other message. */
    static SenderKey senderOf(Reference burst) {
        return new SenderKey(Reference.topicOf(burst.id()), new TopicName(Reference.keyOf(burst.id())), null);
    }

    /** An entry that a search has found counts only if all its queues have it. */
    CompletionStage<Stored> store(SenderKey sender, Prepared entry) {
        return senders.submit(sender, entry.outgoing)
                .thenCompose(stored -> senders.dropped().queuesWithout(stored).thenApply(lacking -> {
                    if (!lacking.isEmpty()) {
                        throw new GatewayException(Category.RETRY, stored.broker() + " has dropped it from " + lacking);
                    }
                    return stored;
                }));
    }

    /** @param announcers for the number of an item; asked once each */
    void announce(Prepared entry, Stored stored, IntFunction<Announcer> announcers) {
        Reference reference = entry.reference;
        references.add(reference == null ? 0 : 1);
        boolean hasPosition = stored.position() != ArrivalListener.UNKNOWN;
        if (hasPosition) {
            stored.broker().acknowledgedAt(stored.position() + entry.items.size() - 1);
        }
        for (int number = 0; number < entry.items.size(); number++) {
            Item item = entry.items.get(number);
            long position = hasPosition ? stored.position() + number : ArrivalListener.UNKNOWN;
            Announcer announcer = announcers.apply(number);
            senders.offers()
                    .stored(item.message, stored.broker(), position, reference == null ? Part.WHOLE.number() : number);
            for (QueueName queue : item.queues) {
                Part part = reference == null
                        ? Part.WHOLE
                        : new Part(number, reference.countIn(queue.value()), entry.items.size());
                announcer.announce(queue, position, new Content(item.message, Senders.OWN_STREAM, part));
            }
        }
    }
}
