// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.store.FirstWillAttempt;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.InterruptedSends;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.format.MessageProperties;
import org.apache.rocketmq.mqtt.ds.format.OnceKeys;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.jspecify.annotations.Nullable;

/** One RocketMQ message that waits for a broker. {@code stored} completes with its position. */
final class Outgoing {

    /** The permit of a message that no connection can withdraw. */
    static final BooleanSupplier ALWAYS = () -> true;

    /**
     * A younger message needs no search: a client's next gateway waits longer than this for a gateway without a lease.
     */
    private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * For a message that must not be stored twice. The permit to store it is asked for before each send. The public port
     * has no other argument for what this gateway knows of an attempt, so only this record looks into the permit.
     */
    record Once(String key, boolean mayBeStored, BooleanSupplier permit) {

        @Nullable
        PublishHistory history() {
            return permit instanceof PublishStore.Attempt attempt ? attempt.history() : null;
        }

        /** See {@link FirstWillAttempt}. */
        boolean isFirstOfWill() {
            return permit instanceof FirstWillAttempt;
        }

        Once withKey(String other) {
            return new Once(other, mayBeStored, permit);
        }
    }

    /**
     * @param position in the commit log, see {@link Broker#positionOf}
     * @param presumedPosition the same, but also known while the log is in doubt. It is then that in the log at the time of the
     *     send. If that was the wrong log, the message only looks lost
     * @param queue null if a search found the message
     * @param queueOffset -1 if it is not known
     */
    record Stored(
            Broker broker,
            long position,
            long presumedPosition,
            String topic,
            @Nullable QueueAddress queue,
            long queueOffset,
            Recipients recipients) {

        /** A message that a search found. */
        Stored(Broker broker, long position, String topic) {
            this(broker, position, position, topic, null, -1, Recipients.UNKNOWN);
        }

        /** Empty if the broker does not have the message any more. */
        CompletionStage<Optional<MessageExt>> read(BrokerCalls calls) {
            return calls.messageAt(broker, position, topic);
        }

        boolean isLost() {
            return broker.isOfEarlierGeneration(position);
        }

        boolean wasFound() {
            return queue == null;
        }
    }

    /**
     * See {@link OnceKeys}.
     *
     * @param keys called only for a send that carries them
     * @param since the known ends of the logs, from before any search for the message. Null if only a repeated send needs
     *     the keys, which cost readers a pull
     */
    record Identity(Supplier<List<String>> keys, @Nullable StartPoint since) {

        static Identity of(String key, @Nullable StartPoint since) {
            return new Identity(() -> List.of(key), since);
        }
    }

    /** @param startedAt on the clock of {@link PauseDetector} */
    record Search(long startedAt, CompletionStage<Optional<Stored>> result) {}

    final Map<String, String> properties;
    final byte[] body;
    final CompletableFuture<Stored> stored = new CompletableFuture<>();
    final @Nullable String key;
    /** Whether this gateway may still store the message, if no broker has it. */
    final BooleanSupplier permit;

    /**
     * Whether the client has left, and sends the message again on its next connection. It is asked only after a send,
     * because asking for the permit makes the next connection wait for this message. Set before the sender owns the
     * message.
     */
    BooleanSupplier isWithdrawn;

    final boolean isAtMostOnce; // dropped rather than stored twice: QoS 0 without a key to search for
    private final Host host;
    private final long createdNanos;
    private final long weight;

    private @Nullable Broker onlyBroker; // set before the sender owns the message
    private @Nullable Broker preferredBroker; // set before the sender owns the message
    private Collection<QueueName> queues = List.of(); // set before the sender owns the message
    private @Nullable SenderKey ownKey; // set before the sender owns the message
    private Identity identity; // set before the sender owns the message
    private boolean insists; // set before the sender owns the message
    private boolean followsRestored; // set before the sender owns the message
    private boolean hasOwnKey; // set before the sender owns the message
    private boolean needsSlave = true; // set before the sender owns the message
    private @Nullable Search earlySearch; // set before the sender owns the message

    /** Adds the message to the light queues that lack it after a search has found it. Set before the sender owns it. */
    Function<Stored, CompletionStage<Void>> whenFound = found -> CompletableFuture.completedStage(null);

    /** Whether its last attempt has met an agreement of the gateways on buckets. Owned by the sender. */
    boolean awaitsBuckets;

    // Owned by the sender while this is its oldest message:
    private boolean mayBeStored;
    private boolean mayHaveCopy;
    private long deadlineNanos;
    private boolean hadTurn;
    private boolean wasSearchedFor;
    private @Nullable Broker lastBroker;
    private int connectionsEnded; // to the last broker, before the last send
    private @Nullable Long interruptedNanos; // when the connection of the last send was first found to have ended
    private long copiesFrom; // a log position of the last broker

    private long notStoredAt; // no broker had the message at this time of the PauseDetector
    private final Map<Broker, QueueAddress> unanswered = new HashMap<>(2);
    private boolean isRefusedInBatch;

    @Nullable
    Broker unindexedAt; // has the message, but did not add it to its light queues in time

    private @Nullable Stored storedEarly;

    /**
     * @param isWanted the permit of a message of QoS 0; {@code deduplication} has its own
     * @param now on the clock of {@link PauseDetector}; {@code deadlineNanos} is that of {@link Host#nanos}
     */
    Outgoing(
            Map<String, String> properties,
            byte[] body,
            @Nullable Once deduplication,
            boolean atMostOnce,
            BooleanSupplier isWanted,
            long now,
            long deadlineNanos,
            Host host) {
        this.createdNanos = host.nanos();
        this.host = host;
        this.properties = properties;
        this.body = body;
        this.identity = Identity.of(properties.getOrDefault(MessageProperties.UNIQUE_KEY, ""), null);
        this.key = deduplication == null ? null : deduplication.key();
        this.mayBeStored = deduplication != null && deduplication.mayBeStored();
        this.permit = deduplication != null ? deduplication.permit() : atMostOnce ? isWanted : ALWAYS;
        this.isWithdrawn =
                key != null && permit instanceof PublishStore.Attempt ? () -> !permit.getAsBoolean() : () -> false;
        this.isAtMostOnce = atMostOnce && key == null;
        this.notStoredAt = now;
        this.deadlineNanos = deadlineNanos;
        this.weight = 500L + body.length + sizeOf(properties);
    }

    /** MQTT 5.0 properties and the names of light queues can be larger than the body. */
    private static long sizeOf(Map<String, String> properties) {
        long size = 0;
        for (String value : properties.values()) {
            size += value.length();
        }
        return size;
    }

    /** Whether another gateway or an earlier run may have stored the message, and no search for it has started. */
    boolean needsSearch() {
        return mayBeStored && earlySearch == null;
    }

    /** Whether another gateway or an earlier run may have stored the message. */
    boolean mayBeStored() {
        return mayBeStored;
    }

    /** The message is useless at any other broker. To be called before it is added to its sender. */
    void bindTo(Broker broker) {
        onlyBroker = broker;
    }

    /** The message goes there while that broker is in use. To be called before it is added to its sender. */
    void prefer(@Nullable Broker broker) {
        preferredBroker = broker;
    }

    /** The message waits until that broker takes it. To be called before it is added to its sender. */
    void insistOn(Broker broker) {
        preferredBroker = broker;
        insists = true;
    }

    boolean insists() {
        return insists;
    }

    /** The message must not overtake those that a broker has lost. To be called before it is added to its sender. */
    void followRestored() {
        followsRestored = true;
    }

    /** Whether the message must wait for the {@link Restorer}, or until it is known whether the broker has lost any. */
    boolean awaitsRestored(Broker broker) {
        return followsRestored
                && broker.mayLoseConfirmed()
                && (broker.mayHaveOtherLog() || broker.restoration().holdsBack(broker.logGeneration()));
    }

    @Nullable
    Broker preferredBroker() {
        return preferredBroker;
    }

    /** For a message whose sender has other topics too. To be called before the message is added to it. */
    void keep(SenderKey own) {
        ownKey = own;
    }

    /** Null if it is the key of its sender. */
    @Nullable
    SenderKey ownKey() {
        return ownKey;
    }

    /** The light queues that the properties name. To be called before the message is added to its sender. */
    Outgoing in(Collection<QueueName> lightQueues) {
        queues = lightQueues;
        return this;
    }

    Collection<QueueName> queues() {
        return queues;
    }

    /** Names the message for readers, in place of its unique key. To be called while no sender has the message. */
    void identify(Identity as) {
        identity = as;
    }

    Identity identity() {
        return identity;
    }

    /** Adds the keys for readers before a send. */
    void addKeysFor(Broker broker) {
        connectionsEnded = broker.interruptedSends().connectionsEnded();
        interruptedNanos = null;
        StartPoint since = identity.since();
        // All sends of this message to a broker lie behind the end that its log had before the first send.
        if (!broker.equals(lastBroker)) {
            lastBroker = broker;
            copiesFrom = Math.max(0, since == null ? broker.mark() : since.at(broker.name()));
        }
        // With these keys, a reader looks back to that position, and skips this send if an earlier send is there. That
        // costs a pull, so a first send has them only if another gateway may store the message too.
        // (OutgoingTest#namesItsUniqueKeyOnlyInARepeatedSend)
        if ((since != null || mayHaveCopy) && needsLightQueues()) {
            new OnceKeys(copiesFrom, identity.keys().get()).writeTo(properties);
        }
    }

    /** The log positions before which no send of a message with a key has arrived. */
    StartPoint sentSince() {
        return lastBroker == null ? StartPoint.EARLIEST : StartPoint.EARLIEST.with(lastBroker.name(), copiesFrom);
    }

    /**
     * For a message whose key no other gateway stores, so that a pause of this process is no reason for a search. To be
     * called before the message is added to its sender.
     */
    void ignorePauses() {
        hasOwnKey = true;
    }

    /** No publisher waits for its acknowledgement. To be called before the message is added to its sender. */
    void allowWithoutSlave() {
        needsSlave = false;
    }

    /** Whether {@code waitForSlave} holds it back also at a master that has no slave. */
    boolean needsSlave() {
        return needsSlave;
    }

    /** Null if any broker will do. */
    @Nullable
    Broker onlyBroker() {
        return onlyBroker;
    }

    /** To be called before the message is added to its sender. */
    void searchStarted(Search search) {
        earlySearch = search;
    }

    /**
     * Returns the early search once; null if there is none. It is also null after a send without an answer: the search
     * began before that send, so it cannot have found it.
     * See {@code OutgoingTest#aSearchFromBeforeAnUnansweredSendIsNotUsed_MQTT_4_3_3_2}.
     */
    @Nullable
    Search takeSearch() {
        Search search = unanswered.isEmpty() ? earlySearch : null;
        earlySearch = null;
        return search;
    }

    /** A send got no answer: the broker may have stored the message. */
    void unanswered(QueueAddress queue) {
        mayHaveCopy = true;
        unanswered.put(queue.broker(), queue);
    }

    /** The queue of a send for subscribers that may still be on its way, in a connection that has ended; else null. */
    @Nullable
    QueueAddress interruptedAt() {
        return needsLightQueues()
                        && lastBroker != null
                        && lastBroker.interruptedSends().connectionsEnded() != connectionsEnded
                ? unanswered.get(lastBroker)
                : null;
    }

    /**
     * The broker has the message, and gets it again behind an earlier message that it had refused. Readers must not
     * skip the second copy, because that copy restores the order.
     */
    void sentAgain() {
        copiesFrom = OnceKeys.NEVER;
        mayHaveCopy = true;
    }

    /** Whether a broker may have the message twice. */
    boolean mayHaveCopy() {
        return mayHaveCopy;
    }

    boolean isUnanswered() {
        return !unanswered.isEmpty();
    }

    /** Whether the next send needs a search at a broker that does not answer. */
    boolean awaitsSilentBroker() {
        return keyToFind() != null && unanswered.keySet().stream().anyMatch(broker -> !broker.answers());
    }

    /** No broker had the message when the search started. */
    void notFound(long searchStartedAt) {
        mayBeStored = false;
        notStoredAt = searchStartedAt;
        wasSearchedFor = true;
        unanswered.clear();
    }

    /** A broker refused a batch with this message: it has to be sent alone. */
    void refusedInBatch() {
        isRefusedInBatch = true;
    }

    /** The broker has stored the message, but has refused a message that was sent before it. */
    void markStoredEarly(Stored position) {
        storedEarly = position;
    }

    /** The position of a message that must not be sent again; null if it has to be sent. */
    @Nullable
    Stored storedEarly() {
        return storedEarly;
    }

    /**
     * Whether the message can join a flight. Otherwise it goes alone through the checks of {@link SendAttempts#start}.
     * Call {@link #notePauses} first.
     */
    boolean canFollow() {
        boolean isNew = !isRefusedInBatch && storedEarly == null && !(isAtMostOnce && isUnanswered());
        return isNew && !isLate() && keyToFind() == null && permit.getAsBoolean();
    }

    boolean canBeInBatch() {
        return !needsLightQueues() && !isRefusedInBatch;
    }

    boolean needsLightQueues() {
        return properties.containsKey(MessageProperties.DISPATCH_LIST);
    }

    /**
     * Notes that another gateway may have stored this message, so that {@link #keyToFind} asks for a search.
     *
     * <p>This process is paused, the client times out and repeats the message at another gateway, and that gateway
     * stores it. Then this process goes on, and has not heard of any of this. Without a search it would store a second
     * copy. See {@code OutgoingTest#aMessageNeedsASearchAfterAPauseOfTheProcess}. After a search, only a long pause
     * counts, or a saturated host would never get from the search to the send.
     * See {@code OutgoingTest#aShortPauseDoesNotVoidASearch}.
     *
     * <p>The same can happen while the lease is in doubt, because the next gateway then stops waiting for this gateway.
     * A new message needs no search yet, so that it does not depend on all brokers while the metadata is away.
     * See {@code OutgoingTest#withoutASureLeaseOnlyAMessageThatHasWaitedNeedsASearch}.
     */
    void notePauses(PauseDetector pauses, Nodes nodes) {
        if (key != null && !hasOwnKey) {
            mayBeStored |= wasSearchedFor
                    ? pauses.suspendedSince(notStoredAt)
                    : pauses.pausedSince(notStoredAt)
                            || (!nodes.isLeaseSure() && pauses.now() - notStoredAt > NEW_NANOS);
        }
    }

    /** The key to search for before the next send; null if no search is needed. Call {@link #notePauses} first. */
    @Nullable
    String keyToFind() {
        return mayBeStored || !unanswered.isEmpty() ? DroppedEntries.keyToFind(this) : null;
    }

    /** The brokers that may have the message, the likeliest first, with its queue if this gateway sent it there. */
    Map<Broker, Optional<QueueAddress>> possibleBrokers(Collection<Broker> all) {
        Map<Broker, Optional<QueueAddress>> brokers = new LinkedHashMap<>();
        unanswered.forEach((broker, queue) -> brokers.put(broker, Optional.of(queue)));
        if (mayBeStored) {
            // A reference is searched for only at its own broker. Another broker can have another reference of the same
            // burst, with the same key, which would be taken for this reference.
            // (OutgoingTest#aReferenceIsSearchedForOnlyAtItsBroker)
            (onlyBroker == null ? all : List.of(onlyBroker))
                    .forEach(broker -> brokers.putIfAbsent(broker, Optional.empty()));
        }
        return brokers;
    }

    /** Approximate memory, in bytes. */
    long weight() {
        return weight;
    }

    /**
     * The message is now the oldest of its sender. If it has a key, its time begins only now, so that a slow broker
     * slows the publisher and fails no message. Other messages need the deadline, or they could be stored after the
     * messages of the client's next connection. For a message with a key, the permit prevents that.
     * See {@code OutgoingTest#theTimeOfAMessageWithAKeyBeginsWithItsFirstTurn}.
     */
    void beginTurn() {
        if (key != null && !hadTurn) {
            hadTurn = true;
            ignoreTimeSince(createdNanos);
        }
    }

    /**
     * Makes a withdrawn message late, as soon as no send of it can be on its way.
     *
     * <p>The client has moved, and its next gateway waits until this gateway has finished the message. If we gave up
     * while a send is on its way, that gateway's search would miss the send, and the message would be stored twice.
     * See {@code OutgoingTest#aWithdrawnMessageEndsOnlyWhenNoSendCanBeOnItsWay_MQTT_4_3_3_2}. If we kept trying, the
     * client would wait until this gateway reaches the broker again.
     * See {@code InterruptedWorkTest#aPublisherDoesNotWaitUntilItsFormerGatewayReachesTheBrokerAgain}.
     *
     * @param isHopeless whether the message counts as withdrawn: see {@link BrokerCalls#givesUpMessages}
     */
    void endIfWithdrawn(boolean isHopeless) {
        if (lastBroker != null
                && interruptedNanos == null
                && lastBroker.interruptedSends().connectionsEnded() != connectionsEnded) {
            interruptedNanos = host.nanos();
        }
        // A message that was never sent ends only if no broker is reached. Otherwise the permit decides before its
        // send. (OutgoingTest#aMessageThatWasNeverSentEndsAtOnceIfTheGatewayReachesNoBroker)
        boolean isOver =
                lastBroker == null ? isHopeless : !mayBeOnItsWay() && (isHopeless || isWithdrawn.getAsBoolean());
        if (isOver) {
            deadlineNanos = host.nanos();
        }
    }

    /**
     * Whether an unanswered send can still be stored. It can while its connection is open. A closed connection discards
     * its unsent bytes, and the broker needs a moment to read the bytes that it has received.
     */
    private boolean mayBeOnItsWay() {
        return isUnanswered()
                && (interruptedNanos == null || host.nanos() - interruptedNanos < InterruptedSends.READ_NANOS);
    }

    /** The time since then does not count towards the deadline. */
    void ignoreTimeSince(long nanos) {
        deadlineNanos += host.nanos() - nanos;
    }

    long nanosLeft() {
        return deadlineNanos - (key == null || hadTurn ? host.nanos() : createdNanos);
    }

    boolean isLate() {
        return nanosLeft() <= 0;
    }
}
