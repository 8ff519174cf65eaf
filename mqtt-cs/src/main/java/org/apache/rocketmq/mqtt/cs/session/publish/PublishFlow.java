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
 *  <p>Event loop only; ends with the session.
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

    /** Null unless the first of the {@link #pubAcks} was added when there was no other. */
    private @Nullable AnswerHold answers;

    private boolean hasSentPubAck;

    private final PublisherClaim claim;

    private final PublishPermit permit;

    /** Whether a message was left for the client to send again. */
    private boolean hasDropped;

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

    /** The next messages may answer one that the client has got. */
    public void followDelivery(boolean isRecent) {
        history = history == null ? null : history.afterDelivery(isRecent);
    }

    private ReceivedPacketIds received() {
        if (received == null) {
            received = new ReceivedPacketIds(
                    connection, node.formats(), writer, claim.value().epoch());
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

    /** Whether no other message of the client may be on its way to the store beside this one: see {@link PublishStore}. */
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
        if (leftAt == null && node.ports().nodes().isLeaseSure()) { // otherwise it may have left long ago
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
        if (unstored != null) {
            Runnable abandon = () -> unstored.values().forEach(Retaining::abandon);
            CompletionStage<Void> unused =
                    (hold == null ? CompletableFuture.completedStage(null) : hold.released).thenRun(abandon);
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
        PublishHistory present = history(); // a message that waits must not enter the next one
        switch (publish.qos()) {
            case AT_MOST_ONCE -> storeAndAcknowledge(publish, null, message -> store(publish, message, present));
            case AT_LEAST_ONCE -> {
                holdAnswers(present);
                storeAndAcknowledge(publish, pubAcks.add(packetId), message -> store(publish, message, present));
            }
            case EXACTLY_ONCE -> storeOnce(publish);
        }
    }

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

    /** A message is finished. Its PUBACK may wait for an earlier one. */
    private void releaseAnswers(Publish publish, @Nullable PendingAck ack) {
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
     * The client has left, and these messages still wait for earlier packets. The metadata refuses to retain them after
     * the client's next claim, so that happens now. They are stored when it is their turn.
     *
     * <p>A message that may close the connection, or that has QoS 2, keeps its turn, and so do the later ones. If that
     * comes too late, the client sends them again, or {@link #hasJustLeft} applies.
     */
    public void retainAhead(List<Publish> waiting) {
        leftAt = node.ports().pauses().now();
        if (awaitsAnyPubRec() || isHolding() || waiting.stream().noneMatch(Publish::retain)) {
            return;
        }
        Person person = person();
        retainedAhead = new IdentityHashMap<>();
        for (Publish publish : waiting) {
            if (publish.qos() == Qos.EXACTLY_ONCE || !wouldAccept(publish)) {
                return;
            }
            Retaining retained =
                    store.retainAhead(publish.message(person.client()), origin, () -> hasJustLeft(publish.qos()));
            if (retained != null) {
                retainedAhead.put(publish, retained);
            }
        }
    }

    /**
     * Whether the client does not send a message again, and its next connection still waits for the end of this one, so
     * that it has published nothing. After a pause of this process, the packets may be much older than they seem.
     */
    private boolean hasJustLeft(Qos qos) {
        return (qos == Qos.AT_MOST_ONCE || permit.endsSession()) && isAwaited();
    }

    private boolean isAwaited() {
        Long at = leftAt;
        long patience = node.settings().takeoverTimeout().toNanos();
        return at != null
                && node.ports().pauses().now() - at < patience
                && !node.ports().pauses().pausedSince(at - patience);
    }

    /**
     * The next connection may ask for a new session, and then does not send the message again. One of QoS 1 goes on like
     * those that the store has already, unless it would overtake one that comes again [MQTT-4.6.0-5].
     */
    private boolean outlastsTakeover(Qos qos) {
        return qos == Qos.AT_LEAST_ONCE && isAwaited() && !hasDropped && !awaitsAnyPubRec() && !permit.isWithdrawn();
    }

    /**
     * The client's next gateway waits for this one only during its lease. If that is in doubt, the store first gets the
     * latest routes, which tell of the takeover. Any thread.
     */
    private boolean isOvertaken() {
        return claim.isTakenOver()
                && (claim.hasLostLease() || !node.ports().nodes().isLeaseSure());
    }

    /**
     * A message that is stored while this connection has its lease and its client is the first copy, which readers deliver
     * too. Otherwise the next connection may have stored it before. Any thread.
     */
    private boolean allowsQos2FromMemory() {
        return node.ports().nodes().isLeaseSure() // first, because only this can become true again
                && !claim.hasLostLease()
                && !permit.hasEnded()
                && node.formats().sendsQos2FromMemory()
                && node.ports().sessions().storesSentAhead();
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
        return ahead == null ? stored : stored.whenComplete((done, fault) -> ahead.abandon());
    }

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
     * [MQTT5-3.3.4-7]. Common client libraries ignore it, so it is as high as a session can store, and the gateway slows
     * a burst by reading more slowly, as from clients of MQTT 3.x. Messages of QoS 1, and those that a client sends again
     * after a reconnect, are always accepted: otherwise each of its connections would end in the same way.
     */
    private boolean rejectIfOverReceiveMaximum() {
        int most = node.settings().protocol().receiveMaximum();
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
     * Not a failure of the store: the client sends the message again, and it gets another key. So it is stored only if
     * the client has ended its session, and its next connection has confirmed that.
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

    /** A message without its PUBREC may not be stored, and comes again: its packet id must stay known. */
    public void onPubRelAtEnd(int packetId) {
        if (!awaitsPubRec(packetId)) {
            onPubRel(packetId);
        }
    }

    /** @param ack null at QoS 0 */
    private void storeAndAcknowledge(
            Publish publish, @Nullable PendingAck ack, Function<Message, CompletionStage<Void>> append) {
        if (ack != null && permit.refuses() && !outlastsTakeover(publish.qos())) {
            hasDropped = true;
            return; // the connection is closing, and the client will send the message again
        }
        Message message = publish.message(connection.client().id());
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
        if (GatewayException.of(fault).category() == Category.UNWANTED || (ack != null && isFenced(message, fault))) {
            if (ack == null) {
                node.meters().overtaken.increment();
            }
            return; // the connection is closing, and the client will send other messages again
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

    /** The metadata refuses the retained message of a connection that another one has replaced. */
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
     * Whether the store refuses the message for good, and MQTT has a reason code for that. A retained message is also
     * refused if the client has connected elsewhere: then it must be sent again.
     */
    private boolean canSayRefused(Message message, Throwable fault) {
        GatewayException cause = GatewayException.of(fault);
        boolean needsClaim = message.retain() && !DelayedTopic.isOne(message.topic());
        return connection.client().dialect().isMqtt5()
                && (cause.isTooLarge()
                        || cause.quota() != null
                        || (cause.category() == Category.REFUSED && !needsClaim));
    }

    /** Refuses a message. The packet id of one of QoS 2 is free then [MQTT5-4.3.3-9]. */
    private void refuse(Publish publish, PendingAck ack, int reasonCode, String reason) {
        if (publish.qos() == Qos.EXACTLY_ONCE) {
            received().forget(publish.packetId(), () -> ack.refused(reasonCode, reason));
        } else {
            ack.refused(reasonCode, reason);
        }
    }

    /** The client will send the message again. Later messages must not be stored before it [MQTT-4.6.0-5]. */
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
