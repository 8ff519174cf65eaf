// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.PublishProperties;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Part;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.RouteRequest;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Source;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Once;
import org.apache.rocketmq.mqtt.ds.send.Outgoing.Stored;
import org.apache.rocketmq.mqtt.ds.send.Publication.Send;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives RocketMQ messages to their {@link OrderedSender}s, and announces those that are stored. Any thread. */
record Senders(
        SendContext context,
        LoopWorkers<SenderKey, List<Outgoing>> ordered,
        SendSettings settings,
        Cluster cluster,
        ArrivalListener arrivals,
        Offers offers,
        Spares spares) {

    private static final Logger LOG = LoggerFactory.getLogger(Senders.class);

    /** Bytes of a message that subscribers get from memory. Larger ones are read when a subscriber can take them. */
    static final int MAX_IN_MEMORY = 64 << 10;

    /** See {@link Content#stream}: announcing to this gateway's own subscribers never fails. */
    static final long OWN_STREAM = 0;

    /** The same with queues of its own. */
    Senders withOwnQueues() {
        return new Senders(context, OrderedSender.workers(context), settings, cluster, arrivals, offers, spares);
    }

    /** For a message that only gateways read. Gives it a new unique key, and leaves room for its light queues. */
    MessageCodec.Encoded encode(Message message) {
        return MessageCodec.encode(message, cluster.calls().newKey());
    }

    /**
     * For the message in its parent topic, which names these light queues. A gateway of format 6 would not deliver
     * escaped properties, so they stay in the body until the upgrade is finished.
     */
    MessageCodec.Encoded encodeForServices(Message message, List<QueueName> queues) {
        if (message.properties().equals(PublishProperties.NONE)
                || !context.nodes().allSupport(Feature.FORMAT_7)) {
            return encode(message);
        }
        MessageCodec.Encoded encoded =
                MessageCodec.encodeForServices(message, cluster.calls().newKey());
        return encoded.hasRoomFor(queues) ? encoded : encode(message);
    }

    /** Prepares a message for some light queues. Its time to be stored begins now. */
    Send prepare(SenderKey sender, MessageCodec.Encoded encoded, List<QueueName> queues, @Nullable Once deduplication) {
        return prepare(sender, encoded, queues, deduplication, Outgoing.ALWAYS);
    }

    /** @param isWanted is asked before a message of QoS 0 is sent */
    Send prepare(
            SenderKey sender,
            MessageCodec.Encoded encoded,
            List<QueueName> queues,
            @Nullable Once deduplication,
            BooleanSupplier isWanted) {
        if (!queues.isEmpty()) {
            encoded.properties().put(MessageProperties.DISPATCH_LIST, DispatchLists.join(queues));
        }
        Once hashed = deduplication == null ? null : deduplication.withKey(encoded.assignKey(deduplication.key()));
        Outgoing outgoing = outgoing(encoded, hashed, isWanted).in(queues);
        if (sender.use().choosesQueue()) {
            outgoing.keep(sender);
        }
        return new Send(sender, outgoing, queues);
    }

    /** A copy of a message that only the given light queues contain. */
    Send prepareCopy(Message message, List<QueueName> queues, @Nullable Once deduplication, BooleanSupplier isWanted) {
        return prepareCopy(message, queues, queues, deduplication, isWanted);
    }

    /**
     * The one copy that replaces the reference to a message. Its key does not name the queues. If the subscriptions
     * changed before the client repeats the message, the search would look for another key, and store a second copy
     * [MQTT-4.3.3-2]. See {@code DroppedEntriesTest#findsTheCopyOfABurstAfterTheSubscriptionsHaveChanged_MQTT_4_3_3_2}.
     */
    Send prepareCopyOfBurst(Publication publication, @Nullable Once deduplication) {
        List<QueueName> queues = publication.original().queues();
        Outgoing original = publication.original().outgoing();
        Send copy = prepareCopy(publication.message(), queues, List.of(), deduplication, original.permit);
        if (original.insists()) {
            copy.outgoing().insistOn(Objects.requireNonNull(original.preferredBroker()));
        }
        return copy;
    }

    private Send prepareCopy(
            Message message,
            List<QueueName> queues,
            List<QueueName> inKey,
            @Nullable Once original,
            BooleanSupplier isWanted) {
        Once once = original == null ? null : original.withKey(DispatchLists.keyOfCopy(original.key(), inKey));
        return prepare(senderOfCopies(message), encode(message), queues, once, isWanted);
    }

    SenderKey senderOfCopies(Message message) {
        return new SenderKey(settings.dispatchTopicFor(message.topic()), message.topic(), message.publisher());
    }

    /** @param deduplication has the unique key of the message */
    Outgoing outgoing(MessageCodec.Encoded encoded, @Nullable Once deduplication) {
        return outgoing(encoded, deduplication, Outgoing.ALWAYS);
    }

    private Outgoing outgoing(MessageCodec.Encoded encoded, @Nullable Once deduplication, BooleanSupplier isWanted) {
        return new Outgoing(
                encoded.properties(),
                encoded.body().bytes(),
                deduplication,
                encoded.isAtMostOnce(),
                isWanted,
                context.pauses().now(),
                cluster.host().nanos() + settings.storeTimeout().toNanos(),
                cluster.host());
    }

    /** Starts the search for a message that may be stored already, while it waits for others. */
    void searchEarly(Send send) {
        if (send.outgoing().needsSearch()) {
            new SendAttempts(send.sender(), context).searchEarly(send.outgoing());
        }
    }

    /**
     * Whether the message's broker may reorder requests, so that it takes such messages one at a time or in a burst.
     */
    boolean prefersBurst(Publication publication) {
        Send send = publication.original();
        return new SendAttempts(send.sender(), context).needsBatchForOrder(send.outgoing());
    }

    /** Stores a message behind the earlier ones of its sender, without an announcement. */
    CompletionStage<Stored> submit(SenderKey key, Outgoing message) {
        submitAll(key, List.of(message));
        return message.stored;
    }

    /** The same for messages that may be sent together. */
    void submitAll(SenderKey key, List<Outgoing> messages) {
        ordered.add(key.orderKey(), messages);
    }

    /** Stores and announces a message and its copies. Returns where the original is. */
    CompletionStage<Stored> store(Publication publication) {
        CompletionStage<Stored> all = store(publication, publication.original());
        for (int i = 1; i < publication.sends().size(); i++) {
            all = all.thenCombine(store(publication, publication.sends().get(i)), (original, copy) -> original);
        }
        return all;
    }

    /** Stores and announces one RocketMQ message for a publication. */
    CompletionStage<Stored> store(Publication publication, Send send) {
        return storeAndAnnounce(publication, send, false);
    }

    /**
     * Keeps a stored message until it is safe, unless it needs no spare.
     *
     * @param place see {@link MessageSpare#place}
     */
    void keepSpare(Publication publication, Send send, Stored stored, long place) {
        Map<String, String> own = publication.spareProperties();
        if (own != null && stored.broker().mayLoseConfirmed()) {
            String key = Objects.requireNonNull(
                    publication.original().outgoing().properties.get(MessageProperties.UNIQUE_KEY));

            spares.keep(
                    stored.broker(),
                    new MessageSpare(
                            publication.message(),
                            send.sender(),
                            send.queues(),
                            key,
                            own,
                            stored.presumedPosition(),
                            place));
        }
    }

    /** The same for a message of a burst that gets its entry elsewhere, or none. */
    void keepSpareWithoutEntry(Publication publication, Stored stored) {
        Send original = publication.original();
        keepSpare(
                publication,
                new Send(original.sender(), original.outgoing(), List.of()),
                stored,
                stored.presumedPosition());
    }

    /** Stores a route request, and keeps it until it is safe. */
    CompletionStage<Void> storeRequest(RouteRequest request, Send send) {
        Map<String, String> properties = send.outgoing().properties;
        request.writeTo(properties);
        return submit(send.sender(), send.outgoing()).thenAccept(stored -> {
            if (request.message().qos() != Qos.AT_MOST_ONCE && stored.broker().mayLoseConfirmed()) {
                String key = Objects.requireNonNull(properties.get(MessageProperties.UNIQUE_KEY));
                spares.keep(stored.broker(), new RequestSpare(request, send.sender(), key, stored.presumedPosition()));
            }
        });
    }

    DroppedEntries dropped() {
        return new DroppedEntries(context.calls());
    }

    /**
     * A search has found the message, but the broker has dropped its entries in some light queues. Stores a copy for
     * these queues. The copy's key does not name them, because the subscriptions may have changed when the client
     * repeats the message once more.
     * See {@code DroppedEntriesTest#onlyTheQueueThatLacksItGetsACopyAlsoIfTheFirstCopyIsDropped}.
     */
    CompletionStage<Void> replaceEntries(Publication publication, Send send, Set<String> lacking) {
        List<QueueName> queues = send.queues().stream()
                .filter(queue -> lacking.contains(queue.value()))
                .toList();
        if (queues.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        Message message = publication.message();
        Outgoing found = send.outgoing();
        LOG.warn("topic={} a broker has dropped the message from {}, which get a copy", message.topic(), queues);
        Once once = found.key == null ? null : new Once(found.key + "/dropped", true, found.permit);
        // The sender of the found message waits for the copy. If that message is a copy itself, the new copy would
        // queue behind it in the same sender, and neither would go on. So the copy gets its own sender.
        SenderKey alone = new SenderKey(
                settings.dispatchTopicFor(message.topic()),
                new TopicName(cluster.calls().newKey()),
                null);
        Send copy = prepare(alone, encode(message), queues, once);
        copy.outgoing().keep(senderOfCopies(message));
        if (!found.needsSlave()) {
            copy.outgoing().allowWithoutSlave();
        }
        return storeAndAnnounce(publication, copy, true).thenApply(stored -> null);
    }

    private CompletionStage<Stored> storeAndAnnounce(Publication publication, Send send, boolean isReplacement) {
        if (!send.queues().isEmpty()) {
            send.outgoing().identify(identityOf(publication, send));
            send.outgoing().whenFound = found ->
                    dropped().queuesWithout(found).thenCompose(lacking -> replaceEntries(publication, send, lacking));
        }
        CompletionStage<Stored> answered = submit(send.sender(), send.outgoing())
                .whenComplete((stored, fault) -> {
                    // If a queue may have an earlier copy, subscribers must read it in its place. With this send from
                    // memory, they could get the earlier copy after later messages.
                    // (RepeatedMessagesTest#aMessageThatMayBeStoredTwiceDoesNotComeFromMemory_MQTT_4_6_0_5)
                    boolean mustBeRead = isReplacement || send.outgoing().mayHaveCopy() || publication.hasCopies();
                    Content content = noteInHistory(publication, mustBeRead ? null : stored)
                            ? new Content(publication.message(), OWN_STREAM)
                            : null;
                    if (fault == null) {
                        // A message that a search has found may be of a burst: see BurstWriter.addToQueuesIfMissing.
                        if (!stored.wasFound() || !publication.mayBeInBurst(send)) {
                            keepSpare(publication, send, stored, stored.presumedPosition());
                        }
                        long position = isOfOtherSender(send, stored) ? ArrivalListener.UNKNOWN : stored.position();
                        if (!send.queues().isEmpty()) {
                            offers.stored(publication.message(), stored.broker(), position, Part.WHOLE.number());
                        }
                        announce(send.queues(), stored, position, content);
                    } else if (GatewayException.of(fault).category() == Category.RETRY) {
                        // Some broker may have stored the message although the send has failed. Readers look.
                        // (RepeatedMessagesTest#readersLookForAMessageWhoseSendHasFailed)
                        cluster.brokers().forEach(each -> announce(send.queues(), each, ArrivalListener.UNKNOWN, null));
                    }
                });
        return send.outgoing().key == null || send.queues().isEmpty()
                ? answered
                : answered.thenCompose(
                        stored -> isOfOtherSender(send, stored) ? announceFound(send, stored) : answered);
    }

    /**
     * Whether a search has found the send of another gateway. That can happen for a repeated message. It can also
     * happen after the permit has ended: we search for our own unanswered send, and find the send of the client's next
     * gateway. See {@code DroppedEntriesTest#aLateGatewayAnnouncesOnlyTheQueuesThatTheNextOneHasChosen}.
     */
    private static boolean isOfOtherSender(Send send, Stored stored) {
        return stored.wasFound()
                && (send.outgoing().mayBeStored() || !send.outgoing().permit.getAsBoolean());
    }

    /**
     * The other gateway chose the light queues from the routes of its time, so the message may be missing in queues
     * that match now. A reader that is told a position waits for that entry, and holds back its subscribers' other
     * queues. So only the queues that the stored message names get its position.
     */
    private CompletionStage<Stored> announceFound(Send send, Stored stored) {
        return stored.read(context.calls()).handle((found, fault) -> {
            if (fault != null) {
                LOG.debug("broker={} does not show the queues of a message: {}", stored.broker(), fault.toString());
            } else if (found.isPresent()) {
                Set<String> named = MessageCodec.queueNames(found.get());
                announce(
                        send.queues().stream()
                                .filter(queue -> named.contains(queue.value()))
                                .toList(),
                        stored.broker(),
                        stored.position(),
                        null);
            }
            return stored;
        });
    }

    /**
     * A copy's key can name its queues. If the subscriptions have changed since an earlier attempt, the search misses
     * that attempt's copy. So all copies carry the key of the original, and readers look for it from the start of the
     * log. See {@code DroppedEntriesTest#readersCanSkipASecondCopyForOtherQueues_MQTT_4_3_3_2}.
     */
    private static Outgoing.Identity identityOf(Publication publication, Send send) {
        Outgoing original = publication.original().outgoing();
        Outgoing.Identity identity = original.identity();
        if (identity.since() == null) {
            return send.outgoing().identity(); // readers know a first send by its own unique key
        }
        return send.outgoing() != original && send.outgoing().mayBeStored()
                ? new Outgoing.Identity(identity.keys(), StartPoint.EARLIEST)
                : identity;
    }

    /**
     * Notes the result of a send in the {@link PublishHistory} of its connection; to be called once for each send.
     * Returns whether subscribers may get the message from memory, before they could read it.
     *
     * @param stored null if storing failed, or if subscribers have to read the message in any case
     */
    boolean noteInHistory(Publication publication, @Nullable Stored stored) {
        Message message = publication.message();
        PublishHistory history = publication.history();
        if (history == null || !settings.deliverFromMemory()) {
            return false;
        }
        if (stored == null || stored.position() == ArrivalListener.UNKNOWN) {
            // The queue may have this message at an unknown place. The next message must be read too, or it could
            // overtake it.
            history.failed(message.topic());
            return false;
        }
        return history.stored(
                        message,
                        stored.broker().name(),
                        () -> publication.queues().stream().anyMatch(arrivals::isReadByPeer))
                && !stored.broker().capabilities().sends().showsLate()
                && message.weight() <= MAX_IN_MEMORY;
    }

    /** @param position of the stored message, or of one that it refers to */
    void announce(Collection<QueueName> queues, Stored stored, long position, @Nullable Content content) {
        for (QueueName queue : queues) {
            arrivals.onStored(queue, stored.broker(), position, content, stored.recipients());
        }
    }

    /** For a message that may be in no feed. */
    void announce(Collection<QueueName> queues, Broker broker, long position, @Nullable Content content) {
        for (QueueName queue : queues) {
            arrivals.onArrival(queue, broker, position, content, Source.OWN);
        }
    }
}
