// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.backlog.CarriedRange;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.port.Receipts;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.internal.topic.ReplayPosition;
import org.apache.rocketmq.mqtt.common.model.ClientEvent.MessagesExpired;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.OmittedMessages;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.SessionState;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.LinkActivity;
import org.apache.rocketmq.mqtt.cs.SessionOwner;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AwaitedAck;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages of one session to its {@link Outlet}. The sources of messages are its subscriptions to light
 * queues, its retained messages, its shared subscriptions and its replays. A {@link SourceScheduler} gives them turns while the
 * outlet is writable and the {@link InflightWindow} has room.
 *
 * <p>This class starts, connects and ends these parts. Event loop only; ends with the session.
 */
public final class SessionDelivery {

    final DeliveryContext context;
    final InflightWindow window;
    final SourceScheduler sources;
    final SessionMerges merges;
    final OfferedMessages offered;
    final Collection<QueueSubscription> subscriptions = new CompactSet<>();
    final SharedSubscriptions shared = new SharedSubscriptions();
    private @Nullable RetainedSender retained;
    private @Nullable CarriedBacklog copies;
    private List<ReplaySource> replays = List.of();
    private List<KnownMessagesWait> waits = List.of();
    private boolean hasInputEnded;
    private boolean readsRetries;

    /** @param owner on the same event loop */
    public SessionDelivery(
            EventLoopDelivery loop, SessionOwner owner, Outlet outlet, Receiver receiver, SessionWriter writer) {
        this.context = new DeliveryContext(loop, owner, outlet, receiver, writer);
        this.window = new InflightWindow(context, shared, this::windowMoved, this::subscribeToRetries);
        this.sources = new SourceScheduler(context, window, this::endWaits);
        this.merges = new SessionMerges(context, window, sources, this::endWaitsSoon, this::onOffer);
        this.offered = new OfferedMessages(context, window, sources, merges);
    }

    private void onOffer(QueueSubscription subscription, Offer offer) {
        offered.offer(subscription, offer);
    }

    /** New messages wait for this PUBACK. With null, they wait for no PUBACK. */
    public void follow(@Nullable AwaitedAck ack) {
        context.output.awaitedAck = ack;
    }

    /** Until {@link #endAllowance}, the window is full after so many messages. To be called before the first one. */
    public void allowOnly(int messages) {
        window.allowOnly(messages);
    }

    public void endAllowance() {
        if (!context.isClosed()) {
            window.endAllowance();
        }
    }

    /** Whether the session waits for the log position of a message that it has sent. */
    public boolean awaitsPlaces() {
        return offered.awaitsPlaces();
    }

    /** See {@link SessionOutput#takeSentForeign}. */
    public @Nullable Duration takeSentForeign() {
        return context.output.takeSentForeign();
    }

    /** See {@link OfferedMessages#afterPlaces}. */
    public void afterPlaces(Consumer<List<SessionChange>> task) {
        offered.afterPlaces(task);
    }

    /**
     * The start of a new subscription. Its start point has taken some time, in which other subscriptions may have sent
     * messages behind it. The new subscription would repeat these, or send older ones after them.
     */
    public StartPoint behindSent(StartPoint from) {
        return merges.behindSent(from);
    }

    /** Delivers the messages of a queue from a start point on. */
    public QueueSubscription subscribe(QueueName queue, StartPoint from, Qos granted) {
        return resume(queue, from, null, granted);
    }

    /**
     * Continues the subscription of a resumed session.
     *
     * @param from where the last connection ended
     * @param absence its messages of QoS 0 are not delivered; null for a new subscription
     */
    public QueueSubscription resume(QueueName queue, StartPoint from, @Nullable Absence absence, Qos granted) {
        return resume(queue, from, Map.of(), absence, granted);
    }

    /** The same with the queue's {@link SessionState#knownEntries}. */
    public QueueSubscription resume(
            QueueName queue, StartPoint from, Map<String, KnownEntry> known, @Nullable Absence absence, Qos granted) {
        QueueSubscription subscription = new QueueSubscription(context, merges, queue, from, absence, granted);
        subscription.knownEntries = known;
        merges.add(subscription);
        if (copies != null) {
            copies.add(subscription);
        }
        attach(subscription);
        return subscription;
    }

    /** Sends the {@link Carried} copies before all else that waits. To be called when the other subscriptions are resumed. */
    public void resumeCarried(SessionState state, Absence absence) {
        CarriedRange range = CarriedRange.in(state, context.receiver.id());
        if (range != null && range.nextIn(state) >= range.to()) {
            range.removal().forEach(context.writer::add);
        } else if (range != null) {
            copies = new CarriedBacklog(context, merges, range, range.nextIn(state), absence, this::endCopies);
            subscriptions.forEach(copies::add);
            attach(copies.subscription);
        }
    }

    private void endCopies() {
        QueueSubscription ended = Objects.requireNonNull(copies).subscription;
        copies = null;
        unsubscribe(ended);
    }

    /** Continues to read the client's retry queue. Messages from before it connected again have no delay. */
    public void resumeRetries(StartPoint from, Absence absence, Map<String, Long> unwanted) {
        // The last connection has left copies on their way to the retry queue, although their messages are acknowledged
        // or still in flight. This connection skips them, and stores at its end which are left
        // (AckTimeoutsTest#theNextConnectionSkipsACopyThatWasOnItsWay).
        if (!unwanted.isEmpty()) {
            window.retries().inherit(unwanted);
            context.writer.add(SessionField.UNWANTED_COPIES.removal());
        }
        readRetries(from, absence);
    }

    /** Adds to the last changes of a connection what {@link #resumeRetries} needs. */
    public List<SessionChange> withUnwantedCopies(List<SessionChange> unwritten) {
        return readsRetries && context.writer.isStored()
                ? Stream.concat(unwritten.stream(), window.retries().unwanted()).toList()
                : unwritten;
    }

    private void subscribeToRetries() {
        if (!readsRetries) {
            StartPoint from = context.loop.queues.recentPoint();
            context.writer.queueStarted(readRetries(from, null).queue, from);
        }
    }

    private QueueSubscription readRetries(StartPoint from, @Nullable Absence absence) {
        QueueName queue = context.loop.queues.retryQueueOf(context.receiver.id());
        QueueSubscription subscription =
                new QueueSubscription(context, merges, queue, from, absence, Qos.AT_LEAST_ONCE);
        subscription.isOrdered = false;
        readsRetries = true;
        attach(subscription);
        return subscription;
    }

    private void attach(QueueSubscription subscription) {
        subscriptions.add(subscription);
        context.loop.attach(subscription);
        // A sender may hold a message for this queue that it has not offered. Its later offers would overtake that
        // message (OfferedMessagesTest#declinesIfASubscriptionIsNewerThanAnUnannouncedMessage).
        sources.noteChange();
        if (!subscription.isResumed()) {
            new ExpiryCheck(context).begin(subscription);
        }
    }

    /**
     * An UNSUBSCRIBE is being stored. If that write is lost, the next connection has the subscription again. Had it
     * stopped at once, its messages would then come after later messages of other filters. So it delivers until
     * {@link #unsubscribe}, but stores nothing further and sends no retained messages.
     * See {@code MetadataOutageTest#aSubscriptionDeliversUntilItsEndIsStored}.
     */
    public void beginEnd(QueueSubscription subscription) {
        subscription.isEnding = true;
        if (retained != null) {
            retained.stop(subscription);
        }
    }

    /** Ends a subscription. Its messages in flight stay in flight [MQTT-3.10.4-3]. */
    public void unsubscribe(QueueSubscription subscription) {
        if (subscriptions.remove(subscription)) {
            context.loop.detach(subscription);
            subscription.forgetLostProgress();
            subscription.close();
            if (retained != null) {
                retained.stop(subscription);
            }
            merges.remove(subscription);
            if (copies != null) {
                copies.remove(subscription);
            }
            if (window.reserved != null) {
                window.reserved.unsubscribed(subscription.queue);
            }
        }
    }

    /** Resumed subscriptions skip what earlier connections were sent beyond their positions. New ones start behind it. */
    public void skipSent(SessionState state) {
        Set<QueueName> used = new HashSet<>(state.sentAhead().keySet());
        for (Delivery delivery : state.inflight()) {
            if (delivery.source() instanceof Delivery.Queued queued) {
                used.add(queued.queue());
            }
        }
        boolean hasHadLoss = state.positions().keySet().stream().anyMatch(SessionField::isLost);
        for (QueueSubscription subscription : subscriptions) {
            if (hasHadLoss && subscription.lostProgress == null) {
                subscription.lostProgress = LostProgress.storedIn(state, subscription.queue);
            }
            merges.sentEarlier(state.positions().getOrDefault(subscription.queue, StartPoint.EARLIEST));
            // The state searches all messages in flight for each call, which a large session cannot afford for each
            // queue.
            if (used.contains(subscription.queue)) {
                state.sentAhead(subscription.queue).forEach((broker, sent) -> {
                    sent.forEach(subscription.at(broker)::sentAlready);
                    sent.forEach(position -> merges.sentEarlier(broker, position + 1));
                });
            }
        }
    }

    /** Lets a client's stored session have a {@link ReservedId}, which it uses while the test passes. */
    public void reserveIdsWhile(BooleanSupplier isAllowed) {
        window.mayReserve = isAllowed;
    }

    /** Lets a client's stored session give up a PUBREL: see {@link RepeatedReleases}. To be called before all else is resumed. */
    public void resumeReleases(SessionState state) {
        window.resumeReleases(state);
    }

    /** See {@link RepeatedReleases#inputEnded}. */
    public boolean inputEnded(boolean isBroken, Duration keepAlive) {
        hasInputEnded = true;
        return window.releases != null && window.releases.inputEnded(isBroken, keepAlive);
    }

    /** Adds to the last changes of a connection what {@link #resumeReleases} needs. To be called once. */
    public List<SessionChange> withReleases(List<SessionChange> unwritten) {
        return window.releases == null
                ? unwritten
                : Stream.concat(unwritten.stream(), window.releases.lastChanges().stream())
                        .toList();
    }

    /** To be called when the subscriptions are resumed. */
    public void resumeReservedId(SessionState state, Absence absence) {
        ReservedId reserved = SessionField.RESERVED_ID.isIn(state) ? window.reserved() : null;
        if (reserved != null) {
            reserved.inherit(
                    state,
                    absence,
                    subscriptions.stream().map(each -> each.queue).toList());
        }
    }

    /** Counts, logs and reports the messages of the resumed subscriptions that brokers have deleted meanwhile. */
    public void countExpired(SessionState state, Consumer<MessagesExpired> listener) {
        subscriptions.forEach(each -> new ExpiryCheck(context).resume(each, state, listener));
    }

    /**
     * Adds to the last changes of the session its known entries, the end of its reserved id, and what
     * {@link #countExpired} needs. To be called before {@link #close}.
     */
    public List<SessionChange> withOffsets(List<SessionChange> unwritten) {
        List<SessionChange> offsets = new ExpiryCheck(context).lastChanges(subscriptions);
        for (String broker : context.loop.queues.recentPoint().marks().keySet()) {
            subscriptions.forEach(each -> each.storeKnownEntry(broker, offsets::add));
        }
        if (window.reserved != null) {
            offsets.addAll(window.reserved.cancel());
        }
        return offsets.isEmpty()
                ? unwritten
                : Stream.concat(unwritten.stream(), offsets.stream()).toList();
    }

    /**
     * Sends the messages again that were in flight when the client's last connection ended. New messages wait.
     *
     * @param deliveries in the order in which they were first sent
     */
    public void resume(List<Delivery> deliveries) {
        resume(deliveries, () -> {});
    }

    /** @param onSent called when all that can be read are sent again */
    public void resume(List<Delivery> deliveries, Runnable onSent) {
        if (deliveries.isEmpty()) {
            onSent.run();
        } else {
            sources.pause();
            window.resume(deliveries, resentOptions(), () -> {
                sources.resume();
                onSent.run();
                endWaitsSoon();
            });
        }
    }

    ResentOptions resentOptions() {
        return new ResentOptions(subscriptions, merges, () -> replays, shared);
    }

    /** Gets a share of a group's messages. {@link SharedGroup} must then give them to the result. */
    public SharedSubscription share(SharedGroup group, Subscription wanted) {
        return shared.add(new SharedSubscription(context, window, sources, group, wanted));
    }

    /** The caller opens or resumes the result. */
    public ReplaySource replay(Subscription wanted, ReplayPosition from) {
        ReplaySource replay = new ReplaySource(context, window, sources, wanted, from);
        replays = Stream.concat(replays.stream(), Stream.of(replay)).toList();
        return replay;
    }

    /** Its messages in flight stay in flight [MQTT-3.10.4-3]. */
    public void endReplay(ReplaySource replay) {
        replay.close();
        replays = replays.stream().filter(each -> each != replay).toList();
    }

    /** Prepares to read the retained messages for one SUBSCRIBE, whose start points are known. */
    public RetainedSender.Prefetch prefetchRetained(RetainedStore store) {
        return retained().new Prefetch(store);
    }

    /** Sends the retained messages that earlier connections were not sent. To be called when all else is resumed. */
    public void resumeRetained(SessionState state, RetainedStore store) {
        Map<QueueName, RetainedPosition> positions = RetainedPosition.allIn(state);
        if (!positions.isEmpty()) {
            retained().resume(subscriptions, positions, store, task -> afterKnownMessages(task, () -> true));
        }
    }

    RetainedSender retained() {
        if (retained == null) {
            retained = new RetainedSender(context, window, sources);
        }
        return retained;
    }

    /**
     * Frees an unused {@link RetainedSender}: most filters have no retained message, and most clients subscribe once.
     */
    public void subscribesAnswered() {
        retained = retained == null || retained.isUnused() ? null : retained;
    }

    /** Whether retained messages of an answered SUBSCRIBE are not sent yet. */
    private boolean hasRetainedToSend() {
        return retained != null && retained.hasQueries();
    }

    /**
     * Whether retained messages are not sent yet, and a PUBLISH of the client should wait for them. It does not while
     * the metadata is silent, because clients continue without it.
     * See {@code PacketOrderTest#aPublishIsStoredWhileRetainedMessagesWaitForTheMetadata}.
     */
    public boolean sendsRetainedSoon() {
        return retained != null && retained.hasQueries() && !retained.isStoreSilent();
    }

    /** How long retained messages of a subscription have waited for their store; null if none does, or the client has no room. */
    public @Nullable Duration retainedWait(QueueSubscription subscription) {
        return retained == null || window.room() == 0 || context.output.isCongested()
                ? null
                : retained.waitForStore(subscription);
    }

    /**
     * A quick estimate of the unread messages, for rates and to choose the sessions that are worth a count. Operators get
     * {@link DeliveryReport#unread} instead.
     */
    public long backlog() {
        long messages = 0; // not a stream: the charts ask each session
        for (QueueSubscription each : subscriptions) {
            messages += each.backlog();
        }
        return messages;
    }

    /** The message that an acknowledgement with this packet id must match; null if there is none. */
    public @Nullable Delivery inFlight(int packetId) {
        return window.get(packetId);
    }

    /** The client answers a message in flight with an error code. To be called before the message leaves the window. */
    public void reportRefusal(int packetId, int reasonCode) {
        Delivery refused = window.get(packetId);
        context.receipts.answered(packetId, refused, Receipts.Outcome.refused(reasonCode));
        // The report names a log position. An offered message gets its report when it has a position.
        if (InflightWindow.isUnplaced(refused)) {
            offered.acknowledged(packetId, reasonCode);
        } else if (refused != null && !refused.released() && refused.source() instanceof Delivery.Queued message) {
            context.omissions.report(OmittedMessages.refused(message, reasonCode));
            shared.reportRefusal(packetId, reasonCode);
        }
    }

    /** The caller has checked that an acknowledgement matches {@link #inFlight}. */
    public void pubAck(int packetId) {
        context.receipts.answered(packetId, window.get(packetId), Receipts.Outcome.ACKNOWLEDGED);
        offered.acknowledged(packetId, 0);
        window.pubAck(packetId);
    }

    /**
     * Handles a PUBREC. An unexpected one is answered too.
     *
     * @param sendPubRel called when the PUBREC is stored, so that the message will not be sent again
     */
    public void pubRec(int packetId, Runnable sendPubRel) {
        context.receipts.answered(packetId, window.get(packetId), Receipts.Outcome.ACKNOWLEDGED);
        window.pubRec(packetId, sendPubRel);
    }

    /** A message in flight is not sent again, also by the next connection. It stays in the window until {@link #pubComp}. */
    public void release(int packetId) {
        window.release(packetId);
    }

    /** Also for a PUBREC that refuses the message, which ends the exchange [MQTT5-4.3.3-4]. */
    public void pubComp(int packetId) {
        window.pubComp(packetId);
    }

    private void windowMoved() {
        window.proceedAhead();
        sources.windowMoved();
    }

    /** Tells a slow receiver from a dead link, and both from a receiver that ignores a message. */
    public void noticed(LinkActivity activity) {
        window.noticed(activity);
    }

    /** The outlet takes no messages now, so nothing may wait until they are sent. */
    public void blocked() {
        endWaitsSoon();
    }

    /** The outlet may take the messages of further brokers. */
    public void brokersChanged() {
        merges.mergeAgain();
    }

    /** The outlet may be writable again. */
    public void writabilityChanged() {
        window.writabilityChanged();
        sources.schedule();
    }

    /**
     * Runs a task when the messages that the gateway knows now are sent, or the client takes no further ones, or after a
     * short time, so the task has to check what was passed. It does not run if the session ends before.
     */
    public void afterKnownMessages(Runnable task) {
        afterKnownMessages(task, () -> false);
    }

    /** Waits for slow brokers and for {@linkplain #awaitsRecord records} as long as the messages are wanted. */
    public void afterKnownMessages(Runnable task, BooleanSupplier areWanted) {
        await(new KnownMessagesWait(context.loop.queues.recentPoint(), task), areWanted);
    }

    /**
     * Runs a task when the messages of an absence are sent, as far as they are at working brokers. They need no route
     * if the end of the absence is known.
     *
     * @param holdsPubAck whether a PUBACK waits for the task. One batch can have the end of the backlog and the answer
     *     to the acknowledged message, which would then overtake the PUBACK. So the task runs before the first newer
     *     message. See {@code AnswerHoldTest#thePubAckOfAResumedSessionComesBetweenItsBacklogAndTheAnswer}.
     */
    public void afterAbsence(Absence absence, Runnable task, BooleanSupplier hasMetadata, BooleanSupplier holdsPubAck) {
        Map<String, Long> ends = new HashMap<>(absence.memory().end().marks());
        ends.keySet().removeIf(context.loop.queues::hasFailed);
        // A slow broker has not told its end in time. The last end that the gateway has heard takes its place.
        ends.replaceAll((broker, end) ->
                end == StartPoint.UNKNOWN ? context.loop.queues.recentPoint().at(broker) + 1 : end);
        KnownMessagesWait wait = new KnownMessagesWait(new StartPoint(ends), () -> {
            context.output.beforeSend = null;
            task.run();
        });
        context.output.beforeSend = source -> {
            if (holdsPubAck.getAsBoolean() && followsAllBefore(source, wait.known)) {
                wait.end();
            }
        };
        await(wait, hasMetadata);
    }

    /**
     * Whether a message shows that the messages before a point are sent. Only ordered subscriptions send the messages
     * of a broker in the order of its log; retries, replays and groups do not. A broker that has failed is not in the
     * point, and shows nothing.
     * See {@code KnownMessagesWaitTest#aNewMessageOfABrokerThatHasFailedSaysNothingOfTheBacklog}.
     */
    private boolean followsAllBefore(Delivery.Source source, StartPoint point) {
        return source instanceof Delivery.Queued queued
                && point.marks().containsKey(queued.broker())
                && queued.place() >= point.at(queued.broker())
                && subscriptions.stream().anyMatch(each -> each.isOrdered && each.queue.equals(queued.queue()));
    }

    private void await(KnownMessagesWait wait, BooleanSupplier areWanted) {
        if (isOver(wait)) {
            wait.end();
        } else if (!context.isClosed()) {
            waits = Stream.concat(waits.stream().filter(each -> !each.isOver()), Stream.of(wait))
                    .toList();
            // A check ends the wait unless there is a reason to go on, so that a broker that has failed cannot hold up
            // the packets of the client for ever (KnownMessagesWaitTest#endsAtTheNextCheckIfTheMessagesAreNotWanted).
            wait.start(
                    context,
                    known -> !isOver(wait)
                            && (mustBeSilent() || (expectsMessagesBefore(known) && areWanted.getAsBoolean())));
        }
    }

    /**
     * A PUBREL was sent alone, and the client may have stopped reading at it. A SUBACK would stay unread, and turn the
     * close of the client into a reset, which does not count against that PUBREL. So answers wait until the probe or
     * the input has ended. See {@code RepeatedReleasesTest#aClientThatClosesLateIsNotLockedOut}.
     */
    private boolean mustBeSilent() {
        return window.holdsReleases() && !hasInputEnded;
    }

    /**
     * A wait is also over when the window or the socket is full. The client may be waiting for the answer before it
     * acknowledges or reads, so both sides would wait for ever.
     */
    private boolean isOver(KnownMessagesWait wait) {
        // A message of QoS 2 has left its queue, but is not sent before its record
        // (KnownMessagesWaitTest#waitsForTheRecordOfAMessageHoweverLongThatTakes). A resumed window is full before the
        // client has got its messages (OrderAcrossQueuesTest#sendsAFullWindowAgainBeforeTheFirstSubAck).
        boolean isSent = !context.output.isWaiting()
                && !window.readsResends()
                && (window.room() == 0 || (!hasRetainedToSend() && !awaitsCopies() && merges.haveReached(wait.known)));
        return !context.isClosed() && (isSent || context.output.isCongested());
    }

    /**
     * Whether the wait goes on after a check. Retained messages, and the messages of a broker that has failed, must not
     * hold up the packets of the client.
     */
    private boolean expectsMessagesBefore(StartPoint known) {
        return awaitsRecord()
                || ((copies != null && awaitsCopies()) ? copies.isReadable() : merges.expectMessagesBefore(known));
    }

    private boolean awaitsCopies() {
        return copies != null && copies.holdsBack();
    }

    /** Whether all messages wait until the metadata has recorded one of them. */
    public boolean awaitsRecord() {
        return context.output.isWaiting();
    }

    private void endWaitsSoon() {
        if (!waits.isEmpty()) {
            context.execute(this::endWaits);
        }
    }

    private void endWaits() {
        if (!waits.isEmpty()) {
            waits.stream().filter(this::isOver).toList().forEach(KnownMessagesWait::end);
            waits = waits.stream().filter(each -> !each.isOver()).toList();
        }
    }

    public void close() {
        assert context.loop.executor.inEventLoop();
        context.output.close();
        sources.close();
        subscriptions.forEach(QueueSubscription::close);
        Slices.forEach(context.owner, List.copyOf(subscriptions).iterator(), context.loop::detach, () -> {});
        subscriptions.clear();
        merges.close();
        if (copies != null) {
            copies.close();
        }
        waits.forEach(KnownMessagesWait::cancel);
        replays.forEach(ReplaySource::close);
        // The unacknowledged messages end with a clean session, and their receipts say so. A stored session repeats
        // them, and a group gives them to another member.
        if (!context.writer.isStored() && !shared.isActive()) {
            context.receipts.giveUp();
        }
        shared.close();
        if (retained != null) {
            retained.close();
        }
        window.close();
    }
}
