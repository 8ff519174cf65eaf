// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.Reference;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Identity;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.apache.rocketmq.mqtt.ds.send.ReferenceWriter.Item;
import org.apache.rocketmq.mqtt.ds.send.ReferenceWriter.Prepared;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a burst in two steps: its messages in batches without light queues, then a {@link Reference} that adds them to
 * the light queues in their order. If the broker does not take the reference, the queues get copies. Any thread.
 */
final class BurstWriter {

    private static final Logger LOG = LoggerFactory.getLogger(BurstWriter.class);

    private final Senders senders;
    private final ReferenceWriter references;

    private final Meters.Counter copies;

    /** A message that is in its parent topic, and not yet in its light queues. */
    private record Unlisted(Publication publication, Stored stored) {

        /**
         * A reference needs the message's position. And if a search has found a message that this gateway never sent,
         * another gateway has stored it, perhaps with light queues or with a reference. A second reference would
         * deliver it twice.
         */
        boolean canBeReferenced() {
            return stored.position() != ArrivalListener.UNKNOWN
                    && (!stored.wasFound() || publication.original().outgoing().mayHaveCopy());
        }

        boolean isPermitted() {
            return publication.original().outgoing().permit.getAsBoolean();
        }

        boolean isWithdrawn() {
            return publication.original().outgoing().isWithdrawn.getAsBoolean();
        }

        Identity identity() {
            return publication.original().outgoing().identity();
        }
    }

    BurstWriter(ReferenceWriter references, Meters meters) {
        this.senders = references.senders();
        this.references = references;

        this.copies = meters.counter("mqtt_store_reference_copies");
    }

    /** Finishes all publications. Fails if a client will send one of these messages again. */
    CompletionStage<Void> store(List<Publication> burst) {
        String id = BurstIds.of(
                senders.settings().dispatchTopicFor(burst.get(0).message().topic()),
                senders.cluster().calls().newKey(),
                senders.context().nodes());
        Map<SenderKey, List<Outgoing>> bySender = new LinkedHashMap<>();
        CompletableFuture<?>[] originals = new CompletableFuture<?>[burst.size()];
        TopicName firstTopic = burst.getFirst().original().sender().topic();
        boolean hasSeveralTopics = false;
        for (int i = 0; i < originals.length; i++) {
            Publication.Send send = burst.get(i).original();
            // The message names its burst in place of its light queues. If this gateway ends between the two steps, the
            // next gateway finds the message, and uses that name to search for the reference.
            // (FailoverTest#theMessagesOfABurstNameItsReference)
            if (send.outgoing().properties.remove(MessageProperties.DISPATCH_LIST) != null) {
                send.outgoing().properties.put(MessageProperties.REFERENCE, id);
                // The log has the batches of several topics in any order, and another gateway may have to write the
                // reference from it.
                hasSeveralTopics |= !send.sender().topic().equals(firstTopic);
                if (hasSeveralTopics) {
                    send.outgoing().properties.put(MessageProperties.BURST_INDEX, Integer.toString(i));
                }
            }
            bySender.computeIfAbsent(send.sender().orderKey(), first -> new ArrayList<>(1))
                    .add(send.outgoing());
            originals[i] = send.outgoing().stored;
        }
        senders.context().batches().sendTogether(() -> bySender.forEach(senders::submitAll));
        return CompletableFuture.allOf(originals)
                .handle((done, faultOfAny) -> burst) // each message is looked at
                .thenCompose(answered -> addToQueues(id, answered));
    }

    private CompletionStage<Void> addToQueues(String id, List<Publication> burst) {
        List<Unlisted> unlisted = new ArrayList<>(burst.size());
        Map<@Nullable ClientId, Throwable> firstFaults = new HashMap<>();
        for (Publication each : burst) {
            CompletableFuture<Stored> original = each.original().outgoing().stored;
            Throwable fault = original.isCompletedExceptionally()
                    ? original.handle((stored, failure) -> failure).join()
                    : null;
            Throwable firstFault = firstFaults.get(each.message().publisher());
            if (fault != null || !each.hasSubscribers()) {
                if (firstFault == null && each.comesAgainAfter(fault)) {
                    firstFaults.put(each.message().publisher(), fault);
                }
                if (fault == null) {
                    senders.keepSpareWithoutEntry(each, original.join());
                }
                each.finish(fault);
            } else if (firstFault != null && !each.isAtMostOnce()) {
                // An earlier message of this publisher has failed, and the client will send both again. This message
                // stays out of the light queues, or it would overtake the failed message.
                // (FailoverTest#noMessageOfABurstOvertakesOneThatItsClientSendsAgain_MQTT_4_6_0_5)
                each.finish(firstFault);
            } else {
                unlisted.add(new Unlisted(each, original.join()));
            }
        }
        return addAll(unlisted, id, ConcurrentHashMap.newKeySet()).thenRun(() -> {
            for (Publication each : burst) {
                Throwable failure = each.faultToRepeat();
                if (failure != null) {
                    throw GatewayException.of(failure);
                }
            }
        });
    }

    /** Finishes the messages, and does not fail. */
    private CompletionStage<Void> addAll(List<Unlisted> messages, String id, Set<Broker> served) {
        return addFrom(0, messages, id, served).handle((done, fault) -> {
            messages.forEach(each -> each.publication().finish(fault));
            return null;
        });
    }

    /** @param served brokers that have a reference with this id */
    private CompletionStage<Void> addFrom(int first, List<Unlisted> all, String id, Set<Broker> served) {
        if (first == all.size()) {
            return CompletableFuture.completedStage(null);
        }
        Unlisted next = all.get(first);
        Broker broker = next.stored().broker();
        if (next.publication().done().isDone()) {
            return addFrom(first + 1, all, id, served);
        }
        // The message needs its own entry. That is also so if its broker was sent a reference of this burst already:
        // that reference has failed or has ended before this message, and a second would have the same key. Each
        // publisher goes on separately, so that its copies neither delay nor fail the messages of others.
        // (SharedBurstsTest#doNotWaitForTheLightQueueOfAnotherAtTheQuota)
        if (!next.canBeReferenced() || !served.add(broker)) {
            Collection<List<Unlisted>> parts = byPublisher(all.subList(first, all.size()));
            return parts.size() > 1
                    ? Stages.all(
                            parts.stream().map(own -> addAll(own, id, served)).toList())
                    : addAlone(next).thenCompose(done -> addFrom(first + 1, all, id, served));
        }
        // A subscriber has no order across brokers, so the messages at other brokers need not come in between.
        List<Unlisted> ofBroker = all.subList(first, all.size()).stream()
                .filter(each -> each.stored().broker().equals(broker))
                .takeWhile(Unlisted::canBeReferenced)
                .toList();
        return refer(id, broker, ofBroker).thenCompose(done -> addFrom(first, all, id, served));
    }

    private static Collection<List<Unlisted>> byPublisher(List<Unlisted> messages) {
        Map<@Nullable ClientId, List<Unlisted>> parts = new LinkedHashMap<>();
        for (Unlisted each : messages) {
            parts.computeIfAbsent(each.publication().message().publisher(), first -> new ArrayList<>())
                    .add(each);
        }
        return parts.values();
    }

    /** Finishes the publications, except those that need a copy because the reference failed. */
    private CompletionStage<Void> refer(String id, Broker broker, List<Unlisted> messages) {
        List<Item> items = messages.stream().map(this::itemOf).toList();
        Reference content = ReferenceWriter.referenceTo(id, items);
        references.keepInMemory(content, items, broker);
        Prepared entry = references.prepare(
                content, items, broker, () -> messages.stream().allMatch(Unlisted::isPermitted));
        Outgoing reference = entry.outgoing();
        reference.ignorePauses();
        reference.isWithdrawn = () -> messages.stream().allMatch(Unlisted::isWithdrawn);
        // Read before the send, so that the reference lies behind this position.
        long mark = Math.max(0, broker.mark());
        reference.identify(identityOf(messages.stream().map(Unlisted::identity).toList(), content, broker));
        return references.store(ReferenceWriter.senderOf(content), entry).handle((stored, fault) -> {
            if (fault == null) {
                for (int number = 0; number < messages.size(); number++) {
                    Publication each = messages.get(number).publication();
                    senders.keepSpare(
                            each, each.original(), messages.get(number).stored(), stored.presumedPosition() + number);
                }
                references.announce(entry, stored, number -> {
                    // If the reference may be stored twice, subscribers must read the queue. With the second reference
                    // from memory, they could get the first reference after later messages.
                    boolean isEarly = senders.noteInHistory(
                            messages.get(number).publication(), reference.mayHaveCopy() ? null : stored);
                    return (queue, position, early) ->
                            senders.announce(List.of(queue), stored, position, isEarly ? early : null);
                });
                messages.forEach(each -> each.publication().finish(null));
            } else {
                LOG.debug("broker={} reference={} not stored: {}", broker, id, fault.toString());
                identifyCopies(messages, reference.identity(), StartPoint.EARLIEST.with(broker.name(), mark));
                notReferred(broker, reference, messages);
            }
            return null;
        });
    }

    /**
     * The keys by which readers know a second copy of the messages of a reference. The first send of the reference has
     * keys if any of its messages would have had a key in its own first send. The result holds only these keys and not
     * the messages. See {@code BurstWriterTest#aReferenceKeepsOnlyTheKeysThatItNames}.
     */
    static Identity identityOf(List<Identity> own, Reference content, Broker broker) {
        List<String> keys = own.stream()
                .map(each -> each.since() == null ? "" : each.keys().get().get(0))
                .toList();
        return new Identity(
                () -> IntStream.range(0, keys.size())
                        .mapToObj(number -> keys.get(number).isEmpty()
                                ? content.keyOfMessage(number, broker.name())
                                : keys.get(number))
                        .toList(),
                own.stream()
                        .map(Identity::since)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
    }

    /**
     * The send of a reference has failed, but the broker may have stored it. Its messages now get copies. Each copy
     * gets the key that its message has in the reference, so that a reader which finds both skips the copy.
     * See {@code BrokerFailuresTest#subscribersGetABurstOnceIfItsReferenceWaitsInAStalledIndex}.
     *
     * @param beforeSend the end of the broker's log before the reference was sent
     */
    private static void identifyCopies(List<Unlisted> messages, Identity ofReference, StartPoint beforeSend) {
        List<String> keys = ofReference.keys().get();
        StartPoint since = Objects.requireNonNullElse(ofReference.since(), beforeSend);
        for (int number = 0; number < messages.size(); number++) {
            Unlisted each = messages.get(number);
            if (each.identity().since() == null) {
                each.publication().original().outgoing().identify(Identity.of(keys.get(number), since));
            }
        }
    }

    private Item itemOf(Unlisted message) {
        Publication publication = message.publication();
        return Item.of(
                message.stored(), publication.message(), publication.original().queues());
    }

    /** A reference has failed. Fails the messages that must not get a copy; {@link #addFrom} copies the others. */
    private void notReferred(Broker broker, Outgoing reference, List<Unlisted> messages) {
        // The reference may be stored, so readers look into its queues.
        // (FailoverTest#readersLookForAReferenceThatMayBeStored)
        if (reference.isUnanswered()) {
            senders.announce(reference.queues(), broker, ArrivalListener.UNKNOWN, null);
        }
        GatewayException fault =
                new GatewayException(Category.RETRY, broker + " has not added the message to its light queues");
        // The broker has the reference, but its index stands still. Copies would go to another broker, where readers
        // cannot know them as copies, and subscribers would get both when the index goes on. So the messages fail.
        // (InterruptedWorkTest#aBurstGetsNoCopiesElsewhereWhileAStalledIndexHoldsItsReference)
        boolean comesAgain = reference.unindexedAt != null
                && broker.answers()
                && !broker.delivers()
                && senders.cluster().masters().stream().anyMatch(Broker::delivers);
        for (Unlisted each : messages) {
            Publication publication = each.publication();
            Once once = publication.deduplication();
            // A message with a key gets no copy if the reference may be stored, or if its permit has ended. The client
            // repeats it, and a search then decides. Later messages fail too, or they would overtake it.
            // (PublisherOrderTest#deliversEachMessageOnceIfTheConnectionEndsBetweenTheStepsOfABurst_MQTT_4_3_3_2)
            comesAgain |=
                    once != null && (reference.isUnanswered() || !once.permit().getAsBoolean());
            // QoS 0 is never repeated. It gets a copy only if the reference is certainly not stored [MQTT-4.3.1-1].
            // (FailoverTest#aMessageOfQos0GetsNoCopyIfItsReferenceMayBeStored_MQTT_4_3_1_1)
            if (publication.isAtMostOnce() ? reference.isUnanswered() : comesAgain) {
                publication.finish(fault);
            }
        }
    }

    private CompletionStage<Void> addAlone(Unlisted message) {
        Publication publication = message.publication();
        CompletionStage<Void> added = message.stored().wasFound()
                ? addToQueuesIfMissing(publication, message.stored())
                        .thenCompose(done -> senders.dropped().queuesWithout(message.stored()))
                        .thenCompose(lacking -> senders.replaceEntries(publication, publication.original(), lacking))
                : copy(publication, message.stored(), false);
        return added.handle((done, fault) -> {
            publication.finish(fault);
            if (publication.comesAgainAfter(fault)) {
                throw GatewayException.of(fault);
            }
            return null;
        });
    }

    private CompletionStage<Void> copy(Publication publication, Stored original, boolean mayBeStored) {
        return store(publication, original, prepareCopy(publication, mayBeStored));
    }

    private Publication.Send prepareCopy(Publication publication, boolean mayBeStored) {
        Once once = publication.deduplication();
        return senders.prepareCopyOfBurst(
                publication, once == null ? null : new Once(once.key(), mayBeStored, once.permit()));
    }

    private CompletionStage<Void> store(Publication publication, Stored original, Publication.Send copy) {
        copies.increment();
        senders.keepSpareWithoutEntry(publication, original);
        return senders.store(publication, copy).thenApply(stored -> null);
    }

    /**
     * A gateway has stored the messages of a burst, and has ended before it stored the reference. The client repeats a
     * message here, and the search finds it. If we only acknowledged it, no subscriber would ever get it. So we search
     * for the reference too, and store a copy for the light queues if it is missing.
     * See {@code PublisherOrderTest#deliversEachMessageOnceIfTheConnectionEndsBetweenTheStepsOfABurst_MQTT_4_3_3_2}.
     */
    CompletionStage<Void> addToQueuesIfMissing(Publication publication, Stored stored) {
        if (!stored.wasFound() || publication.original().queues().isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        Publication.Send copy = prepareCopy(publication, true);
        // An earlier repeat may have stored the copy. Both searches run at once, because the next message waits for
        // both.
        senders.searchEarly(copy);
        return stored.read(senders.context().calls()).thenCompose(found -> {
            String id = found.map(Reference::idIn).orElse(null);
            // The message is of no burst, so it has named its light queues itself.
            if (id == null) {
                senders.keepSpare(publication, publication.original(), stored, stored.position());
                return CompletableFuture.completedStage(null);
            }
            return findReference(id, stored)
                    .thenCompose(reference -> reference.isEmpty()
                            ? store(publication, stored, copy)
                            : addWhereReferenceLacks(publication, stored, reference.get()));
        });
    }

    private CompletionStage<Optional<Stored>> findReference(String id, Stored message) {
        Broker broker = message.broker();
        StartPoint since = StartPoint.EARLIEST.with(broker.name(), message.position());
        SendContext context = senders.context();
        String topic = Reference.topicOf(id);
        String key = Reference.keyOf(id);
        return context.topics()
                .resolve(topic)
                .thenCompose(queues -> context.duplicates()
                        .find(queues, Map.of(broker, Optional.empty()), topic, key.hashCode(), key, since));
    }

    private CompletionStage<Void> addWhereReferenceLacks(Publication publication, Stored message, Stored reference) {
        return reference.read(senders.context().calls()).thenCompose(found -> {
            Reference content = found.map(Reference::decode).orElse(null);
            int number =
                    content == null ? -1 : content.numberOf(message.broker().logOffsetOf(message.position()));
            // The burst has a reference, but that has expired or leaves this message out.
            if (content == null || number < 0) {
                return copy(publication, message, true);
            }
            List<QueueName> queues = publication.queues().stream()
                    .filter(queue -> content.numbersIn(queue.value()).contains(number))
                    .toList();
            senders.announce(queues, reference.broker(), reference.position() + number, null);
            // We acknowledge the message, so we must restore its entry after a failover. The gateway that sent the
            // reference may never have learned that it was stored.
            senders.keepSpare(publication, publication.original(), message, reference.presumedPosition() + number);
            return senders.dropped()
                    .queuesWithout(reference)
                    .thenCompose(lacking -> senders.replaceEntries(publication, publication.original(), lacking));
        });
    }
}
