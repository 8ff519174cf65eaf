// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.session.publish;

import static org.apache.rocketmq.mqtt.cs.ProtocolOptions.MAX_UNRELEASED;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore.Retaining;
import org.apache.rocketmq.mqtt.common.internal.topic.DelayedTopic;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.TraceStep;
import org.apache.rocketmq.mqtt.common.model.TraceStep.Kind;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.access.Limit;
import org.apache.rocketmq.mqtt.cs.access.Refusal;
import org.apache.rocketmq.mqtt.cs.codec.Fault;
import org.apache.rocketmq.mqtt.cs.codec.Packet.Publish;
import org.apache.rocketmq.mqtt.cs.codec.PacketType;
import org.apache.rocketmq.mqtt.cs.codec.ReasonCode;
import org.apache.rocketmq.mqtt.cs.codec.StrictStrings;
import org.apache.rocketmq.mqtt.cs.deliver.SessionDelivery;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.apache.rocketmq.mqtt.cs.session.connection.ClientConnection;
import org.apache.rocketmq.mqtt.cs.session.connection.DisconnectReason;
import org.apache.rocketmq.mqtt.cs.session.connection.PendingRequests;
import org.apache.rocketmq.mqtt.cs.session.publish.AckQueue.PendingAck;
import org.apache.rocketmq.mqtt.cs.session.publish.PublishPermit.StoreAttempt;
import org.jspecify.annotations.Nullable;

/**
 * Handles the messages that a client publishes: checks them, gives them to the {@link PublishStore}, and acknowledges
 * them when they are stored. {@link PendingRequests} limits how many wait for that.
 *
 * <p>Most conditions here concern the end of a connection, and follow from one question: does the client send the
 * message again? It repeats unacknowledged messages of QoS 1 and 2 if its session goes on. Such a message may be left
 * unstored, but then no later message may be stored before it [MQTT-4.6.0-5]. The client does not repeat a message of
 * QoS 0, or of a session that ends. Such a message is stored even after a takeover, unless it could follow messages of
 * the next connection.
 *
 * <p>Event loop only; ends with the session.
 */
public final class PublishFlow {

    private final ClientConnection connection;
    private final PublishServices node;
    private final SessionWriter writer;
    private final PendingRequests requests;
    private final SessionDelivery delivery;
    private final Runnable onFinished;
    private final Origin.Published origin;
    private final PublishStore store;
    private final AckQueue pubAcks;
    /** Null until the client uses QoS 2. */
    private @Nullable ReceivedPacketIds received;

    /** Null until the client publishes. */
    private @Nullable PublishHistory history;

    /**
     * Holds deliveries back until the first of the {@link #pubAcks} is sent. Null unless that message was published
     * alone.
     */
    private @Nullable AnswerHold answers;

    private boolean hasSentPubAck;

    private final PublisherClaim claim;

    private final PublishPermit permit;

    /** Whether a message was left for the client to send again. No later message of QoS 1 may be stored then. */
    private boolean hasDropped;

    /** The gateways at which earlier connections may still be sending messages of QoS 2, with their incarnations. */
    private Map<String, Long> unfinished = Map.of();

    /** Null until a persistent session publishes at QoS 2. */
    private @Nullable RecordQueue records;
    /** Waiting messages that are being retained: see {@link #retainAhead}. Null while there was none. */
    private @Nullable IdentityHashMap<Publish, Retaining> retainedAhead;

    /** When the client's input ended, on the clock of the {@link PauseDetector}; null before. Any thread reads it. */
    private volatile @Nullable Long leftAt;

    /** Null unless the client has left messages that are {@link #notRecorded}. */
    private @Nullable CompletionStage<Boolean> isEndKnown;

    /** Null until the client publishes. */
    private @Nullable PublishRate rate;

    /** @param onFinished called whenever the store has finished a message */
    public PublishFlow(
            ClientConnection connection,
            PublishServices node,
            PublisherClaim claim,
            SessionWriter writer,
            SessionDelivery delivery,
            PendingRequests requests,
            Runnable onFinished) {
        this.delivery = delivery;
        this.connection = connection;
        this.node = node;
        this.writer = writer;
        this.requests = requests;
        this.onFinished = onFinished;
        this.origin = new Origin.Published(claim.value());
        this.claim = claim;
        this.permit = claim.permit();
        this.store = node.store();
        this.pubAcks = new AckQueue(connection, PacketType.PUBACK);
    }

    /** Continues the messages of QoS 2 that earlier connections received and the client has not released. */
    public void resume(SessionState state) {
        unfinished =
                SessionField.UNFINISHED_SENDS.isIn(state) ? SessionField.UNFINISHED_SENDS.valuesIn(state) : Map.of();
        // The client has released all its messages of QoS 2, so it repeats none that would have to wait for these
        // gateways.
        if (state.received().isEmpty()) {
            forgetUnfinished();
        } else {
            received().resume(state.received());
        }
    }

    private CompletionStage<Void> awaitUnfinished() {
        return claim.awaitEarlierSends(unfinished).thenRun(() -> connection.execute(this::forgetUnfinished));
    }

    private void forgetUnfinished() {
        if (!unfinished.isEmpty() && !connection.hasEnded()) {
            unfinished = Map.of();
            writer.add(SessionField.UNFINISHED_SENDS.removal());
        }
    }

    private PublishHistory history() {
        history = history == null ? new PublishHistory(this::isOvertaken, this::allowsQos2FromMemory) : history;
        return history;
    }

    /**
     * The client was sent a message, and its next messages may be answers. Subscribers of both must get the answers
     * second: see {@link PublishHistory#afterDelivery}.
     */
    public void followDelivery(boolean isRecent) {
        history = history == null ? null : history.afterDelivery(isRecent);
    }

    private ReceivedPacketIds received() {
        if (received == null) {
            received = new ReceivedPacketIds(connection, writer, claim.value().epoch());
        }
        return received;
    }

    public List<Integer> unreleased() {
        return received == null ? List.of() : received.ofThisConnection();
    }

    /** See {@link ReceivedPacketIds#cancelReservation}. */
    public List<SessionChange> cancelReservation() {
        return received == null ? List.of() : received.cancelReservation();
    }

    /** The last gateway of this connection has stored these messages of QoS 2. */
    public void arrive(List<Integer> packetIds) {
        packetIds.forEach(packetId -> received().arrive(packetId));
    }

    /** Whether messages are in a {@link MessageHold}. */
    public boolean isHolding() {
        return claim.hold() != null;
    }

    public boolean isStoring() {
        return permit.hasMessages();
    }

    /**
     * Whether no other message of the client may be on its way to the store beside this one. A repeated retained
     * message of QoS 2 is searched for first, and retained only if it is not found. A later message of the client would
     * be retained during the search, and then be replaced by the older message.
     * See {@code PacketOrderTest#aRepeatedMessageOfQos2ThatWasNotStoredIsRetainedBeforeTheNext}.
     *
     * <p>The search also withdraws the client's earlier messages from the store.
     * See {@code PacketOrderTest#aRepeatedRetainedMessageOfQos2WaitsForEarlierMessages}.
     */
    public boolean isStoredAlone(Publish publish) {
        return publish.retain()
                && publish.qos() == Qos.EXACTLY_ONCE
                && received != null
                && received.isOfEarlierConnection(publish.packetId());
    }

    public boolean awaitsPubRec(int packetId) {
        return received != null && received.pubRecs.contains(packetId);
    }

    public boolean awaitsAnyPubRec() {
        return received != null && !received.pubRecs.isEmpty();
    }

    /** The client has left. If its session ends, it will not send its messages again. */
    public void clientLeft() {
        if (!permit.endsSession()) {
            return;
        }
        permit.leaveSession();
        // The time tells isAwaited that the client's next connection still waits for this one. Without a sure lease,
        // that connection may have gone on long ago.
        // (LastMessagesTest#aFencedMessageOfACleanSessionIsRetainedOnlyWithASureLease)
        if (leftAt == null && node.ports().nodes().isLeaseSure()) {
            leftAt = node.ports().pauses().now();
        }
    }

    public void close() {
        permit.close();
        endHold();
        MessageHold hold = claim.hold();
        if (hold != null) {
            hold.close();
        }
        if (records != null) {
            records.close();
        }
        IdentityHashMap<Publish, Retaining> unstored = retainedAhead;
        // Other writers of a topic wait for a message that was retained ahead until it is stored. They must not wait
        // for messages that will never be stored now. Messages in the hold still will, so this follows the hold.
        if (unstored != null) {
            Runnable abandon = () -> unstored.values().forEach(Retaining::abandon);
            var _ = (hold == null ? CompletableFuture.completedStage(null) : hold.released).thenRun(abandon);
        }
    }

    public void onPublish(Publish publish) {
        countForRate(publish);
        if (node.ports().tracer().isActive()) {
            node.ports()
                    .tracer()
                    .add(TraceStep.ofPublish(
                            Kind.RECEIVED,
                            connection.client().id(),
                            publish.topic(),
                            publish.qos(),
                            publish.packetId()));
        }
        int packetId = publish.packetId();
        // The client repeats a message that this connection has accepted, and it is not stored again [MQTT-4.3.3-2]. If
        // the first PUBREC still waits for the store, it answers both packets.
        // (PublishFlowTest#storesARepeatedQos2PublishOnceWhileTheFirstIsBeingStored_MQTT_4_3_3_2)
        if (publish.qos() == Qos.EXACTLY_ONCE && received().isOfThisConnection(packetId)) {
            node.meters().published(publish.qos());
            if (!awaitsPubRec(packetId)) {
                received().pubRecs.add(packetId).stored();
            }
            return;
        }
        if (publish.qos() == Qos.EXACTLY_ONCE && !publish.dup() && rejectIfOverReceiveMaximum()) {
            return;
        }
        Refusal refusal = check(publish);
        if (refusal != null) {
            refuse(publish, refusal);
            return;
        }
        node.meters().published(publish.qos());
        node.observer().published(publish.topic(), connection.client().id());
        // A delivery replaces the history. A message that waits keeps the history of the time when it was published.
        PublishHistory present = history();
        switch (publish.qos()) {
            case AT_MOST_ONCE -> storeAndAcknowledge(publish, null, message -> store(publish, message, present));
            case AT_LEAST_ONCE -> {
                holdAnswers(present);
                storeAndAcknowledge(publish, pubAcks.add(packetId), message -> store(publish, message, present));
            }
            case EXACTLY_ONCE -> storeOnce(publish);
        }
    }

    /** Only a message that is published while no other awaits its PUBACK begins an {@link AnswerHold}. */
    private void holdAnswers(PublishHistory present) {
        if (answers != null) {
            answers.followed();
        } else if (pubAcks.isEmpty()) {
            answers = new AnswerHold(connection, present, this::brokersAnswer);
            delivery.follow(answers);
        }
    }

    private boolean brokersAnswer() {
        LightQueues queues = node.ports().queues();
        return node.ports().nodes().isLeaseSure()
                && queues.recentPoint().marks().keySet().stream().noneMatch(queues::hasFailed);
    }

    /** A message is finished. Ends the {@link AnswerHold} if a PUBACK has gone out. */
    private void releaseAnswers(Publish publish, @Nullable PendingAck ack) {
        // The hold belongs to the oldest message of QoS 1. A later message may be stored first, but its PUBACK is not
        // sent then.
        if (publish.qos() != Qos.AT_LEAST_ONCE || ack == null || !ack.isSent()) {
            return;
        }
        hasSentPubAck = true;
        history().answered();
        endHold();
    }

    private void endHold() {
        AnswerHold ended = answers;
        answers = null;
        if (ended != null) {
            delivery.follow(null);
            ended.end();
        }
    }

    /** Whether the connection was given a PUBACK. */
    public boolean hasSentPubAck() {
        return hasSentPubAck;
    }

    private @Nullable Refusal check(Publish publish) {
        Refusal refusal = hasStrictStrings()
                ? node.permissions().strings(connection.client().id(), publish.topic(), publish.properties())
                : null;
        return refusal != null
                ? refusal
                : node.permissions().publish(person(), publish.topic(), publish.qos(), publish.retain());
    }

    /** Like {@link #check}, but a refusal is neither counted nor logged. */
    private boolean wouldAccept(Publish publish) {
        return (!hasStrictStrings()
                        || (StrictStrings.allows(publish.topic()) && StrictStrings.fault(publish.properties()) == null))
                && node.permissions().wouldPublish(person(), publish.topic(), publish.qos(), publish.retain());
    }

    private boolean hasStrictStrings() {
        return node.settings().protocol().hasStrictStrings();
    }

    /**
     * The client has sent DISCONNECT or closed its socket, and these messages still wait behind earlier packets, such
     * as a SUBSCRIBE. If the client reconnects at once, its new claim makes the metadata refuse to retain them. So they
     * are retained now, and stored later in their order.
     * See {@code PacketOrderTest#aRetainedMessageBehindASubscribeIsKeptIfTheClientReturnsAtOnce}.
     *
     * <p>Messages that cannot be retained now are retained in their order. If that is too late, the client sends them
     * again, or {@link #hasJustLeft} applies.
     */
    public void retainAhead(List<Publish> waiting) {
        leftAt = node.ports().pauses().now();
        // An earlier message of QoS 2, or the will of the last connection, may not be retained yet. It would be
        // retained after these messages, and replace them. (LastMessagesTest#aMessageIsNotRetainedAheadOfOneOfQos2)
        // (LastMessagesTest#aMessageIsNotRetainedAheadOfTheWillOfTheLastConnection)
        if (awaitsAnyPubRec() || isHolding() || waiting.stream().noneMatch(Publish::retain)) {
            return;
        }
        Person person = person();
        retainedAhead = new IdentityHashMap<>();
        for (Publish publish : waiting) {
            // A message of QoS 2 needs its recorded packet id first. A refused message may close the connection, and
            // nothing behind it takes effect then. (PacketOrderTest#aRetainedMessageBehindARefusedOneIsNotKept)
            if (publish.qos() == Qos.EXACTLY_ONCE || !wouldAccept(publish)) {
                return;
            }
            Retaining retained = store.retainAhead(publish.message(person), origin, () -> hasJustLeft(publish.qos()));
            if (retained != null) {
                retainedAhead.put(publish, retained);
            }
        }
    }

    /**
     * Asked when the metadata refuses to retain a message because the client's next claim was faster. If true, the
     * store retains the message without a claim. That is needed only if the client does not send the message again, and
     * safe only while the next connection has published nothing.
     * See {@code LastMessagesTest#aFencedMessageIsRetainedOnlyIfItIsRecentAndDoesNotComeAgain}.
     */
    private boolean hasJustLeft(Qos qos) {
        return (qos == Qos.AT_MOST_ONCE || permit.endsSession()) && isAwaited();
    }

    /**
     * Whether the messages of the client's next connection are still behind those of this connection. The next gateway
     * waits for our last messages for {@code takeoverTimeoutMs}, and the client left less than that time ago. After a
     * pause of this process, we may have read the client's last packets long after they were sent, so {@link #leftAt}
     * proves nothing. See {@code LastMessagesTest#aWaitingMessageIsStoredOnlyWhileTheNextConnectionStillWaits}.
     */
    private boolean isAwaited() {
        Long at = leftAt;
        long patience = node.settings().takeoverTimeout().toNanos();
        return at != null
                && node.ports().pauses().now() - at < patience
                && !node.ports().pauses().pausedSince(at - patience);
    }

    /**
     * Whether a message of QoS 1 is stored although the connection was taken over. A client sends SUBSCRIBE, PUBLISH
     * and DISCONNECT, and reconnects with a clean start while the PUBLISH still waits behind the SUBSCRIBE. It will
     * never send that message again, so dropping it would lose it.
     * See {@code PacketOrderTest#waitingMessagesOfQos1BeforeADisconnectAreStoredIfTheClientReturnsWithANewSession}.
     *
     * <p>But the client may also resume its session, and repeat all unacknowledged messages. So this message must not
     * overtake an earlier message that may be unstored [MQTT-4.6.0-5]. That is a message which has failed, or which
     * came after the takeover and was dropped.
     * See {@code LastMessagesTest#noMessageOvertakesOneThatCameAfterTheTakeover_MQTT_4_6_0_5}.
     *
     * <p>Or it is a message of QoS 2 without its PUBREC.
     * See {@code LastMessagesTest#noMessageOvertakesOneOfQos2WithoutItsPubRec_MQTT_4_6_0_5}.
     */
    private boolean outlastsTakeover(Qos qos) {
        return qos == Qos.AT_LEAST_ONCE && isAwaited() && !hasDropped && !awaitsAnyPubRec() && !permit.isWithdrawn();
    }

    /**
     * Whether the store must drop the messages of QoS 0 that it has not sent yet. The client's next gateway waits for
     * them only while this gateway has its lease. If this gateway was suspended for longer, the client has published
     * newer messages, and ours would arrive behind them. With a lease in doubt, the store first reads the latest
     * routes, so we know of the takeover by then. Any thread.
     * See {@code LastMessagesTest#qos0IsWithdrawnIfTheNextConnectionMayNotHaveWaited}.
     */
    private boolean isOvertaken() {
        return claim.isTakenOver()
                && (claim.hasLostLease() || !node.ports().nodes().isLeaseSure());
    }

    /**
     * Whether subscribers may get a stored message of QoS 2 at once, before it is read from the broker. Readers deliver
     * only the first copy of a message. If the client has repeated the message at another gateway, ours may be the
     * second copy, and subscribers would get both. That cannot be while this connection has its client and its lease.
     * See {@code Qos2FromMemoryTest#aMessageIsReadIfItsClientMayHaveRepeatedIt}.
     * See {@code Qos2FromMemoryTest#aMessageIsReadIfTheLeaseMayHaveEnded}.
     * Any thread.
     */
    private boolean allowsQos2FromMemory() {
        // The lease is asked first. If it is a new lease, the loss of the old lease is visible in the next line.
        return node.ports().nodes().isLeaseSure() && !claim.hasLostLease() && !permit.hasEnded();
    }

    private CompletionStage<Void> store(Publish publish, Message message, PublishHistory present) {
        Retaining ahead = retainedAhead == null ? null : retainedAhead.remove(publish);
        CompletionStage<Void> stored = inOrder(() -> {
            Retaining retained = ahead != null || !message.retain()
                    ? ahead
                    : store.retainAhead(message, origin, () -> hasJustLeft(message.qos()));
            return retained == null
                    ? store.store(message, origin, null, present, person())
                    : store.storeRetained(message, retained, origin, present, person());
        });
        // A message that fails before it reaches the store must not keep other writers of its topic waiting.
        return ahead == null ? stored : stored.whenComplete((done, fault) -> ahead.abandon());
    }

    /**
     * Stores a message behind earlier messages of QoS 2 that wait for the record of their packet ids.
     * See {@code PacketOrderTest#aMessageStaysBehindOneOfQos2ThatIsBeingRecorded}.
     */
    private CompletionStage<Void> inOrder(Supplier<CompletionStage<Void>> storing) {
        return records == null ? storing.get() : records.add(storing);
    }

    private RecordQueue records() {
        if (records == null) {
            records = new RecordQueue(connection, node.settings().metadataTimeout(), node.leaseWaiters());
        }
        return records;
    }

    /** Null until the client publishes. */
    public @Nullable PublishRate rate() {
        return rate;
    }

    private void countForRate(Publish publish) {
        long now = connection.executor().ticker().nanoTime();
        if (rate == null) {
            rate = new PublishRate(now);
        }
        rate.add(publish.topic().value().length(), publish.payload().size(), now);
    }

    /**
     * Closes the connection if an MQTT 5.0 client has sent more messages of QoS 2 than the Receive Maximum in CONNACK
     * [MQTT5-3.3.4-7]. Common client libraries ignore it, so it is as high as a session can store, and the gateway
     * slows a burst by reading more slowly, as from clients of MQTT 3.x. Messages of QoS 1, and those that a client
     * sends again after a reconnect, are always accepted: otherwise each of its connections would end in the same way.
     * See {@code FlowControl5ConformanceTest#acceptsAllMessagesOfQos2ThatAClientSendsAgain}.
     */
    private boolean rejectIfOverReceiveMaximum() {
        int most = node.settings().protocol().receiveMaximum();
        // A client that accepts only small packets got a CONNACK without the limit.
        boolean isTold = connection.client().dialect().isMqtt5()
                && connection.client().requested().wantsLimits();
        if (!isTold || received().countOfThisConnection() < most) {
            return false;
        }
        connection.reject(new Fault(
                Fault.Kind.RECEIVE_MAXIMUM,
                "more than " + most + " messages of QoS 2 not released (expected: at most receiveMaximum)"));
        return true;
    }

    private void refuse(Publish publish, Refusal refusal) {
        boolean isDenied = refusal.kind() == Refusal.Kind.NOT_AUTHORIZED;
        String reason = isDenied || refusal.kind() == Refusal.Kind.OVER_LIMIT ? "" : refusal.detail();
        if (connection.client().dialect().isMqtt5()) {
            int reasonCode = switch (refusal.kind()) {
                case NOT_AUTHORIZED -> ReasonCode.NOT_AUTHORIZED;
                case OVER_LIMIT, UNSUPPORTED -> ReasonCode.TOPIC_NAME_INVALID;
                case BAD_PROPERTY -> ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
            };
            switch (publish.qos()) {
                case AT_MOST_ONCE -> {} // has no answer
                case AT_LEAST_ONCE -> pubAcks.add(publish.packetId()).refused(reasonCode, reason);
                case EXACTLY_ONCE -> refuse(publish, received().pubRecs.add(publish.packetId()), reasonCode, reason);
            }
        } else if (isDenied && node.settings().protocol().dropsDenied()) { // [MQTT-3.3.5-2]
            node.meters().deniedDropped.increment();
            if (publish.qos() != Qos.AT_MOST_ONCE) {
                (publish.qos() == Qos.AT_LEAST_ONCE ? pubAcks : received().pubRecs)
                        .add(publish.packetId())
                        .stored();
            }
        } else { // MQTT 3.1.1 has no answer for it [MQTT-3.3.5-2]
            connection.close(
                    refusal.kind() == Refusal.Kind.OVER_LIMIT
                            ? DisconnectReason.OVER_LIMIT
                            : DisconnectReason.NOT_AUTHORIZED,
                    refusal.detail());
        }
    }

    private void storeOnce(Publish publish) {
        int packetId = publish.packetId();
        ReceivedPacketIds ids = received();
        // Each unreleased packet id takes room in the stored session. A repeated message has its room already.
        if (writer.isStored() && !ids.isOfEarlierConnection(packetId) && ids.count() >= MAX_UNRELEASED) {
            Refusal refusal = node.permissions()
                    .reached(
                            Limit.UNRELEASED,
                            connection.client().id(),
                            MAX_UNRELEASED + " messages of QoS 2 not released");
            connection.close(DisconnectReason.PROTOCOL_ERROR, refusal.detail());
            return;
        }
        ReceivedPacketIds.Received added = ids.add(publish);
        StoreAttempt attempt = permit.attempt(
                added.key(),
                !added.isNew(),
                node.ports().pauses().now(),
                () -> hasJustLeft(Qos.EXACTLY_ONCE),
                history());
        PendingAck ack = ids.pubRecs.add(packetId);
        if (writer.isStored()) {
            // An earlier connection may still be sending this message, so that our search would miss it: see
            // EarlierSends. (TakeoverTest#aRepetitionWaitsForASlowSendOfTheSameGateway_MQTT_4_3_3_2)
            if (!added.isNew()) {
                records().awaitEarlier(this::awaitUnfinished);
            }
            CompletionStage<Void> recorded = added.recorded() != null
                    ? added.recorded().exceptionallyCompose(this::notRecorded)
                    : CompletableFuture.completedStage(null);
            storeAndAcknowledge(
                    publish,
                    ack,
                    message -> records().add(recorded, () -> store.store(message, origin, attempt, null, person())));
        } else {
            storeAndAcknowledge(
                    publish, ack, message -> inOrder(() -> store.store(message, origin, attempt, null, person())));
        }
    }

    /**
     * The connection has ended before the packet id of a message of QoS 2 was recorded. If the client resumes its
     * session, it repeats the message, and the next connection stores it under a new key. So storing it here would make
     * two copies.
     *
     * <p>If the client has ended its session, it repeats nothing, and the message would be lost. But its next claim was
     * faster than the end, so the next connection may still report a present session. We therefore store the message
     * only when that connection has confirmed that it knows of the end.
     * See {@code UnrecordedMessageTest#itIsStoredIfTheNextConnectionLearnsOfTheEnd}.
     * See {@code UnrecordedMessageTest#itIsLeftToTheClientIfTheGatewaysAreApart}.
     */
    private CompletionStage<Void> notRecorded(Throwable sessionEnded) {
        GatewayException unwanted =
                new GatewayException(Category.UNWANTED, "the packet id is not recorded", sessionEnded);
        if (!permit.hasLeftSession()) {
            return CompletableFuture.failedStage(unwanted);
        }
        if (isEndKnown == null) {
            isEndKnown = claim.announceSessionEnd();
        }
        return isEndKnown.thenAcceptAsync(
                isKnown -> {
                    if (!isKnown) {
                        throw unwanted;
                    }
                },
                connection.executor());
    }

    public void onPubRel(int packetId) {
        received().onPubRel(packetId);
    }

    /**
     * A PUBREL has waited for the PUBREC of its message, and the connection ends. The client may repeat that message.
     * If we freed its packet id, the next connection would take it for a new message, and store it again.
     * See {@code LastMessagesTest#aPubRelBeforeItsPubRecDoesNotFreeThePacketIdAtTheEnd_MQTT_4_3_3_2}.
     */
    public void onPubRelAtEnd(int packetId) {
        if (!awaitsPubRec(packetId)) {
            onPubRel(packetId);
        }
    }

    /** @param ack null at QoS 0 */
    private void storeAndAcknowledge(
            Publish publish, @Nullable PendingAck ack, Function<Message, CompletionStage<Void>> append) {
        // The connection was taken over, or an earlier message has failed, so the connection is closing. The client
        // sends this message again. A message of QoS 0 does not come again, so it goes on.
        if (ack != null && permit.refuses() && !outlastsTakeover(publish.qos())) {
            hasDropped = true;
            return;
        }
        Message message = publish.message(person());
        int size = message.weight();
        requests.add(size);
        permit.messageAdded();
        connection.call(
                () -> {
                    MessageHold hold = claim.hold();
                    CompletionStage<Void> stored =
                            hold == null ? append.apply(message) : hold.add(() -> append.apply(message));
                    return ack == null ? stored : endPermitOnFailure(message, stored);
                },
                stored -> {
                    if (ack != null) {
                        ack.stored();
                    }
                    releaseAnswers(publish, ack);
                    finished(size);
                },
                fault -> {
                    try {
                        notStored(publish, message, ack, fault);
                        releaseAnswers(publish, ack);
                    } finally {
                        finished(size);
                    }
                });
    }

    private void finished(int size) {
        permit.messageFinished();
        requests.answered(size);
        onFinished.run();
    }

    private void notStored(Publish publish, Message message, @Nullable PendingAck ack, Throwable fault) {
        // No failure of the store, so nothing is logged: the connection is closing, and the client repeats its messages
        // of QoS 1 and 2. A message of QoS 0 is lost: see isOvertaken.
        // (TakeoverTest#leavesUnsentQos2MessagesToTheOtherNode_MQTT_4_3_3_2)
        if (GatewayException.of(fault).category() == Category.UNWANTED || (ack != null && isFenced(message, fault))) {
            if (ack == null) {
                node.meters().overtaken.increment();
            }
            return;
        }
        node.meters().notStored(message, fault);
        traceFailure(message, fault);
        if (ack != null && canSayRefused(message, fault)) {
            refuse(publish, ack, ReasonCode.QUOTA_EXCEEDED, reasonForClient(message, fault));
        } else if (ack != null && GatewayException.of(fault).quota() != null) {
            connection.close(DisconnectReason.OVER_LIMIT, GatewayException.plainText(fault));
        } else if (ack != null) { // the client sends the message again on its next connection [MQTT-4.8.0-2]
            connection.close(DisconnectReason.STORE_FAILED, "topic=" + message.topic() + " not stored: " + fault);
        }
    }

    /**
     * Whether the metadata has refused to retain a message because the claim of this connection has ended.
     * See {@code LastMessagesTest#aFencedMessageIsRetainedOnlyIfItIsRecentAndDoesNotComeAgain}.
     *
     * <p>The fault looks like a refusal by RocketMQ, so we must know that the connection is closing anyway. The permit
     * cannot tell that, because the failure itself has ended it. The connection would stay open without an answer.
     * See {@code PublishFlowTest#aRefusedRetainedMessageClosesItsConnection}.
     */
    private boolean isFenced(Message message, Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        return (claim.isTakenOver() || claim.hasLostLease() || connection.hasEnded())
                && message.retain()
                && cause.category() == Category.REFUSED
                && cause.quota() == null
                && !cause.isTooLarge();
    }

    /** The texts of most refusals name brokers, so clients do not get them. */
    private static String reasonForClient(Message message, Throwable fault) {
        if (GatewayException.of(fault).isTooLarge()) {
            return "the message is too large to be stored";
        }
        return DelayedTopic.isOne(message.topic()) || GatewayException.of(fault).quota() != null
                ? GatewayException.plainText(fault)
                : "";
    }

    private void traceFailure(Message message, Throwable fault) {
        if (node.ports().tracer().isActive()) {
            node.ports()
                    .tracer()
                    .add(TraceStep.of(
                            Kind.NOT_STORED,
                            connection.client().id(),
                            message.topic().value(),
                            message.qos(),
                            String.valueOf(GatewayException.of(fault).getMessage())));
        }
    }

    /**
     * Whether the message gets an error code, and its connection stays open: the store refuses it for good, and the
     * client speaks MQTT 5.0.
     * See {@code PublishFlowTest#aClientOfMqtt5GoesOnAfterAMessageThatTheStoreRefuses_MQTT5_4_3_3_9}.
     *
     * <p>The refusal of a retained message may only mean that the client has connected elsewhere. The client must send
     * that message again, and an error code would make it give up.
     * See {@code PublishFlowTest#aRefusedRetainedMessageClosesItsConnection}.
     */
    private boolean canSayRefused(Message message, Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        boolean needsClaim = message.retain() && !DelayedTopic.isOne(message.topic());
        return connection.client().dialect().isMqtt5()
                && (cause.isTooLarge()
                        || cause.quota() != null
                        || (cause.category() == Category.REFUSED && !needsClaim));
    }

    /**
     * Refuses a message. At QoS 2, the client sends no PUBREL after an error, and may use the packet id again at once
     * [MQTT5-4.3.3-9]. So the id is freed first, or the next message would count as a repetition.
     */
    private void refuse(Publish publish, PendingAck ack, int reasonCode, String reason) {
        if (publish.qos() == Qos.EXACTLY_ONCE) {
            received().forget(publish.packetId(), () -> ack.refused(reasonCode, reason));
        } else {
            ack.refused(reasonCode, reason);
        }
    }

    /**
     * A message has failed, and the client will send it again. Later messages that wait in the store must not be stored
     * before it [MQTT-4.6.0-5]. So they are withdrawn on the thread of the failure, before the event loop closes the
     * connection. See {@code LastMessagesTest#aFailureWithdrawsTheLaterMessagesFromTheStore_MQTT_4_6_0_5}.
     */
    private CompletionStage<Void> endPermitOnFailure(Message message, CompletionStage<Void> appended) {

        return appended.whenComplete((stored, fault) -> {
            if (fault != null && !canSayRefused(message, fault)) {
                history().withdraw();
                permit.withdraw();
            }
        });
    }

    private Person person() {
        return connection.client().person();
    }
}
