// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.topic.GroupIds;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Omission;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.apache.rocketmq.mqtt.cs.deliver.SharedGroup.Reason;
import org.apache.rocketmq.mqtt.cs.deliver.memory.GroupMove;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Expiry;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.memory.KeptMessages;
import org.jspecify.annotations.Nullable;

/**
 * One client's share of a group's messages (MQTT 5.0 section 4.8.2). The group keeps a message of QoS 1 until the client
 * acknowledges it, and gives it to another member if the client does not. Event loop only, except for what {@link
 * GroupMember} requires; ends with the session.
 */
public final class SharedSubscription extends MessageSource implements GroupMember {

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final SharedGroup group;
    private final ArrayDeque<GroupMessage> waiting = new ArrayDeque<>();
    /** Messages of QoS 1 by packet id. */
    private final Map<Integer, Delivery.Queued> unacknowledged = new LinkedHashMap<>();
    /** How many messages of QoS 2 the session store is moving to this session. */
    private int moving;

    /** Null if the session is stored. */
    private final @Nullable GroupRemoval removal;

    /** Messages of QoS 2 that no longer belong to the group, and that are not sent yet. */
    private final Set<GroupMessage> removed = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private volatile Subscription wanted;
    /** Whether the group gives no messages because the client does not take those that it has. */
    private boolean stalled;

    /** Whether the group gives no messages because the connection is about to move. */
    private boolean paused;
    /** Whether the group has given its last messages before the pause. */
    private boolean hasLastMessages;

    /** Messages from before a move that are being read. The waiting ones follow them. */
    private List<GroupMove.Unsent> unread = List.of();

    /** Owns the messages that were read after a move. The group owns the others. */
    private final KeptMessages ownMessages;

    /** Whether the payload of the next message is being read again. */
    private boolean isRereading;

    /** Messages that the group gives again, see {@link #needsClaimOfGroup}. */
    private final Set<Delivery.Queued> awaited = new LinkedHashSet<>(0);

    private @Nullable Kept arrival;
    private @Nullable GroupMove departure;

    private boolean awaitsConfirmation;
    private boolean stopped;
    private boolean closed;

    SharedSubscription(
            DeliveryContext context,
            InflightWindow window,
            SourceScheduler sources,
            SharedGroup group,
            Subscription wanted) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.group = group;
        this.wanted = wanted;
        this.ownMessages = new KeptMessages(context.loop.cache);
        this.removal =
                isStored() ? null : new GroupRemoval(context, this::mustLeaveGroup, this::removed, this::refused);
    }

    public ClientId client() {
        return context.receiver.id();
    }

    TopicFilter filter() {
        return wanted.filter();
    }

    private ClientId groupId() {
        return Objects.requireNonNull(GroupIds.of(filter()));
    }

    @Override
    public Qos qos() {
        return wanted.qos();
    }

    @Override
    public int window() {
        return context.receiver.window();
    }

    @Override
    public boolean isStored() {
        return context.writer.isStored();
    }

    SubscriptionOptions options() {
        return wanted.options();
    }

    boolean isSourceOf(Delivery delivery) {
        return delivery.source() instanceof Delivery.Queued queued
                && queued.queue().equals(context.loop.queues.queueOf(Objects.requireNonNull(filter().withoutGroup())));
    }

    /** Sets the QoS and the options for the following messages. */
    public void grant(Subscription subscription) {
        wanted = subscription;
    }

    /**
     * The messages of a new subscription wait until it is {@link #confirmed}.
     * See {@code SharedSubscriptionTest#sendsNothingBeforeTheSubAck}.
     */
    public void awaitConfirmation() {
        awaitsConfirmation = true;
    }

    /** The client knows that it has this subscription. */
    public void confirmed() {
        if (awaitsConfirmation) {
            awaitsConfirmation = false;
            sources.ready(this);
        }
    }

    @Override
    public void take(List<GroupMessage> messages) {
        context.execute(() -> taken(messages));
    }

    private void taken(List<GroupMessage> messages) {
        if (!awaited.isEmpty()) {
            messages.forEach(message -> awaited.remove(message.source()));
        }
        // The group has given these messages before it learnt of the UNSUBSCRIBE or the move. No connection would send
        // or return them otherwise (SharedSubscriptionTest#returnsAMessageThatComesAfterTheUnsubscribe,
        // SharedSubscriptionTest#returnsAMessageThatComesAfterItsDeparture).
        if ((stopped || departure != null) && !closed) {
            messages.forEach(message -> group.returned(this, message.source(), Reason.UNSENT));
        } else if (!closed) { // otherwise the group knows that the member has left
            if (removal == null) {
                ready(messages);
            } else {
                removal.add(messages);
            }
        }
    }

    private void ready(List<GroupMessage> messages) {
        waiting.addAll(messages);
        window.startTimeouts(); // other messages may fill the window
        sources.ready(this);
    }

    private boolean mustLeaveGroup(GroupMessage message) {
        return message.qos().min(wanted.qos()) == Qos.EXACTLY_ONCE;
    }

    /** The messages that had to leave the group have left it. */
    private void removed(List<GroupMessage> messages) {
        if (closed) {
            return; // those of QoS 2 end with the session [MQTT5-4.8.2-5]
        }
        messages.stream().filter(this::mustLeaveGroup).forEach(removed::add);
        ready(messages);
        if (stopped) {
            returnWaiting();
        }
    }

    private void refused(List<GroupMessage> messages) {
        if (!closed) {
            messages.forEach(message -> group.returned(this, message.source(), Reason.UNSENT));
            leaveIfIdle();
        }
    }

    @Override
    int deliver(int max) {
        stopReason = StopReason.IDLE;
        int delivered = 0;
        // After a move, the group gives new messages while the unsent ones are still being read. The new messages would
        // overtake them (SharedSubscriptionTest#newMessagesWaitForThoseThatAreReadAfterAMove).
        while (!waiting.isEmpty() && !awaitsConfirmation && unread.isEmpty() && !isRereading) {
            GroupMessage next = waiting.element();
            Message whole = next.content().get();
            boolean isRemoved = removed.contains(next);
            Qos qos = isRemoved ? Qos.EXACTLY_ONCE : next.qos().min(wanted.qos()); // [MQTT5-4.8.2-3]
            if (delivered == max || !context.output.isWritable()) {
                stopReason = StopReason.YIELDED;
                return delivered;
            } else if (qos == Qos.EXACTLY_ONCE && !isStored() && !isRemoved) {
                // The client has raised its QoS since the message came. A clean session may send a message with QoS 2
                // only after it has left the group, or another member could get it too. So it goes back
                // (SharedSubscriptionTest#aCleanSessionReturnsAWaitingMessageWhenItsQosRisesTo2).
                waiting.remove();
                group.returned(this, next.source(), Reason.UNSENT);
            } else if (next.content().isGone()) {
                removed.remove(waiting.remove());
                context.meters.expiredAtBroker.increment();
                group.done(this, next.source());
            } else if (whole != null && isOmitted(next, whole, qos)) {
                waiting.remove();
                group.returned(this, next.source(), Reason.TOO_LARGE);
            } else if (qos != Qos.AT_MOST_ONCE && window.room() == 0) {
                stopReason = StopReason.WINDOW_FULL;
                return delivered;
            } else if (whole == null) {
                isRereading = true;
                context.reread(next.content(), () -> {
                    isRereading = false;
                    sources.ready(this);
                });
            } else {
                waiting.remove();
                send(next, whole, qos);
                ownMessages.release(next.source());
                delivered++;
            }
        }
        leaveIfIdle();
        return delivered;
    }

    /** Reports an omission for the group, which ends the message if no other member takes it. */
    private boolean isOmitted(GroupMessage message, Message whole, Qos qos) {
        Omission why = context.omissions.check(
                whole, message.storedAtMillis(), message.expiresAtMillis(), qos, List.of(wanted.options()));
        if (why != null) {
            Delivery.Queued source = message.source();
            context.omissions.reportForGroup(
                    groupId(), OmittedMessages.single(source.queue(), source.broker(), source.place(), why));
        }
        return why != null;
    }

    private void send(GroupMessage message, Message whole, Qos qos) {
        if (qos == Qos.AT_MOST_ONCE) {
            write(message, whole, qos, 0);
            group.done(this, message.source());
            return;
        }
        Delivery delivery = window.addUnstored(qos, message.source());
        int packetId = delivery.packetId();
        if (qos == Qos.AT_LEAST_ONCE) {
            unacknowledged.put(packetId, message.source());
            write(message, whole, qos, packetId);
        } else if (!isStored()) {
            removed.remove(message);
            write(message, whole, qos, packetId);
            group.done(this, message.source());
        } else {
            // One write moves the message from the session of the group to this session, so after a crash exactly one
            // of them has it [MQTT5-4.8.2-4]. The client gets it only if that write has taken it
            // (SharedSubscriptionTest#doesNotSendAMessageOfQos2ThatItsWriteHasNotTaken).
            context.writer.add(message.taken(delivery));
            moving++;
            context.output.writeWhenMoved(outgoing(message, whole, qos, packetId), () -> isMoved(message, packetId));
        }
    }

    private void write(GroupMessage message, Message whole, Qos qos, int packetId) {
        context.output.write(outgoing(message, whole, qos, packetId));
    }

    private OutgoingMessage outgoing(GroupMessage message, Message whole, Qos qos, int packetId) {
        return OutgoingMessage.single(whole, qos, packetId, message.source(), List.of(wanted.options()));
    }

    /** Whether a message of QoS 2 belongs to this session now. Otherwise its group gives it to another member. */
    private boolean isMoved(GroupMessage message, int packetId) {
        moving--;
        boolean isMoved = context.writer.wasTaken(packetId);
        if (isMoved) {
            group.done(this, message.source());
        } else {
            window.cancel(packetId);
            group.returned(this, message.source(), Reason.UNSENT);
        }
        leaveIfIdle();
        return isMoved;
    }

    /** Returns false if the packet id has another source. */
    boolean completed(int packetId) {
        Delivery.Queued message = unacknowledged.remove(packetId);
        if (message != null) {
            // Even if it was given back: another member may not have got it yet
            // (SharedSubscriptionTest#aLateAcknowledgementEndsAMessageThatWasGivenBack).
            group.done(this, message);
            leaveIfIdle();
        }
        return message != null;
    }

    /** The group must not give a refused message to another member [MQTT5-4.8.2-6]. */
    void reportRefusal(int packetId, int reasonCode) {
        Delivery.Queued message = unacknowledged.get(packetId);
        if (message != null) {
            context.omissions.reportForGroup(groupId(), OmittedMessages.refused(message, reasonCode));
        }
    }

    /** The client does not acknowledge a message in time. Returns false if the packet id has another source. */
    boolean giveBack(int packetId) {
        Delivery.Queued message = unacknowledged.get(packetId);
        if (message != null) {
            group.returned(this, message, Reason.SILENT);
        }
        return message != null;
    }

    /** The client does not acknowledge a message in time, perhaps of another subscription. Others get what waits for it. */
    void stall() {
        // Also the messages that are not late yet, which another member would otherwise get behind newer messages
        // (SharedSubscriptionTest#aStalledMemberGivesAllMessagesBackInTheirOrderAndStartsAgainAtAnAcknowledgement).
        List.copyOf(unacknowledged.keySet()).forEach(this::giveBack);
        if (!stopped && departure == null && !waiting.isEmpty()) {
            stalled = true;
            group.stop(this);
            returnWaiting();
        }
    }

    /** The client has acknowledged a message. */
    void acknowledged() {
        if (stalled) {
            stalled = false;
            startIfFree();
        }
    }

    /** Messages that the member has are still sent: another member would get them behind later ones. */
    void pause() {
        if (!paused && !stopped) {
            paused = true;
            hasLastMessages = false;
            group.stop(this);
        }
    }

    @Override
    public boolean joinsStopped() {
        return paused;
    }

    @Override
    public void stopped() {
        context.execute(() -> hasLastMessages = true);
    }

    void proceed() {
        if (paused) {
            paused = false;
            startIfFree();
        }
    }

    /**
     * A stall and a pause can overlap. The end of one must not let the group give messages during the other.
     * See {@code SharedSubscriptionTest#anAcknowledgementDoesNotStartAStalledMemberThatIsAboutToMove}.
     */
    private void startIfFree() {
        if (!stalled && !paused && !stopped) {
            group.start(this);
        }
    }

    boolean isSettled() {
        return closed || !isMoving();
    }

    /**
     * Until the group has confirmed the pause, its messages may be on their way here, and would come after the
     * departure. See {@code SharedSubscriptionTest#aMoveWouldGiveMessagesBackUntilTheGroupHasConfirmedThePause}.
     */
    boolean wouldGiveBack() {
        return !closed && (stopped || (paused && !hasLastMessages));
    }

    /**
     * A stored session can take a message of QoS 2 only from the claim that gave it. After a move it therefore asks the
     * group for its unsent messages, and does not read them.
     * See {@code SharedSubscriptionTest#aStoredSessionWithQos2AsksItsGroupForTheUnsentMessagesOfAMove}.
     */
    private boolean needsClaimOfGroup() {
        return isStored() && qos() == Qos.EXACTLY_ONCE;
    }

    Set<Integer> unacknowledged() {
        return unacknowledged.keySet();
    }

    private boolean isIdle() {
        return unacknowledged.isEmpty() && waiting.isEmpty() && unread.isEmpty() && !isMoving();
    }

    /** What the next gateway needs; null if the client has unsubscribed. Nothing may be sent afterwards. */
    @Nullable
    GroupMove departure() {
        departure = stopped ? null : unanswered(context.loop.host.random().nextLong(1, Long.MAX_VALUE));
        return departure;
    }

    private GroupMove unanswered(long move) {
        if (!awaited.isEmpty() || (needsClaimOfGroup() && unread.isEmpty())) {
            waiting.forEach(each -> awaited.add(each.source()));
            waiting.clear();
        }
        List<GroupMove.Sent> sent = new ArrayList<>();
        unacknowledged.forEach((packetId, source) -> sent.add(new GroupMove.Sent(packetId, source)));
        List<GroupMove.Unsent> unsent = new ArrayList<>(unread);
        awaited.forEach(source -> unsent.add(new GroupMove.Unsent(source, false)));
        waiting.forEach(each -> unsent.add(new GroupMove.Unsent(each.source(), removed.contains(each))));
        return new GroupMove(filter(), move, sent, unsent);
    }

    /** Ends the subscription here, after its {@link #departure}. */
    void moves(Duration patience) {
        if (departure != null && !closed) {
            stopped = true;
            closed = true;
            ownMessages.close();
            waiting.clear();
            group.moves(this, kept(departure, needsClaimOfGroup()), patience, isMoving());
        }
    }

    /** Continues a subscription of another gateway. To be called before it joins its group. */
    void arrived(GroupMove move) {
        arrival = kept(move, needsClaimOfGroup());
        for (GroupMove.Sent sent : move.unacknowledged()) {
            unacknowledged.put(sent.packetId(), sent.source());
            Delivery delivery = new Delivery(sent.packetId(), Qos.AT_LEAST_ONCE, false, sent.source());
            window.inflight().restore(delivery);
            window.startTimeouts();
        }
        if (needsClaimOfGroup()) {
            move.unsent().forEach(each -> awaited.add(each.source()));
        } else if (!move.unsent().isEmpty()) {
            unread = move.unsent();
            context.execute(() -> read(context.loop.settings.retryMin()));
        }
    }

    private void read(Duration pause) {
        if (closed) {
            return;
        }
        List<CompletableFuture<Optional<GroupMessage>>> reads = unread.stream()
                .map(each -> Stages.invoke(() -> context.loop.queues.read(each.source()))
                        .thenApply(found -> found.map(stored -> keep(each, stored)))
                        .toCompletableFuture())
                .toList();
        context.call(
                () -> Stages.all(reads),
                all -> found(reads.stream().map(CompletableFuture::join).toList()),
                fault -> {
                    context.meters.readRetries.increment();
                    Future<?> _ = context.schedule(pause, () -> read(context.loop.nextRetry(pause)));
                });
    }

    /** @param stored for each unread message; empty if the broker has deleted it */
    private void found(List<Optional<GroupMessage>> stored) {
        if (closed) {
            return;
        }
        for (int i = unread.size() - 1; i >= 0; i--) {
            GroupMove.Unsent unsent = unread.get(i);
            stored.get(i).ifPresentOrElse(message -> putFirst(unsent, message), () -> {
                context.meters.expiredAtBroker.increment();
                group.done(this, unsent.source());
            });
        }
        unread = List.of();
        if (stopped) {
            returnWaiting();
        }
        ready(List.of());
    }

    private GroupMessage keep(GroupMove.Unsent unsent, StoredMessage stored) {
        // without the group's claim it could not be taken at QoS 2
        Qos qos = unsent.isRemoved() ? Qos.EXACTLY_ONCE : stored.message().qos().min(Qos.AT_LEAST_ONCE);
        return new GroupMessage(
                new Claim(groupId(), 0),
                0,
                qos,
                unsent.source(),
                ownMessages.keep(stored.message(), unsent.source()),
                Expiry.whileConnected(stored),
                false,
                stored.storedAtMillis());
    }

    private void putFirst(GroupMove.Unsent unsent, GroupMessage message) {
        waiting.addFirst(message);
        if (unsent.isRemoved()) {
            removed.add(message);
        }
    }

    @Override
    public @Nullable Kept arrival() {
        return arrival;
    }

    @Override
    public void holderLost() {
        context.execute(() -> {
            if (!closed) {
                group.keeps(this, kept(unanswered(Kept.NO_MOVE), !awaited.isEmpty()));
            }
        });
    }

    /** The client has unsubscribed. Messages in flight stay in flight [MQTT-3.10.4-3]. */
    public void stop() {
        if (!stopped) {
            stopped = true;
            group.stop(this);
            returnWaiting();
            confirmed(); // for messages that have left the group
            leaveIfIdle();
        }
    }

    /** Messages that have left the group stay. */
    private void returnWaiting() {
        List<GroupMessage> returned = new ArrayList<>(waiting);
        returned.removeIf(removed::contains);
        waiting.removeIf(message -> !removed.contains(message));
        if (removal != null) {
            returned.addAll(removal.giveUp());
        }
        returned.forEach(message -> group.returned(this, message.source(), Reason.UNSENT));
    }

    private boolean isMoving() {
        return moving > 0 || (removal != null && removal.isWriting());
    }

    /**
     * After an UNSUBSCRIBE, the member stays until its messages are answered. Otherwise the group would give them to
     * other members too.
     * See {@code SharedSubscriptionTest#leavesItsGroupOnlyWhenItsLastMessageIsAcknowledged_MQTT_3_10_4_3}.
     */
    private void leaveIfIdle() {
        if (stopped && !closed && isIdle()) {
            closed = true;
            ownMessages.close();
            group.leave(this, false);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        stop();
        if (!closed) {
            closed = true;
            ownMessages.close();
            removed.forEach(message -> group.done(this, message.source())); // [MQTT5-4.8.2-5]
            unread.stream().filter(GroupMove.Unsent::isRemoved).forEach(each -> group.done(this, each.source()));
            group.leave(this, isMoving());
        }
    }

    /** @param asksAgain whether the group must give the unsent messages again */
    private static Kept kept(GroupMove move, boolean asksAgain) {
        return new Kept(
                move.id(),
                Stream.concat(
                                move.unacknowledged().stream().map(GroupMove.Sent::source),
                                move.unsent().stream().map(GroupMove.Unsent::source))
                        .toList(),
                asksAgain ? move.unsent().stream().map(GroupMove.Unsent::source).toList() : List.of());
    }
}
