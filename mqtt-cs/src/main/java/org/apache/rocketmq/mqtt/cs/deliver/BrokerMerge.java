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
import org.apache.rocketmq.mqtt.common.internal.port.LogCuts;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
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
 * behind a {@linkplain LogCuts cut} also waits for those before it at the other brokers. A failure moves topics
 * without a cut, so the backlogs of several brokers are merged by the times at which they were stored.
 *
 * <p>Only the earliest queue is asked for each message. The positions of the others are kept in a heap until they
 * {@linkplain #changed change}, so idle queues cost nothing. Event loop only; ends with the session.
 */
final class BrokerMerge extends QueueDelivery.Merge {

    /**
     * How long an unreadable queue delays the others if its broker has failed, or those behind a cut if its broker refuses
     * pulls. Otherwise they go on waiting.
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

    /** Whether one queue has waited for another one since the last message. */
    private boolean isWaiting;

    /** The broker has indexed its log up to here. Only kept while a queue lacks its route. */
    private long indexedEnd;

    /** The cut at which the next message waits for other brokers. */
    private @Nullable StartPoint awaitedCut;

    private @Nullable StartPoint passedCut;
    /** When the message was stored that was last found to be the next. No further one is older. */
    private long nextStoredAtMillis;
    /** Whether that message is not of a backlog. */
    private boolean isLive;
    /** Whether it waits for the backlog of another broker. */
    private boolean awaitsBacklog;
    /** The other brokers do not wait for this one until it has a message. */
    private boolean isStuck;

    private boolean isChecking;
    private boolean isQosChanged;
    private boolean hasAdvanced;
    private @Nullable Future<?> timer;

    /** What a merge needs to know of the rest of its session, above all of the other brokers. */
    interface Session {
        /** See {@link QueueDelivery.Merge#overlapping}. */
        List<QueueDelivery> overlappingAt(String broker, SubscriptionTerms subscription, StoredMessage message);

        /** The latest of the {@link LogCuts} that is not behind a log position; null if there is none. */
        @Nullable
        StartPoint cutBefore(String broker, long position);

        /** Whether all subscriptions have passed the messages before a cut, at the other brokers that have not failed. */
        boolean haveReachedElsewhere(String broker, StartPoint cut);

        /** Stops waiting at a cut for the unreadable queues of the other brokers that refuse pulls. */
        void giveUpRefusedBefore(String broker, StartPoint cut);

        /** Creates the merges of the other brokers that are still being asked for a backlog. */
        void openBacklogsElsewhere(String broker);

        /** Whether another broker that can be read may have older messages of a backlog. */
        boolean haveBacklogElsewhere(String broker, long storedAtMillis, boolean isLive);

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
        if (resender != null && resender.awaitsRead(broker)) {
            resender.wakeAfterAttempt(this, this::ready);
            stopReason = StopReason.IDLE;
            return 0;
        }
        int delivered = 0;
        if (isQosChanged) {
            isQosChanged = false;
            update(false).forEach(this::changed);
        }
        isWindowFull = false;
        stopReason = StopReason.YIELDED;
        while (stopReason == StopReason.YIELDED && delivered < max && context.output.isWritable()) {
            if (!context.output.takesFrom(broker)) {
                stopReason = StopReason.IDLE;
                break;
            }
            StoredMessage next = chooseNext();
            QueueDelivery source = earliest;
            QueueDelivery.Result result = next == null || source == null ? null : source.deliver(next);
            if (result == QueueDelivery.Result.LEFT_TO_OVERLAP) {
                continue;
            }
            if (result == QueueDelivery.Result.SENT
                    || result == QueueDelivery.Result.SKIPPED
                    || result == QueueDelivery.Result.WITHHELD) {
                delivered += result == QueueDelivery.Result.SKIPPED ? 0 : 1;
                hasAdvanced = true;
            } else if (result == QueueDelivery.Result.DELAYED) {
                stopReason = StopReason.IDLE;
            } else if (!isWindowFull && room() == 0) {
                isWindowFull = true; // looks again, for messages of QoS 0
            } else if (!fetch()) {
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
        while (true) {
            QueueDelivery first = earliest;
            StoredMessage next =
                    first == null || (isWindowFull && positionOf(first) == Cursor.NONE) ? null : first.seekNext();
            // The other queues are looked at last, so that they know all that was announced before this message.
            context.loop.applyChanges();
            PositionHeap<QueueDelivery> others = update(isWindowFull);
            PositionHeap.Entry<QueueDelivery> second = others.first();
            long limit = second == null ? Cursor.NONE : second.position();
            boolean isPaused = first != null && first.subscription.isPaused();
            if (first != null && next != null && next.commitLogOffset() <= limit && !isPaused) {
                setWaiting(awaitOtherBrokers(first, next)); // its timer finds a broker that has failed meanwhile
                return isWaiting ? null : next;
            }
            if (second != null && (first == null || limit < positionOf(first))) {
                setEarliest(second.queue);
            } else if (second != null && positionOf(second.queue) != limit) {
                changed(second.queue);
            } else if (first != null
                    && next != null
                    && first.subscription.maySkip(next.message())
                    && others.anyMatch(each -> each.subscription.isConfirmed())) {
                first.skip(next); // a SUBACK can take as long as a lease, and must not hold up the other filters
            } else {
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
        if (isWindowFull || session == null) {
            return awaitedCut != null;
        }
        nextStoredAtMillis = next.storedAtMillis();
        isLive = context.loop.scheduler.nowMillis() - nextStoredAtMillis < BACKLOG_MILLIS
                && !source.subscription.mayBeOfAbsence(next, broker);
        isStuck = false;
        awaitsBacklog = awaitedCut == null && findBacklogElsewhere(session);
        return awaitedCut != null || awaitsBacklog;
    }

    /** Returns whether another broker may have a message that is older than the next one here. */
    private boolean findBacklogElsewhere(Session all) {
        if (!isLive) {
            all.openBacklogsElsewhere(broker);
        }
        return all.haveBacklogElsewhere(broker, nextStoredAtMillis, isLive);
    }

    /** Whether a message of another broker must wait for this one. Live messages do not wait for each other. */
    boolean mayHaveOlder(long storedAtMillis, boolean isOtherLive) {
        return nextStoredAtMillis < storedAtMillis
                && !(isLive && isOtherLive)
                && !isStuck
                && !waitsAtCut()
                && mayHaveMessages()
                && ((earliest != null && earliest.expectsMessages())
                        || queues.stream().anyMatch(QueueDelivery::expectsMessages));
    }

    /** The asking merge may have reached the cut in its present turn, and this one is told only after that turn. */
    private boolean waitsAtCut() {
        return awaitedCut != null && session != null && !session.haveReachedElsewhere(broker, awaitedCut);
    }

    void markStuck() {
        isStuck = true;
        context.meters.orderGivenUp.increment();
    }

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

    void continueAfterOthers(boolean hasAnyDelivered) {
        hasAdvanced |= hasAnyDelivered && (awaitedCut != null || awaitsBacklog);
        if (awaitsBacklog && session != null && !findBacklogElsewhere(session)) {
            awaitsBacklog = false;
            ready();
        }
        if (awaitedCut != null && session != null && session.haveReachedElsewhere(broker, awaitedCut)) {
            awaitedCut = null;
            ready();
        }
    }

    /**
     * A route can take as long as the lease of a dead gateway, so the broker is asked meanwhile. It indexes in the order
     * of its log: when one queue has shown a message, the others have all earlier ones.
     */
    private void checkUnrouted() {
        if (isChecking) {
            return;
        }
        List<QueueDelivery> due = unchecked();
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
                    context.execute(this::endCheck);
                },
                fault -> {
                    LOG.debug("broker={} queues without a route cannot be checked: {}", broker, fault.toString());
                    Future<?> unused = context.schedule(context.loop.settings.retryMax(), this::endCheck);
                });
    }

    private void endCheck() {
        isChecking = false;
        ready();
    }

    /** Whether all queues have passed the messages before a log position. */
    boolean hasReached(long position) {
        context.loop.applyChanges();
        for (var first = update(false).first();
                first != null && first.position() < position;
                first = update(false).first()) {
            if (first.queue.nextPosition() < position) {
                return false;
            }
            changed(first.queue);
        }
        return earliest == null || earliest.nextPosition() >= position;
    }

    @Override
    void setEarliest(QueueDelivery queue) {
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
                queue.subscription.reportNextChange(); // first, so that no change is missed
                heap.update(entry, positionOf(queue, atMostOnce));
                if (queue.mustFetchPosition()) {
                    toFetch.add(queue);
                }
            }
        }
        return heap;
    }

    private long positionOf(QueueDelivery queue) {
        return positionOf(queue, isWindowFull);
    }

    /** Messages of QoS 0 overtake those that wait for the window, but not others of QoS 0. */
    private static long positionOf(QueueDelivery queue, boolean atMostOnce) {
        return atMostOnce && queue.needsWindow() ? queue.nextPositionAtMostOnce() : queue.nextPosition();
    }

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
        if (isWaiting && !hasAdvanced && stopReason == StopReason.IDLE && !context.output.isWaiting()) {
            if (context.loop.queues.hasFailed(broker)) {
                giveUpUnreadable();
            }
            if (awaitedCut != null && session != null) {
                session.giveUpRefusedBefore(broker, awaitedCut);
            } else if (awaitsBacklog && session != null) {
                session.giveUpBacklogsElsewhere(broker, nextStoredAtMillis);
            }
        }
        if (isWaiting) {
            ready();
        }
    }

    void giveUpUnreadable() {
        for (QueueDelivery queue : queues) {
            if (positionOf(queue) != Cursor.NONE && queue.giveUpWaiting()) {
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
        Timers.cancel(timer);
    }
}
