// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.cs.Timers;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.apache.rocketmq.mqtt.cs.deliver.position.PositionHeap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages that the subscriptions of a session have at one broker in the order of its log, which is that of
 * each publisher [MQTT-4.6.0-5]. A message waits while another queue may have an earlier one that is not read yet. One
 * behind a {@linkplain LightQueues#cuts cut} also waits for those before it at the other brokers. A failure moves topics
 * without a cut, so the backlogs of several brokers are merged by the times at which they were stored. For the time of a
 * restart, a topic that has moved also waits for the broker that cannot be read: see {@link RestartWait}.
 *
 * <p>Only the earliest queue is asked for each message. The positions of the others are kept in a heap until they
 * {@linkplain #changed change}, so idle queues cost nothing. Event loop only; ends with the session.
 */
final class BrokerMerge extends QueueDelivery.Merge {

    /**
     * How long a message waits without progress: for an unreadable queue if their broker has failed, at a cut if the
     * other broker refuses pulls, and for the backlog of another broker. In all other cases it goes on waiting.
     */
    static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(BrokerMerge.class);
    /** A message that is this old belongs to a backlog. */
    private static final long BACKLOG_MILLIS = 1_000;

    private static final int MAX_FETCHES = 8;
    private static final int MAX_CHECKS = 128;

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;

    /** Null for a retry queue, which has no order. */
    private final @Nullable Session session;

    private final Collection<QueueDelivery> queues = new CompactSet<>();

    /** All queues except the earliest. */
    private final PositionHeap<QueueDelivery> byPosition = new PositionHeap<>();

    /** The same for the messages that can be sent while the window is full. */
    private final PositionHeap<QueueDelivery> byPositionAtMostOnce = new PositionHeap<>();

    /** Queues that must fetch to learn the position of their next message. */
    private final Set<QueueDelivery> toFetch = new LinkedHashSet<>(0);

    /** Queues that fetch, or have fetched since the last {@link #deliver} ended. */
    private final List<QueueDelivery> fetching = new ArrayList<>(0);

    /** The queue that had the earliest message last time. It usually has the next one, too. */
    private @Nullable QueueDelivery earliest;

    /** The in-flight window is full, but messages of QoS 0 do not need it. */
    private boolean isWindowFull;

    /** Whether the next message waits for another queue or another broker. */
    private boolean isWaiting;

    /** The broker has indexed its log up to here. Only kept while a queue lacks its route. */
    private long indexedEnd;

    /** The cut at which the next message waits for other brokers. */
    private @Nullable StartPoint awaitedCut;

    private @Nullable StartPoint passedCut;
    /** When the message was stored that was last found to be the next. No further one is older. */
    private long nextStoredAtMillis;
    /** Whether that message is recent, and so not part of a backlog. */
    private boolean isLive;
    /** Whether that message waits for the backlog of another broker. */
    private boolean awaitsBacklog;
    /** The other brokers do not wait for this one until it has a message. */
    private boolean isStuck;

    /** Null unless a broker has lately failed. */
    private @Nullable RestartWait restart;

    private boolean isChecking;
    private boolean isQosChanged;
    /** Whether a message was sent or skipped since the timer began, here or at a broker that this merge waits for. */
    private boolean hasAdvanced;

    private @Nullable Future<?> timer;

    /** What a merge needs to know of the rest of its session, above all of the other brokers. */
    interface Session {
        /** See {@link QueueDelivery.Merge#overlapping}. */
        List<QueueDelivery> overlappingAt(String broker, SubscriptionTerms subscription, StoredMessage message);

        /** The latest of the {@link LightQueues#cuts} that is not behind a log position; null if there is none. */
        @Nullable
        StartPoint cutBefore(String broker, long position);

        /**
         * Whether all subscriptions have passed the messages before a cut, at the other brokers that have not failed.
         */
        boolean haveReachedElsewhere(String broker, StartPoint cut);

        /** Stops waiting at a cut for the unreadable queues of the other brokers that refuse pulls. */
        void giveUpRefusedBefore(String broker, StartPoint cut);

        /** Creates the merges of the other brokers that are still being asked for a backlog. */
        void openBacklogsElsewhere(String broker);

        /** Whether another broker that can be read may have older messages of a backlog. */
        boolean haveBacklogElsewhere(String broker, long storedAtMillis, boolean isLive);

        /** Whether a broker may have an older message for the session, also if it cannot be read now. */
        boolean mayHaveOlderAt(String broker, long storedAtMillis);

        /** Stops waiting for the backlogs of other brokers, which make no progress. */
        void giveUpBacklogsElsewhere(String broker, long storedAtMillis);

        /** A merge has had its turn, and others may have waited for it. */
        void afterTurn(boolean hasDelivered);
    }

    BrokerMerge(
            DeliveryContext context,
            InflightWindow window,
            SourceScheduler sources,
            String broker,
            @Nullable Session session) {
        super(broker);
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.session = session;
    }

    void add(QueueDelivery queue) {
        queues.add(queue);
        changed(queue);
    }

    @Override
    void changed(QueueDelivery queue) {
        if (queue != earliest) {
            byPosition.markOutdated(queue.entry);
            byPositionAtMostOnce.markOutdated(queue.entryAtMostOnce);
        }
    }

    @Override
    void ready() {
        sources.ready(this);
    }

    @Override
    boolean recordsAhead() {
        return true;
    }

    @Override
    boolean mayHaveMessages() {
        return !hasReached(Cursor.NONE);
    }

    @Override
    int room() {
        return sources.room();
    }

    @Override
    void advanced() {
        hasAdvanced = true;
    }

    @Override
    List<QueueDelivery> overlapping(QueueDelivery queue, StoredMessage message) {
        return session == null ? List.of() : session.overlappingAt(broker, queue.subscription, message);
    }

    /** The subscriptions have changed, and with them the QoS of messages. */
    void qosChanged() {
        isQosChanged = true;
    }

    @Override
    int deliver(int max) {
        InflightResender resender = window.resender();
        // A message that was in flight on the last connection could not be read from this broker yet. New messages of
        // the broker would overtake it [MQTT-4.6.0-5] (PersistentSessionTest#oneFailedReadChangesNoOrder).
        if (resender != null && resender.awaitsRead(broker)) {
            resender.wakeAfterAttempt(this, this::ready);
            stopReason = StopReason.IDLE;
            return 0;
        }
        int delivered = 0;
        // The heap for a full window depends on the QoS of each next message, which a SUBSCRIBE can change without any
        // news from the queue (BrokerMergeTest#aMessageWhoseQosIsLoweredPassesAFullWindow).
        if (isQosChanged) {
            isQosChanged = false;
            update(false).forEach(this::changed);
        }
        isWindowFull = false;
        stopReason = StopReason.YIELDED;
        while (stopReason == StopReason.YIELDED && delivered < max && context.output.isWritable()) {
            // A named queue that reads ahead wants messages only from the brokers of which it has no next message
            // (BrokerMergeTest#waitsForNoBacklogThatTheOutletDoesNotTake).
            if (!context.output.takesFrom(broker)) {
                stopReason = StopReason.IDLE;
                break;
            }
            StoredMessage next = chooseNext();
            QueueDelivery source = earliest;
            QueueDelivery.Result result = next == null || source == null ? null : source.deliver(next);
            if (result == QueueDelivery.Result.SENT
                    || result == QueueDelivery.Result.SKIPPED
                    || result == QueueDelivery.Result.WITHHELD) {
                delivered += result == QueueDelivery.Result.SKIPPED ? 0 : 1;
                hasAdvanced = true;
            } else if (result == QueueDelivery.Result.DELAYED) {
                stopReason = StopReason.IDLE;
            } else if (!isWindowFull && room() == 0) {
                // The loop chooses again, now only among the messages of QoS 0, which need no room
                // (OrderAcrossQueuesTest#sendsQos0WhileAnotherFilterWaitsForTheWindow).
                isWindowFull = true;
            } else if (!fetch()) {
                // Nothing can be sent, and no fetch was answered at once.
                stopReason = isAnyBlocked() ? StopReason.WINDOW_FULL : StopReason.IDLE;
            }
        }
        if (!fetching.isEmpty()) {
            fetching.removeIf(queue -> !queue.isReading());
        }
        if (session != null) {
            session.afterTurn(delivered > 0);
        }
        return delivered;
    }

    /** Finds the {@link #earliest} queue, and returns its next message; null if there is none, or it must wait. */
    private @Nullable StoredMessage chooseNext() {
        // A message of QoS 0 may pass a full window, while the wait of the earlier ones goes on.
        if (restart != null && !isWindowFull) {
            restart.end();
        }
        while (true) {
            QueueDelivery first = earliest;
            // With a full window, a queue without a position has nothing that could be sent. Its next message needs
            // room, and would hold up the messages of QoS 0 in the other queues
            // (BrokerMergeTest#aMessageOfQos0WakesAMergeThatWaitsForTheWindow).
            StoredMessage next =
                    first == null || (isWindowFull && seekPosition(first) == Cursor.NONE) ? null : first.seekNext();
            // A publisher has sent m1 to queue A, and then m2 to queue B. A has reported its change before B could show
            // m2, but that report may still wait for the event loop. So the merge takes m2 first, and only then looks
            // at the other queues. In the opposite order it could miss m1, and send m2 first
            // (OrderAcrossQueuesTest#doesNotLookAtIdleQueuesAndStillWaitsForThem).
            context.loop.applyChanges();
            PositionHeap<QueueDelivery> others = update(isWindowFull);
            PositionHeap.Entry<QueueDelivery> second = others.first();
            long limit = second == null ? Cursor.NONE : second.position();
            boolean isPaused = first != null && first.subscription.isPaused();
            // A paused queue keeps its place in the order, but sends nothing: its SUBACK or its retained messages come
            // first (BrokerMergeTest#aSubscriptionWithoutItsSubAckKeepsAMessageThatItsRetainedListMayLack).
            if (first != null && next != null && next.commitLogOffset() <= limit && !isPaused) {
                // If the message must wait, the timer finds out whether the other broker fails meanwhile.
                setWaiting(awaitOtherBrokers(first, next));
                return isWaiting ? null : next;
            }
            if (second != null && (first == null || limit < seekPosition(first))) {
                setEarliest(second.queue);
            } else if (second != null && seekPosition(second.queue) != limit) {
                // The position of the other queue has risen, which the heap is not told. The message would otherwise
                // wait for a position that no message has
                // (BrokerMergeTest#anEarlyMessageDoesNotWaitForAPositionThatHasRisen).
                changed(second.queue);
            } else if (first != null
                    && next != null
                    && first.subscription.maySkip(next.message())
                    && others.anyMatch(each -> each.subscription.isConfirmed())) {
                // The earliest message belongs to a new subscription. Its SUBACK can take as long as the lease of a
                // dead gateway, and the confirmed filters would wait all that time. So the message is dropped
                // (BrokerMergeTest#aSubscriptionWithoutItsSubAckHoldsUpNoOther). If no confirmed filter waits, it is
                // kept (BrokerMergeTest#aNewSubscriptionSkipsNothingForAnotherNewOne).
                first.skip(next);
            } else {
                // Another queue has a message, and the earliest queue has yet to read its own. A pause ends by itself,
                // and needs no timer. At a broker that has failed, the timer would give up the paused queue, and later
                // messages would overtake it (BrokerMergeTest#aPausedQueueIsNotGivenUp).
                setWaiting(second != null && !isPaused);
                if (second != null && first != null && (first.lacksRoute() || second.queue.lacksRoute())) {
                    checkUnrouted();
                }
                return null;
            }
        }
    }

    /** Notes for which other brokers the next message must wait. Returns whether it waits. */
    private boolean awaitOtherBrokers(QueueDelivery source, StoredMessage next) {
        awaitedCut = unreachedCutBefore(next.commitLogOffset());
        // Messages of QoS 0 that pass a full window do not wait for a backlog, which may itself wait for the window
        // (BrokerMergeTest#qos0PassesAFullWindowAlsoIfAnotherBrokerHasABacklog).
        if (isWindowFull || session == null) {
            return awaitedCut != null;
        }
        nextStoredAtMillis = next.storedAtMillis();
        // A message of the absence belongs to a backlog, even if the client was away for less than a second
        // (BrokerMergeTest#aRecentMessageOfTheAbsenceBelongsToABacklog).
        isLive = context.loop.scheduler.nowMillis() - nextStoredAtMillis < BACKLOG_MILLIS
                && !source.subscription.askIfOfAbsence(next, broker);
        // The other brokers may have given up this backlog. It moves again, so they wait for it again
        // (BrokerMergeTest#waitsAgainForABrokerWhoseBacklogWasGivenUpAndHasMovedSince).
        isStuck = false;
        boolean awaitsRestart = awaitedCut == null && findRestart(session, source, next);
        awaitsBacklog = awaitedCut == null && !awaitsRestart && findBacklogElsewhere(session);
        return awaitedCut != null || awaitsRestart || awaitsBacklog;
    }

    /**
     * A valve was away for {@code open}, its broker restarts, and {@code close} goes to this broker. Returns whether such a
     * message must wait. See {@code RestartOrderTest}.
     */
    private boolean findRestart(Session all, QueueDelivery source, StoredMessage next) {
        String home = context.loop.queues.movedFrom(broker, next.message());
        return home != null
                && !source.subscription.skipsAbsenceAt(home, next.message())
                && all.mayHaveOlderAt(home, next.storedAtMillis())
                && restart().begin(home, next);
    }

    private RestartWait restart() {
        if (restart == null) {
            restart = new RestartWait(context, queues, this::ready);
        }
        return restart;
    }

    /** The broker for which the next message waits because it restarts; null if there is none. */
    @Nullable
    String awaitedRestart() {
        return restart == null ? null : restart.awaited();
    }

    /** Returns whether another broker may have a message that is older than the next one here. */
    private boolean findBacklogElsewhere(Session all) {
        if (!isLive) {
            all.openBacklogsElsewhere(broker);
        }
        return all.haveBacklogElsewhere(broker, nextStoredAtMillis, isLive);
    }

    /**
     * Whether a message of another broker must wait for this broker. A failure has moved a topic from this broker to
     * the other one. A session that is behind has messages of that topic at both, and only their times tell the order.
     * See {@code BrokerMergeTest#mergesTheBacklogsOfTwoBrokersByTime}.
     *
     * <p>Two live messages do not wait for each other, or each message would depend on the slowest broker.
     * See {@code BrokerMergeTest#aLiveMessageWaitsForABacklogButNotForAnotherLiveOne}. A merge that waits at a cut is
     * not awaited, or the two merges would wait for each other.
     * See {@code BrokerMergeTest#aMessageBeforeACutDoesNotWaitForAnOlderOneBehindIt}.
     */
    boolean mayHaveOlder(long storedAtMillis, boolean isOtherLive) {
        // A backlog that was given up holds up no other broker (BrokerMergeTest#givesUpABacklogThatMakesNoProgress).
        return !(isLive && isOtherLive) && !isStuck && expectsOlder(storedAtMillis);
    }

    /** Whether a message is expected here that may be older than a time, however long it takes. */
    boolean expectsOlder(long storedAtMillis) {
        return nextStoredAtMillis < storedAtMillis
                && !waitsAtCut()
                && mayHaveMessages()
                // A queue that only lacks its route has a position too, but no known message
                // (BrokerMergeTest#waitsForNoBrokerAtWhichAQueueOnlyLacksItsRoute). The earliest queue is the likeliest
                // to expect messages.
                && ((earliest != null && earliest.expectsMessages())
                        || queues.stream().anyMatch(QueueDelivery::expectsMessages));
    }

    /**
     * This merge waits at a cut, and the asking merge may have reached that cut in its present turn. This merge is told
     * only after the turn. If it still counted as waiting, the rest of that turn would overtake its older messages.
     * See {@code BrokerMergeTest#aBacklogBehindACutPrecedesNewerMessagesOfTheBrokerThatReachesTheCut}.
     */
    private boolean waitsAtCut() {
        return awaitedCut != null && session != null && !session.haveReachedElsewhere(broker, awaitedCut);
    }

    void markStuck() {
        isStuck = true;
        context.meters.orderGivenUp.increment();
    }

    /**
     * A planned change has moved topics to this broker, and their older messages are before the cut at other brokers.
     * Returns that cut if the session has yet to send those messages; otherwise null.
     * See {@code OrderAcrossBrokersTest#waitsForABrokerThatIsOnlySlow}.
     */
    @SuppressWarnings("ReferenceEquality") // an equal cut only costs a second check
    private @Nullable StartPoint unreachedCutBefore(long position) {
        StartPoint cut = session == null ? null : session.cutBefore(broker, position);
        if (session == null || cut == null || cut == passedCut) {
            return null;
        }
        if (!session.haveReachedElsewhere(broker, cut)) {
            return cut;
        }
        passedCut = cut;
        return null;
    }

    /**
     * A merge of the session has had its turn. Nothing but its timer would wake a merge that waits for the backlog of
     * another broker, or at a cut. See {@code BrokerMergeTest#mergesTheBacklogsOfTwoBrokersByTime}.
     * See {@code BrokerMergeTest#aMessageBeforeACutDoesNotWaitForAnOlderOneBehindIt}.
     */
    void continueAfterOthers(boolean hasAnyDelivered) {
        // A long backlog at the other broker is no reason to give up, as long as it moves
        // (BrokerMergeTest#keepsWaitingForABacklogThatMakesProgress).
        hasAdvanced |= hasAnyDelivered && (awaitedCut != null || awaitsBacklog);
        if (awaitsBacklog && session != null && !findBacklogElsewhere(session)) {
            awaitsBacklog = false;
            ready();
        }
        String home = awaitedRestart();
        if (home != null && session != null && !session.mayHaveOlderAt(home, nextStoredAtMillis)) {
            restart().end();
            ready();
        }
        if (awaitedCut != null && session != null && session.haveReachedElsewhere(broker, awaitedCut)) {
            awaitedCut = null;
            ready();
        }
    }

    /**
     * After a crash, the route of a resumed subscription can take as long as the lease of the dead gateway. Until then
     * other gateways do not announce its messages, so all other queues would have to wait. The broker is asked instead.
     * It indexes in the order of its log: when one queue has shown a message, the other queues have all earlier ones.
     * See {@code BrokerMergeTest#asksTheBrokerForAQueueWithoutItsRouteOnceAndThenContinues}.
     */
    private void checkUnrouted() {
        // Each turn comes here while the message waits, and would ask the broker again
        // (BrokerMergeTest#checksTheRestOfManyQueuesWithoutARouteBeforeItAsksOneAgain).
        if (isChecking) {
            return;
        }
        List<QueueDelivery> due = unchecked();
        // The goal moves on only when all queues have reached the last one. With more queues than one check takes, the
        // first of them would otherwise be asked again and again
        // (BrokerMergeTest#checksTheRestOfManyQueuesWithoutARouteBeforeItAsksOneAgain).
        if (due.isEmpty()) {
            for (QueueDelivery queue : queues) {
                queue.readIfEarly();
                indexedEnd = Math.max(indexedEnd, queue.indexedEnd());
            }
            due = unchecked();
        }
        if (!due.isEmpty()) {
            check(due, indexedEnd);
        }
    }

    private List<QueueDelivery> unchecked() {
        return queues.stream()
                .filter(each -> each.unroutedFrom() < indexedEnd && each.subscription.watch != null)
                .limit(MAX_CHECKS)
                .toList();
    }

    private void check(List<QueueDelivery> due, long end) {
        isChecking = true;
        context.call(
                () -> Stages.all(due.stream()
                        .map(each -> Objects.requireNonNull(each.subscription.watch)
                                .interest()
                                .findUnannounced(broker))
                        .toList()),
                checked -> {
                    due.forEach(each -> each.checkedTo = end);
                    // The broker may have answered at once, in the middle of the turn.
                    context.execute(this::endCheck);
                },
                fault -> {
                    LOG.debug("broker={} queues without a route cannot be checked: {}", broker, fault.toString());
                    // The next turn asks again. Without the pause, a broker that refuses at once would be asked in a
                    // loop (BrokerMergeTest#repeatsAFailedCheckAfterAPause).
                    Future<?> _ = context.schedule(context.loop.settings.retryMax(), this::endCheck);
                });
    }

    private void endCheck() {
        isChecking = false;
        ready();
    }

    /**
     * Whether all queues have passed the messages before a log position. A queue may have got a message while its
     * notification still waits for the event loop, so the reported changes are applied first.
     * See {@code BrokerMergeTest#hasNotReachedAMessageWhoseNotificationStillWaits}.
     */
    boolean hasReached(long position) {
        context.loop.applyChanges();
        for (var first = update(false).first();
                first != null && first.position() < position;
                first = update(false).first()) {
            if (first.queue.seekNextPosition() < position) {
                return false;
            }
            // The queue has moved on since the heap got its position
            // (BrokerMergeTest#hasReachedAPositionAsSoonAsTheQueueWithoutItsRouteIsChecked).
            changed(first.queue);
        }
        return earliest == null || earliest.seekNextPosition() >= position;
    }

    private void setEarliest(QueueDelivery queue) {
        QueueDelivery before = earliest;
        earliest = queue;
        byPosition.update(queue.entry, Cursor.NONE);
        byPositionAtMostOnce.update(queue.entryAtMostOnce, Cursor.NONE);
        if (before != null) {
            changed(before);
        }
    }

    /** Computes the outdated positions of a heap, and returns the heap. */
    private PositionHeap<QueueDelivery> update(boolean atMostOnce) {
        PositionHeap<QueueDelivery> heap = atMostOnce ? byPositionAtMostOnce : byPosition;
        for (var entry = heap.pollOutdated(); entry != null; entry = heap.pollOutdated()) {
            QueueDelivery queue = entry.queue;
            if (queue != earliest) {
                // Before the position is read: a message that arrived between the two calls would otherwise be neither
                // in the position nor reported
                // (BrokerMergeTest#aMessageThatArrivesJustAfterTheLookAtItsQueueIsNotOvertaken).
                queue.subscription.reportNextChange();
                heap.update(entry, seekPosition(queue, atMostOnce));
                if (queue.mustFetchPosition()) {
                    toFetch.add(queue);
                }
            }
        }
        return heap;
    }

    private long seekPosition(QueueDelivery queue) {
        return seekPosition(queue, isWindowFull);
    }

    /**
     * Messages of QoS 0 overtake messages that wait for the window, but not other messages of QoS 0.
     * See {@code BrokerMergeTest#qos0DoesNotOvertakeQos0BehindAMessageThatWaitsForTheWindow}.
     */
    private static long seekPosition(QueueDelivery queue, boolean atMostOnce) {
        return atMostOnce && queue.needsWindow() ? queue.seekNextPositionAtMostOnce() : queue.seekNextPosition();
    }

    /**
     * Whether room in the window would let a queue send or fetch. Then an acknowledgement must wake the merge. The
     * waiting queue need not be the earliest: a queue with QoS 0 may have overtaken it.
     * See {@code BrokerMergeTest#anAcknowledgementWakesAQueueThatQos0HasOvertaken}.
     */
    private boolean isAnyBlocked() {
        return isWindowFull
                && ((earliest != null && earliest.needsWindow())
                        || update(false).anyMatch(QueueDelivery::needsWindow)
                        || !toFetch.isEmpty());
    }

    /** Fetches for the queues that are behind their windows. Returns whether the store has answered at once. */
    private boolean fetch() {
        if (earliest != null && fetch(earliest)) {
            return true;
        }
        // The order is known only when each of these queues has shown its next message. A few fetch at a time, so that
        // a session with many filters neither asks them in turn nor floods the broker
        // (BrokerMergeTest#fetchesForSeveralQueuesAtATimeButNotForAll). With a full window, a queue would leave the
        // list without a fetch, and later fetch only in its turn
        // (BrokerMergeTest#queuesThatFellBehindAtAFullWindowFetchTogetherWhenItHasRoom).
        while (!toFetch.isEmpty() && !isWindowFull && readingCount() < MAX_FETCHES) {
            QueueDelivery queue = toFetch.iterator().next();
            toFetch.remove(queue);
            if (queue.mustFetchPosition() && fetch(queue)) {
                return true;
            }
        }
        return false;
    }

    private boolean fetch(QueueDelivery queue) {
        if (!queue.fetch()) {
            return false;
        }
        if (!fetching.contains(queue)) {
            fetching.add(queue);
        }
        changed(queue);
        return !queue.isReading();
    }

    private long readingCount() {
        return fetching.stream().filter(QueueDelivery::isReading).count();
    }

    private void setWaiting(boolean now) {
        isWaiting = now;
        if (now && timer == null) {
            hasAdvanced = false;
            timer = context.schedule(LONGEST_WAIT, this::checkProgress);
        }
    }

    private void checkProgress() {
        timer = null;
        // A merge that waits for the client or for a write has made no progress either, but no broker is to blame
        // (BrokerMergeTest#givesUpNoBacklogWhileTheSessionWaitsForAWrite).
        if (isWaiting && !hasAdvanced && stopReason == StopReason.IDLE && !context.output.isWaiting()) {
            // A slow broker is awaited without limit, to keep the order
            // (OrderAcrossQueuesTest#keepsTheOrderOfMessagesAndPacketsHoweverSlowTheBrokerIs). After a failure, the
            // messages that are in memory go first, unless it is only a restart
            // (OrderAcrossQueuesTest#stopsWaitingForAQueueThatCannotBeRead).
            if (context.loop.queues.hasFailed(broker) && !restart().canAwait(broker)) {
                giveUpUnreadable();
            }
            if (awaitedCut != null && session != null) {
                session.giveUpRefusedBefore(broker, awaitedCut);
            } else if (awaitsBacklog && session != null) {
                session.giveUpBacklogsElsewhere(broker, nextStoredAtMillis);
            }
        }
        // The turn starts the timer again, and notices if the awaited broker has failed
        // (OrderAcrossBrokersTest#stopsWaitingForABrokerThatFails).
        if (isWaiting) {
            ready();
        }
    }

    void giveUpUnreadable() {
        for (QueueDelivery queue : queues) {
            if (seekPosition(queue) != Cursor.NONE && queue.giveUpWaiting()) {
                changed(queue);
                reportGivenUp(queue);
                ready();
            }
        }
    }

    private void reportGivenUp(QueueDelivery queue) {
        context.meters.orderGivenUp.increment();
        LogThrottle log = context.meters.orderGivenUpLog;
        if (log.isDue()) {
            LOG.warn(
                    "queue={} broker={} suppressed={} cannot be read for {} s: later messages of other queues overtake it",
                    queue.queue(),
                    broker,
                    log.suppressed(),
                    LONGEST_WAIT.toSeconds());
        }
    }

    @Override
    void remove(QueueDelivery queue) {
        earliest = earliest == queue ? null : earliest;
        queues.remove(queue);
        byPosition.remove(queue.entry);
        byPositionAtMostOnce.remove(queue.entryAtMostOnce);
        toFetch.remove(queue);
        fetching.remove(queue);
    }

    void close() {
        if (restart != null) {
            restart.close();
        }
        Timers.cancel(timer);
    }
}
