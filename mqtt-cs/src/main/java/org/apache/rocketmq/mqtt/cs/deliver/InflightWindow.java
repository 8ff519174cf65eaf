// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayFilter;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.deliver.AckTimeouts.Wait;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AckListener;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of QoS 1 and 2 that a session has sent, from their packet id to their last acknowledgement. Limits their
 * number, stores their state, and sends them again when the session resumes.
 *
 * <p>If an acknowledgement is late, a message of a group goes back to the group. Other messages stay in flight, which
 * keeps their order even on a bad link; if the client ignores them, they do not count for the window. Only a message of
 * QoS 1 that the client has skipped leaves for the {@link RetryQueue}. Event loop only; ends with the session.
 */
final class InflightWindow {

    private static final Logger LOG = LoggerFactory.getLogger(InflightWindow.class);
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private final DeliveryContext context;
    private final int size;
    private final AckListener groups;
    private final Runnable onRoom;
    private final Runnable onRetry;

    /** Packet ids whose PUBREC is being recorded. */
    private Set<Integer> releasing = Set.of();

    // These are created when they are needed: many sessions get only messages of QoS 0.
    private @Nullable Inflight inflight;
    private @Nullable AckTimeouts timeouts;
    private @Nullable RetryQueue retries;
    private @Nullable RecordedAhead ahead;

    @Nullable
    ReservedId reserved;

    /** Null unless the session may have a {@link ReservedId}. */
    @Nullable
    BooleanSupplier mayReserve;

    /** Null until a PUBREL is repeated. */
    @Nullable
    RepeatedReleases releases;

    /** Whether the session may store {@link RetiredIds}. */
    private boolean mayRetire;

    /** False while the connection is about to move. */
    boolean recordsAhead = true;

    /** How many more messages may be sent until {@link #endAllowance}, however many the client acknowledges. */
    private int allowance = UNLIMITED;

    /** Null unless an earlier connection has left messages in flight, and again when they are sent. */
    private @Nullable InflightResender resender;

    /**
     * @param onRoom called when a message leaves the window
     * @param onRetry called before a message is stored in the retry queue, which the session must read from then on
     */
    InflightWindow(DeliveryContext context, AckListener groups, Runnable onRoom, Runnable onRetry) {
        this.context = context;
        this.size = context.receiver.window();
        this.groups = groups;
        this.onRoom = onRoom;
        this.onRetry = onRetry;
    }

    /** How many more messages of QoS 1 or 2 may be sent. */
    int room() {
        // Older messages have their packet ids, but wait for the socket, their payloads or their records. A new message
        // would overtake them [MQTT-4.6.0-1] [MQTT-4.6.0-5]
        // (QueueDeliveryTest#aMessageThatWasRecordedAheadIsNotOvertakenWhenTheWindowHasRoom).
        if ((resender != null && resender.isDelayed()) || hasRecordedAhead()) {
            return 0;
        }
        // The Receive Maximum of MQTT 5.0 counts only what this connection was sent. So a message that cannot be read
        // yet takes no room from the other brokers
        // (InflightResenderTest#aMessageThatIsNotSentAgainYetTakesNoRoomOfMqtt5).
        int unsent = resender != null && context.receiver.limitsResends() ? resender.unsent() : 0;
        return Math.min(allowance, inflight == null ? size : inflight.room(unsent));
    }

    /** To be called before the first message. */
    void allowOnly(int messages) {
        allowance = messages;
    }

    void endAllowance() {
        allowance = UNLIMITED;
        if (resender != null) {
            resender.endAllowance();
        }
        onRoom.run();
    }

    private void useAllowance(int messages) {
        allowance = allowance == UNLIMITED ? UNLIMITED : Math.max(0, allowance - messages);
    }

    /**
     * Whether the messages of the last connection are still being read. A full window then does not mean that the
     * client has got all it can take.
     */
    boolean readsResends() {
        return resender != null && resender.isStarting();
    }

    /**
     * Like {@link #room}, for messages that may be {@link RecordedAhead}: each PUBREC that is being recorded adds a
     * place. That does not apply while older messages are sent again, or while an allowance limits the messages before
     * the first answer. See {@code FirstRequestTest#acknowledgementsBringNoFurtherMessagesBeforeTheSubAck}. Nor does it
     * before a move: the next gateway would send these messages for the first time with DUP.
     * See {@code QueueDeliveryTest#recordsNothingAheadBeforeAMove}.
     */
    int roomAhead() {
        return inflight == null || resender != null || !recordsAhead || allowance != UNLIMITED
                ? room()
                : Math.min(inflight.room(releasing.size()), inflight.freePacketIds());
    }

    boolean hasRecordedAhead() {
        return ahead != null && !ahead.isEmpty();
    }

    /**
     * Whether the next message of a queue must wait in {@link #ahead}. A message of QoS 0 needs no room, but must pass
     * neither an earlier message of its queue nor a waiting message of QoS 0, which may have the same publisher.
     * See {@code RecordedAheadTest#aMessageOfQos0PassesNoOtherThatWaits}.
     */
    boolean mustWaitAhead(Qos qos, QueueName queue) {
        return qos == Qos.AT_MOST_ONCE
                ? ahead != null && (ahead.hasAtMostOnce() || ahead.hasMessagesOf(queue))
                : room() == 0;
    }

    RecordedAhead ahead() {
        if (ahead == null) {
            ahead = new RecordedAhead(context, inflight(), this::drop, this::dropExpired, onRoom);
        }
        return ahead;
    }

    /** Sends the messages that were recorded ahead, as far as that is possible now. */
    void proceedAhead() {
        if (ahead != null) {
            ahead.proceed();
        }
    }

    /** Messages in flight that this connection has not sent. */
    private List<Integer> unsentIds() {
        if (resender != null) {
            return resender.unsentIds();
        }
        return ahead == null ? List.of() : ahead.packetIds();
    }

    /** Null unless an earlier connection has left messages in flight. */
    @Nullable
    InflightResender resender() {
        return resender;
    }

    /** Whether a message may be sent that must stay in memory until it is acknowledged. */
    boolean hasMemoryFor(Delivery.Held message) {
        return inflight == null || inflight.hasMemoryFor(message);
    }

    /** Adds a message that the session keeps. Returns its packet id; 0 for QoS 0, which needs no room. */
    int add(Qos qos, Delivery.Source source) {
        if (qos == Qos.AT_MOST_ONCE) {
            return 0;
        }
        Delivery delivery = addUnstored(qos, source);
        if (context.writer.isStored()) {
            context.writer.add(new SessionChange.Sent(delivery));
        }
        return delivery.packetId();
    }

    /** Like {@link #add} for a message of QoS 2 of a queue. Returns null, and adds nothing, unless its id is reserved. */
    @Nullable
    Delivery addIfReserved(Message message, Delivery.Queued source, List<QueueName> overlaps) {
        // Only a message with a serial creates the reservation. Any other message of QoS 2 ends the series that the
        // session expects.
        ReservedId id = message.serial() == null ? reserved : reserved();
        if (id == null || !id.assignTo(message, source, overlaps)) {
            return null;
        }
        useAllowance(1);
        Delivery delivery = inflight().addReserved(source, context.loop.scheduler.nowMillis());
        startTimeouts();
        context.writer.add(new SessionChange.Sent(delivery));
        return delivery;
    }

    @Nullable
    ReservedId reserved() {
        if (reserved == null && mayReserve != null) {
            reserved = new ReservedId(context, inflight(), mayReserve, unused -> {
                context.writer.add(new SessionChange.Sent(unused));
                releaseUnsent(unused.packetId());
            });
        }
        return reserved;
    }

    /** To be called before anything else is resumed, if the session is stored. */
    void resumeReleases(SessionState state) {
        mayRetire = true;
        if (SessionField.RETIRED_IDS.isIn(state)) {
            inflight().restoreRetired(state);
        }
        if (SessionField.UNANSWERED_RELEASE.isIn(state)) {
            releases().inherit(state);
        }
    }

    private RepeatedReleases releases() {
        if (releases == null) {
            releases = new RepeatedReleases(context, inflight());
        }
        return releases;
    }

    /** Writes a PUBREL that answers no PUBREC of this connection. */
    private void repeatRelease(int packetId) {
        // Only a stored session can give up a PUBREL.
        if (mayRetire) {
            releases().sent(packetId);
        }
        context.output.repeatRelease(packetId);
    }

    /** Whether PUBRELs of the last connection are not sent again yet. */
    boolean holdsReleases() {
        return resender != null && resender.isProbing();
    }

    /** Adds a message of QoS 1 or 2 that a shared group keeps. */
    Delivery addUnstored(Qos qos, Delivery.Source source) {
        useAllowance(1);
        Delivery delivery = inflight().add(qos, source, context.loop.scheduler.nowMillis());
        startTimeouts();
        return delivery;
    }

    /** Adds one of the {@link OfferedMessages}. It is neither stored nor repeated until it has its {@link #place}. */
    Delivery addUnplaced(QueueName queue, String broker, long nowMillis) {
        useAllowance(1);
        Delivery delivery = inflight().add(Qos.AT_LEAST_ONCE, new Delivery.Queued(queue, broker, -1, -1), nowMillis);
        startTimeouts();
        return delivery;
    }

    static boolean isUnplaced(@Nullable Delivery delivery) {
        return delivery != null && delivery.source() instanceof Delivery.Queued queued && queued.place() < 0;
    }

    /**
     * An offered message has got its log position. If the client has acknowledged it meanwhile, nothing is stored: the
     * next connection would repeat it.
     * See {@code OfferedMessagesTest#recordsAnAcknowledgedMessageWithoutWaitingForEarlierOnes}.
     */
    void place(Delivery unplaced, Delivery placed) {
        if (inflight().isUnchanged(unplaced)) {
            inflight().replace(placed);
            context.writer.add(new SessionChange.Sent(placed));
        }
    }

    /** Takes back {@link #addUnstored}: the message is not sent. */
    void cancel(int packetId) {
        inflight().remove(packetId);
        onRoom.run();
    }

    /**
     * Sends the messages again that were in flight when the last connection ended.
     *
     * @param deliveries in the order in which they were first sent
     * @param onSent called once, when new messages may follow
     */
    void resume(List<Delivery> deliveries, InflightResender.Options options, Runnable onSent) {
        startTimeouts();
        deliveries.forEach(inflight()::restore);
        context.receipts.resumed(deliveries);
        resend(deliveries, options, onSent);
    }

    private void resend(List<Delivery> deliveries, InflightResender.Options options, Runnable onSent) {
        resender = new InflightResender(context, inflight(), options, this::repeatRelease, this::dropResent, onRoom);
        int allowed = allowance;
        useAllowance((int) deliveries.stream().filter(each -> !each.released()).count());
        resender.start(deliveries, allowed, releases == null ? null : releases.sentAlone(), onSent);
    }

    /** Like {@link #resume} on the same connection, where nothing may be sent twice [MQTT5-4.4.0-1]. */
    void restore(List<Delivery> deliveries, DeliveryMemory memory, InflightResender.Options options, Runnable onSent) {
        DeliveryMemory.PacketIds ids = memory.packetIds();
        if (!ids.equals(DeliveryMemory.PacketIds.NONE)) {
            inflight().restore(deliveries, ids);
        }
        if (!ids.moved().isEmpty() || !memory.retries().copies().isEmpty()) {
            retries().restore(memory.retries());
        }
        if (deliveries.isEmpty()) {
            onSent.run();
            return;
        }
        startTimeouts();
        // The client has the other messages. These were recorded ahead, or not sent again yet, when the connection
        // moved (RecordedAheadTest#theyMoveWithAClientThatDoesNotAnswer).
        Set<Integer> unsent = Set.copyOf(ids.unsent());
        resend(
                deliveries.stream()
                        .filter(each -> unsent.contains(each.packetId()))
                        .toList(),
                options,
                onSent);
    }

    DeliveryMemory.PacketIds memoryOfIds(Set<Integer> ofGroups) {
        return inflight().memory(unsentIds(), ofGroups);
    }

    boolean isSettingAside() {
        return retries != null && retries.isStoring();
    }

    DeliveryMemory.Retries memoryOfRetries() {
        return retries == null ? DeliveryMemory.Retries.NONE : retries.memory();
    }

    @Nullable
    Delivery get(int packetId) {
        return inflight == null ? null : inflight.get(packetId);
    }

    void pubAck(int packetId) {
        // The message may have left the window: back to its group at a move, or for the retry queue. Its packet id was
        // kept for this late PUBACK (QueueDeliveryTest#aLatePubAckFreesThePlaceOfAMessageThatWentBackToItsGroup).
        if (inflight != null && inflight.removeGivenBack(packetId)) {
            onRoom.run();
        } else if (retries == null || !retries.acknowledgeLate(packetId)) {
            pubComp(packetId);
        }
    }

    /** @param sendPubRel called when the PUBREC is stored, so that the message will not be sent again */
    void pubRec(int packetId, Runnable sendPubRel) {
        // A crashed gateway has sent the message with the reserved id, and the client answers that copy. This session
        // has yet to find the message, and will send it again. After a PUBREL the client would take it for a new one,
        // so the PUBREC gets no answer (ReservedIdTest#aPubRecBeforeTheRepeatGetsNoPubRel_MQTT_4_3_3_2).
        if (inflight != null && inflight.isInherited(packetId)) {
            return;
        }
        if (inflight == null || !inflight.release(packetId)) {
            context.meters.unexpectedAcks.increment();
            sendPubRel.run();
        } else if (!context.writer.isStored()) {
            sendPubRel.run();
        } else if (!releasing.contains(packetId)) {
            // The PUBREL waits for the write. After it the client forgets the id, so a crash before the write would
            // deliver the message twice. A repeated PUBREC gets the answer to the first
            // (QueueDeliveryTest#aRepeatedPubRecWaitsForTheRecordOfTheFirst).
            releasing = releasing instanceof HashSet ? releasing : new HashSet<>();
            releasing.add(packetId);
            // The next message is recorded ahead in the same write
            // (RecordedAheadTest#aWindowNeedsOneWrite_MQTT5_3_3_4_9).
            onRoom.run();
            if (reserved != null) {
                reserved.reserve();
            }
            context.writer.add(new SessionChange.Released(packetId));
            context.writer.flush(() -> {
                releasing.remove(packetId);
                sendPubRel.run();
            });
            // Last, so that the PUBREL of an unused id follows this PUBREL
            // (ReservedIdTest#thePubRelOfAnUnusedIdFollowsThatOfAnEarlierMessage_MQTT_4_6_0_5).
            if (reserved != null) {
                reserved.releaseIfDue();
            }
        }
    }

    /** Like {@link #pubRec}, but it is stored with the next commit, as a PUBACK is. */
    void release(int packetId) {
        if (inflight().release(packetId)) {
            context.writer.add(new SessionChange.Released(packetId));
        }
    }

    void pubComp(int packetId) {
        // An offered message without its place was never stored as in flight, so there is nothing to remove
        // (OfferedMessagesTest#keepsALimitedNumberOfAcknowledgedMessagesWithoutAPlace).
        if (isUnplaced(get(packetId))) {
            inflight().acknowledge(packetId);
            onRoom.run();
        } else if (inflight != null && inflight.acknowledge(packetId)) {
            completed(packetId);
        } else {
            context.meters.unexpectedAcks.increment();
        }
    }

    /** The lifetime of a message has ended before it was first sent, so the client does not know its packet id. */
    void dropExpired(OutgoingMessage unsent) {
        context.omissions.count(Omission.EXPIRED, 1);
        context.omissions.trace(unsent.message(), Omission.EXPIRED);
        Delivery delivery = get(unsent.packetId());
        if (delivery != null) {
            drop(delivery, Omission.EXPIRED);
        }
    }

    /** A message in flight cannot be sent, and the client holds no packet ID for it: it is unsent, or has QoS 1. */
    private void drop(Delivery delivery, Omission why) {
        forget(delivery, why);
        inflight().remove(delivery.packetId());
        completed(delivery.packetId());
    }

    /**
     * A message of an earlier connection cannot be sent again, for example because its broker has lost it. With QoS 2,
     * the client may have the message, and only its PUBREC is lost. The client then keeps the packet id until it gets a
     * PUBREL, and would drop the next message with that id as a repeat.
     * See {@code BacklogLimitsTest#anOldMessageInFlightIsNotRepeatedButQos2EndsItsHandshake_MQTT_4_3_3_2}. A group
     * keeps no ids. See {@code InflightResenderTest#aGroupGetsNoPubRelForAMessageThatIsLost}.
     */
    private void dropResent(Delivery delivery, Omission why) {
        if (delivery.qos() == Qos.EXACTLY_ONCE && context.receiver.isClient()) {
            forget(delivery, why);
            releaseUnsent(delivery.packetId());
        } else {
            drop(delivery, why);
        }
    }

    private void forget(Delivery delivery, Omission why) {
        context.omissions.reportNotRepeated(delivery, why);
        context.receipts.forget(delivery.packetId());
    }

    /** The client may have the message, and would ignore the next one with this packet id [MQTT-4.3.3-2]. */
    private void releaseUnsent(int packetId) {
        pubRec(packetId, () -> {
            repeatRelease(packetId);
            context.output.flush();
        });
    }

    void writabilityChanged() {
        if (resender != null) {
            resender.proceed();
        }
        proceedAhead();
    }

    private void completed(int packetId) {
        // A message that its group keeps was never written to this session
        // (SharedSubscriptionTest#theSessionStoresNothingOfAMessageThatItsGroupKeeps).
        if (!groups.completed(packetId) && context.writer.isStored()) {
            context.writer.add(new SessionChange.Completed(packetId));
        }
        if (releases != null) {
            releases.completed(packetId);
        }
        if (reserved != null) {
            reserved.releaseIfDue();
        }
        if (resender != null) {
            resender.proceed();
        }
        if (resender != null && resender.isDone()) {
            resender = null;
        }
        onRoom.run();
    }

    /**
     * Watches the messages in flight, if a time-out can have an effect. MQTT 5.0 forbids repeats on the same
     * connection, but a group can still give a message to another member.
     */
    void startTimeouts() {
        if (timeouts == null && (context.receiver.repeatsOnSameConnection() || groups.isActive())) {
            timeouts = new AckTimeouts(context, inflight(), this::timedOut, groups::stalled);
        }
        if (timeouts != null) {
            timeouts.start();
        }
    }

    void noticed(LinkActivity activity) {
        if (timeouts != null) {
            timeouts.noticed(activity);
        }
    }

    private void timedOut(List<Wait> late) {
        List<Wait> repeats = new ArrayList<>(0);
        List<Integer> unsent = unsentIds();
        for (Wait wait : late) {
            Delivery delivery = wait.delivery;
            // The group has taken the message back, the protocol allows no repeat
            // (SharedSubscriptionTest#theTimeOutsOfAGroupRepeatNoOtherMessageToAClientOfMqtt5_MQTT5_4_4_0_1), or the
            // client has not got the message on this connection yet.
            if (groups.timedOut(delivery.packetId())
                    || !context.receiver.repeatsOnSameConnection()
                    || unsent.contains(delivery.packetId())) {
                continue;
            }
            // A copy of a message of QoS 2 would be a duplicate
            // (AckTimeoutsTest#overdueQos2MessagesDoNotBlockTheWindow_MQTT_4_3_3_1). An offered message without its
            // place cannot be read, and would be dropped as deleted
            // (OfferedMessagesTest#aMessageWithoutItsPlaceStaysInFlightAfterItsTimeout). The copy of a replayed message
            // would have no position.
            boolean mayRepeat = delivery.qos() == Qos.AT_LEAST_ONCE
                    && !isUnplaced(delivery)
                    && !ReplayFilter.isSourceOf(delivery.source());
            // The client has acknowledged a later message, so the link works and the order is broken already. Only then
            // may the message leave for the retry queue
            // (AckTimeoutsTest#doesNotReuseUnacknowledgedPacketIds_MQTT_2_3_1_4).
            if (mayRepeat && wait.isSkipped && wait.isIgnored() && inflight().canMove()) {
                retries().move(wait);
                continue;
            }
            // On a dead link, repeats would only pile up, and arrive as duplicates when it returns
            // (BadLinksTest#aLinkThatWorksAgainBringsEachMessageOnce). A silent client that has skipped its last
            // message looks the same. So a single message is repeated once, which changes no order
            // (BadLinksTest#aClientWithoutPingsGetsASkippedMessageAgain).
            if (mayRepeat
                    && wait.isRepeatDue()
                    && (wait.isIgnored() || wait.isSkipped || (inflight().size() == 1 && wait.repeats == 0))) {
                repeats.add(wait);
            }
            if (wait.isIgnored()) {
                markOverdue(delivery);
            }
        }
        if (!repeats.isEmpty()) {
            retries().repeat(repeats);
        }
    }

    /**
     * The client is alive, but ignores the message. It stays in flight and leaves the window, or a few such messages
     * would stop the session. See {@code AckTimeoutsTest#overdueQos2MessagesDoNotBlockTheWindow_MQTT_4_3_3_1}. A
     * retained message stays in memory while it is in flight, so it keeps its place.
     */
    private void markOverdue(Delivery delivery) {
        boolean inMemory = delivery.source() instanceof Delivery.Held;
        if (!inMemory && inflight().markOverdue(delivery)) {
            if (delivery.qos() == Qos.EXACTLY_ONCE) {
                context.meters.overdueQos2.increment();
            }
            LOG.debug("client={} delivery={} is overdue", context.receiver.id(), delivery);
            onRoom.run();
        }
    }

    RetryQueue retries() {
        if (retries == null) {
            retries = new RetryQueue(context, inflight(), onRetry, this::completed, this::drop);
        }
        return retries;
    }

    Inflight inflight() {
        if (inflight == null) {
            inflight = new Inflight(size, context.meters.inflight, context.loop.cache.budget());
        }
        return inflight;
    }

    void close() {
        if (resender != null) {
            resender.close();
        }
        if (ahead != null) {
            ahead.close();
        }
        if (timeouts != null) {
            timeouts.close();
        }
        if (inflight != null) {
            inflight.clear();
        }
    }
}
