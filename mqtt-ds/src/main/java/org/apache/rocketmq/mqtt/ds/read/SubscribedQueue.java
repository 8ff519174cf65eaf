// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.read.QueueWindow.Start;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals.Arrival;
import org.jspecify.annotations.Nullable;

/** The subscribers of a light queue on this node, and its shared reader at each broker with messages. Thread-safe. */
final class SubscribedQueue {

    /** A reader takes more than a kilobyte, and a new one costs a search at the broker. Five minutes by default. */
    static final int IDLE_SWEEPS = 10;

    private final QueueName name;
    private final ReaderFactory factory;

    /** One for each event loop that reads the queue. Changed under this. */
    private volatile List<Subscriber> subscribers = List.of();

    private volatile Map<Broker, SharedQueueReader> readers = Map.of();
    /** The brokers that are being asked whether a resumed subscriber has missed messages. Changed under this. */
    private volatile List<Search> searches = List.of();

    /** Where the next reader at one broker starts without a search. A search or the close of an idle reader sets it. */
    private volatile @Nullable Rest rest;

    /** The brokers whose master has answered such a search since the last subscriber came. Changed under this. */
    private List<Broker> searchedAt = List.of();

    /** Whether a search has trusted the end of the queue without reading an entry: see {@link #renewOffsets}. */
    private volatile boolean lacksProof;

    private boolean closed; // guarded by this

    final DueChecks checks = new DueChecks();

    /** The latest send of this gateway to the queue: see {@link StartingSubscriptions}. */
    volatile @Nullable CompletionStage<?> lastSend;
    /**
     * The broker of the last message that this gateway has stored and announced to this queue; null before the first.
     */
    volatile @Nullable String announcedAt;

    @FunctionalInterface
    interface ReaderFactory {
        /** @param start earliest log position that a subscriber needs */
        SharedQueueReader create(SubscribedQueue queue, Broker broker, long start);
    }

    private record Search(String broker, QueueReader reader, long offsetGeneration, CompletableFuture<Found> result) {}

    @FunctionalInterface
    interface SearchListener {
        /** @param found null unless the listener's own reader has made a search with success */
        void onEnd(@Nullable Found found, long offsetGeneration);
    }

    private record Rest(
            Broker broker, Start start, @Nullable KnownEntry entry) {}

    SubscribedQueue(QueueName name, ReaderFactory factory) {
        this.name = name;
        this.factory = factory;
    }

    QueueName name() {
        return name;
    }

    /** @return false if the queue is closed; the caller must then create another one */
    synchronized boolean add(Subscriber subscriber) {
        if (!closed) {
            subscribers = Ordered.with(subscribers, subscriber);
            searchedAt = List.of();
            for (SharedQueueReader reader : readers.values()) {
                QueueWindow window = reader.window;
                // The reader has signalled its messages before this subscriber came. Without a signal now, the
                // subscriber would get them only with the next message.
                // (SubscribedQueueTest#aSubscriberThatComesAfterTheMessagesWereReadLearnsOfThem) A reader that has not
                // started signals it later, in signalOlder().
                if (window.start() != null && !window.hasNothingFrom(subscriber.from.at(reader.view.broker()))) {
                    subscriber.signal(reader.view);
                }
            }
        }
        return !closed;
    }

    /**
     * Removes a subscriber, and returns whether that has closed the queue.
     *
     * <p>A new subscriber gets its start point, a message arrives, the last old subscriber leaves, and only then the
     * new subscriber joins. The closed reader has taken the arrival, and no second notice will come. So
     * {@code arrivals} keeps it for the next subscriber.
     * See {@code SubscribedQueueTest#theNextSubscriberLearnsOfArrivalsThatAClosedQueueReceived}.
     */
    synchronized boolean remove(Subscriber subscriber, RecentArrivals arrivals) {
        boolean wasThere = subscribers.contains(subscriber);
        subscribers = Ordered.without(subscribers, subscriber);
        if (!wasThere || !subscribers.isEmpty()) {
            return false;
        }
        closed = true;
        Map<Broker, SharedQueueReader> last = readers;
        readers = Map.of();
        last.forEach((broker, reader) -> {
            reader.close();
            arrivals.add(name, broker, reader.latestArrival());
        });
        return true;
    }

    /**
     * Closes idle readers, in each sweep. A reader with several subscribers costs little for each subscriber, and
     * stays.
     */
    void closeIdleReaders(RecentArrivals arrivals) {
        readers.forEach((broker, reader) -> {
            long position = reader.countSweep(IDLE_SWEEPS);
            if (position >= 0 && subscribers.size() == 1) {
                subscribers.forEach(
                        only -> only.executor.execute(() -> closeIdle(only, broker, reader, position, arrivals)));
            }
        });
    }

    private void closeIdle(
            Subscriber only, Broker broker, SharedQueueReader reader, long position, RecentArrivals arrivals) {
        if (reader.isClosed() || !only.listener.onIdle(reader.view, position)) {
            return;
        }
        boolean isIdle;
        synchronized (this) {
            // This task has waited for the subscriber's loop, and subscribers may have come or left meanwhile.
            if (subscribers.size() != 1 || !subscribers.contains(only)) {
                return;
            }
            // The next reader starts behind the messages that the subscriber has passed.
            if (position > only.from.at(broker.name())) {
                only.from = only.from.with(broker.name(), position);
            }
            Map<Broker, SharedQueueReader> others = new HashMap<>(readers);
            others.remove(broker);
            readers = Ordered.copyOf(others);
            Start next = reader.rest();
            isIdle = reader.closeAfter(IDLE_SWEEPS);
            rest = isIdle && next != null
                    ? new Rest(broker, next, reader.view.reader.queue().knownEntry())
                    : null;
            arrivals.add(name, broker, reader.latestArrival());
            // With a check due, isReadToEnd() is false. Otherwise offerFirst() could hand over a later message before
            // the next reader is open.
            if (!isIdle) {
                checks.add(1, broker.host().nanos());
            }
        }
        // A message or a check has reached the reader after the sweep found it idle. The closed reader will never read
        // it, so the next reader gets that work.
        // (SharedQueueReaderTest#anIdleReaderIsClosedAndTheNextContinuesBehindIt)
        if (!isIdle) {
            long latest = reader.latestArrival();
            onArrival(broker, latest >= position ? latest : ArrivalListener.UNKNOWN, null, null);
        }
    }

    /**
     * Runs once a day. The embedded broker counts from 0 again in an empty queue that was not used for a week. So this
     * forgets the offset that has no reader, and plans a check, whose request keeps the offsets of the readers valid.
     * The check also reads an entry where a search has only trusted the end of the queue.
     * See {@code SharedQueueReaderTest#anOffsetThatNoEntryHasProvedGetsACheckWithTheRenewal}.
     */
    void renewOffsets(long nowNanos) {
        rest = null;
        if (!readers.isEmpty() || lacksProof) {
            lacksProof = false;
            checks.add(1, nowNanos);
        }
    }

    /** Saves a new reader the search for its start; null if that is not known. */
    @Nullable
    Start restAt(Broker broker) {
        Rest known = rest;
        return known != null && known.broker.equals(broker) ? known.start : null;
    }

    /** See {@link LightQueues.Interest#knownEntry}. */
    @Nullable
    KnownEntry knownEntryAt(Broker broker) {
        SharedQueueReader reader = readers.get(broker);
        KnownEntry read = reader == null ? null : reader.view.reader.queue().knownEntry();
        Rest known = rest;
        return read == null && known != null && known.broker.equals(broker) ? known.entry : read;
    }

    /** False if no subscriber needs the message, so that nothing reads it. See {@link SharedQueueReader#onArrival}. */
    boolean onArrival(Broker broker, long position, @Nullable Content content, @Nullable Feed feed) {
        SharedQueueReader reader = readers.get(broker);
        // When a session moves here, other gateways repeat their recent notices for its queues. Most are for messages
        // that the session has passed, and must cost no reader and no search.
        // (SubscribedQueueTest#aReaderDoesNotWaitForAMessageBeforeItsStart)
        if ((reader == null || position < reader.view.earliest) && isBeforeAllSubscribers(broker, position)) {
            return false;
        }
        reader = reader == null ? openReader(broker, position) : reader;
        return reader != null && reader.onArrival(position, content, feed);
    }

    /** False for a position that is unknown or of an earlier log generation: the message may be anywhere in the log. */
    private boolean isBeforeAllSubscribers(Broker broker, long position) {
        return position != ArrivalListener.UNKNOWN
                && !broker.isOfEarlierGeneration(position)
                && position < earliestStart(broker, position);
    }

    /**
     * Returns false if the subscribers get the message only from its entry. The queue may have messages of other
     * gateways that were never announced here, and an offer would overtake them. Subscribers read the first message
     * that this gateway announces at a broker, and so find all messages before it. Offers begin only after that.
     * See {@code SubscribedQueueTest#offersBeginOnlyAfterAnOwnMessageAtTheSameBroker_MQTT_4_6_0_5}.
     */
    boolean offer(Offer offer) {
        return offer.broker().equals(announcedAt) && handOver(offer);
    }

    /**
     * Offers a stored message although the queue has no reader. That keeps the order only if the queue has no earlier
     * message for the subscriber.
     * See {@code SubscribedQueueTest#aStoredMessageIsNotOfferedWhileTheSubscriberMayHaveMissedOthers_MQTT_4_6_0_5}. See
     * {@link SubscribedQueues#offerFirst}.
     */
    void offerFirst(Broker broker, Offer offer) {
        if (isReadToEnd(broker) && !isBeforeAllSubscribers(broker, offer.storedAt())) {
            var _ = handOver(offer);
        }
    }

    /**
     * Whether the queue is known to have nothing for its subscribers at a broker. A resumed subscriber may have missed
     * messages, until a search at the master or an earlier reader has shown the end.
     */
    private synchronized boolean isReadToEnd(Broker broker) {
        return searchAt(broker.name()) == null // first: a search that finds messages opens the reader before it ends
                && !readers.containsKey(broker)
                && !checks.areDue()
                && (searchedAt.contains(broker) || restAt(broker) != null || !hasResumedSubscriber());
    }

    /**
     * Only a single subscriber gets offers. Several subscribers get the message from the window, when it is stored.
     * See {@code SubscribedQueueTest#aQueueWithSeveralSubscribersLeavesNoneWaitingForADeferredWrite}.
     */
    private boolean handOver(Offer offer) {
        Iterator<Subscriber> all = subscribers.iterator();
        Offer.Taker only = all.hasNext() ? Offer.Taker.of(all.next().listener) : null;
        if (only != null && !all.hasNext() && only.takesOffers()) {
            only.onOffer(offer);
            return true;
        }
        return false;
    }

    /** Returns the reader that takes an entry of the feed; null if there is no subscriber. */
    @Nullable
    SharedQueueReader expect(Broker broker, FeedEntry entry) {
        SharedQueueReader reader = readerAt(broker, entry.lastOwn());
        return reader != null && reader.expect(entry) ? reader : null;
    }

    /** The reader of another queue has found a message that is in this queue, too. It may be an old one. */
    void expect(Broker broker, long position) {
        SharedQueueReader reader = readers.get(broker);
        if (reader == null && position >= earliestStart(broker, position)) {
            reader = openReader(broker, position);
        }
        if (reader != null) {
            reader.expect(position);
            signalChange();
            // closeIdle() or remove() has closed the reader meanwhile, so its successor needs the position.
            if (reader.isClosed()) {
                expect(broker, position);
            }
        }
    }

    /** See {@link LightQueues.Interest#expectsMessages}. */
    boolean expectsMessages(Subscriber subscriber, String broker) {
        // A running search may find missed messages, which the session's other queues must not overtake.
        // (SharedQueueReaderTest#aRunningSearchHoldsBackTheOtherQueuesOfASession_MQTT_4_6_0_5) It opens its reader
        // before it ends. So the search is read first: in the other order, we could see neither.
        if (searchAt(broker) != null) {
            return true;
        }
        Map<Broker, SharedQueueReader> now = readers;
        if (!now.isEmpty()) {
            for (SharedQueueReader reader : now.values()) {
                if (reader.view.broker().equals(broker)) {
                    return reader.window.unreadFrom() != Long.MAX_VALUE
                            || !reader.window.hasNothingFrom(subscriber.from.at(broker));
                }
            }
        }
        return false;
    }

    private @Nullable Search searchAt(String broker) {
        List<Search> now = searches;
        for (int i = 0; i < now.size(); i++) {
            if (now.get(i).broker.equals(broker)) {
                return now.get(i);
            }
        }
        return null;
    }

    /** The end of the queue from the search that is running at a broker; null if none is. */
    @Nullable
    CompletionStage<Long> endOfSearchAt(String broker) {
        Search search = searchAt(broker);
        return search == null ? null : search.result.thenApply(Found::end);
    }

    /** What a running search uses to read the queue, and so knows its offsets; null if none is running. */
    @Nullable
    QueueReader readerOfSearchAt(Broker broker) {
        Search search = searchAt(broker.name());
        return search == null ? null : search.reader;
    }

    /**
     * Runs a task now, or when the running search at a broker has ended in any way. A new reader thus uses the result
     * of that search, and does not search again. See {@code SharedQueueReaderTest#readsWhatAReturningSubscriberMissed}.
     */
    void afterSearchAt(Broker broker, QueueReader reader, SearchListener task) {
        Search search = searchAt(broker.name());
        if (search == null) {
            task.onEnd(null, 0);
        } else {
            CompletionStage<?> _ = search.result.whenComplete(
                    (found, fault) -> task.onEnd(reader.equals(search.reader) ? found : null, search.offsetGeneration));
        }
    }

    /** Completes when the running searches have ended. */
    CompletionStage<Void> searched() {
        return Stages.all(searches.stream().map(Search::result).toList());
    }

    private synchronized void beginSearch(Search search) {
        searches = Ordered.with(searches, search);
    }

    private synchronized void endSearch(Search search, Broker broker) {
        searches = Ordered.without(searches, search);
        // Without the master, a slave has answered, which may lack the last messages.
        if (broker.answers() && !searchedAt.contains(broker)) {
            searchedAt = Ordered.with(searchedAt, broker);
        }
    }

    /** See {@link LightQueues.Interest#expiredFrom}. Needs no request of its own for most queues of a returning fleet. */
    CompletionStage<Long> expiredFrom(Broker broker, QueueReader reader, long offset) {
        SharedQueueReader shared = readers.get(broker);
        if (shared != null
                && shared.window.hasReadMessages()
                && shared.window.messages().first() <= offset) {
            return CompletableFuture.completedStage(0L); // the subscriber gets them from the window
        }
        Search search = searchAt(broker.name());
        CompletionStage<Found> running = search != null ? search.result : shared == null ? null : shared.search();
        CompletionStage<Long> keptFrom = running == null
                ? reader.endOffset()
                : running.thenApply(found -> found.entries() == null ? found.end() : found.offset());
        // If the queue has no entry from the offset on, or the search has just read that entry, nothing has expired.
        // (SharedQueueReaderTest#aReturningSubscriberOfAnUnchangedQueueNeedsNoRequestForExpiredEntries)
        return keptFrom.thenCompose(
                kept -> kept > offset ? reader.expiredFrom(offset) : CompletableFuture.completedStage(0L));
    }

    /** See {@link LightQueues.Interest#findUnannounced}. A queue without new messages gets no reader. */
    CompletionStage<Void> findUnannounced(Broker broker, QueueReader reader) {
        return reader.endOffset().thenCompose(end -> {
            SharedQueueReader shared = readers.get(broker);
            return isEmptyAt(end, reader.queue())
                            || (shared != null && shared.view.isStartValid() && shared.window.end() >= end)
                    ? CompletableFuture.completedStage(null)
                    : reader.positionAt(end - 1).thenAccept(last -> last.ifPresent(at -> readTo(broker, at)));
        });
    }

    /**
     * Whether the end of the queue shows that it has no entry for any subscriber. Behind a boundary, even an empty
     * queue has a high offset.
     */
    boolean isEmptyAt(long end, LightQueue queue) {
        return end == 0
                || (end == queue.lowestOffsetFrom(Long.MAX_VALUE)
                        && end == queue.lowestOffsetFrom(earliestStart(queue.broker(), ArrivalListener.UNKNOWN)));
    }

    /**
     * Reads the queue up to its last message. {@link #expect} alone would not read a message that the feed has shown
     * and left unconfirmed, but an unannounced message may lie before that message.
     * See {@code ReaderWithBucketTest#aSearchForUnannouncedMessagesFindsOneBeforeAnUnconfirmedEntry_MQTT_4_6_0_5}.
     */
    private void readTo(Broker broker, long position) {
        SharedQueueReader reader = readers.get(broker);
        if (reader != null) {
            reader.read(position);
        }
        expect(broker, position);
    }

    /** Reads messages that were not announced. Does nothing before the end of the broker's commit log is known. */
    void check(Broker broker) {
        SharedQueueReader reader = broker.isKnown() ? readerAt(broker, ArrivalListener.UNKNOWN) : null;
        if (reader != null) {
            signalChange();
            reader.check();
            // closeIdle() or remove() has closed the reader meanwhile, so its successor repeats the check.
            if (reader.isClosed()) {
                check(broker);
            }
        }
    }

    /**
     * Reads what a resumed subscriber missed. Most queues of a returning fleet have no such messages, and then get no
     * reader. A reader that exists has followed the queue all along, so it needs no search.
     * See {@code SharedQueueReaderTest#aReturningSubscriberThatMissedNothingGetsNoReader}.
     */
    void readMissed(Broker broker, QueueReader reader, @Nullable KnownEntry known, EarlyEnds.Question early) {
        if (!broker.isKnown() || readers.containsKey(broker)) {
            return;
        }
        if (subscribers.size() > 1) {
            // Several subscribers share a reader, so that not each subscriber starts its own search.
            check(broker);
            return;
        }
        long generation = reader.offsetGeneration();
        Search search = new Search(broker.name(), reader, generation, new CompletableFuture<>());
        beginSearch(search);
        signalChange();
        long position = earliestStart(broker, ArrivalListener.UNKNOWN);
        CompletionStage<Found> _ = early.thenSearch(
                        shownEnd -> reader.locateWithEntries(position, known, false, shownEnd))
                .whenComplete((found, fault) -> {
                    // If the broker has lost part of its log during the search, the offset belongs to the old log.
                    // (SharedQueueReaderTest#aSearchInTheFormerLogIsRepeated)
                    boolean isValid = fault == null && reader.offsetGeneration() == generation;
                    // The offset is kept for the next reader, so that it can take an entry of the feed without a
                    // search.
                    // (SharedQueueReaderTest#aReturningSubscriberThatMissedNothingGetsItsNextMessageFromTheFeed) An end
                    // that a slave has told is not kept: the master may have later entries, which are not announced
                    // again. (SharedQueueReaderTest#theEndThatASlaveHasToldIsNotKeptForTheNextReader) An empty queue
                    // needs no offset.
                    if (isValid
                            && (!found.isAtEnd() || (!isEmptyAt(found.offset(), reader.queue()) && broker.answers()))) {
                        long own = reader.queue().ownEntriesBefore(found.offset());
                        Start start = new Start(found.offset(), found.from(), generation, own);
                        if (!start.isProven()) {
                            lacksProof = true;
                        }
                        KnownEntry seen = reader.queue().knownEntry();
                        rest = new Rest(broker, start, seen == null ? known : seen);
                    }
                    if (isValid && found.entries() != null) {
                        startReader(broker, reader, found, generation);
                    } else if (!isValid || !found.isAtEnd()) {
                        check(broker); // after a failure, the reader repeats the search
                    }
                    endSearch(search, broker);
                    signalNothingNew();
                    if (fault == null) {
                        search.result.complete(found);
                    } else {
                        search.result.completeExceptionally(fault);
                    }
                });
    }

    private void startReader(Broker broker, QueueReader searcher, Found found, long generation) {
        SharedQueueReader reader = readerAt(broker, ArrivalListener.UNKNOWN);
        if (reader != null && reader.view.reader.equals(searcher)) {
            signalChange();
            reader.startAt(found, generation);
        } else {
            check(broker);
        }
    }

    private @Nullable SharedQueueReader readerAt(Broker broker, long arrival) {
        SharedQueueReader reader = readers.get(broker);
        return reader == null ? openReader(broker, arrival) : reader;
    }

    private synchronized @Nullable SharedQueueReader openReader(Broker broker, long arrival) {
        if (!subscribers.isEmpty() && !readers.containsKey(broker)) {
            Map<Broker, SharedQueueReader> all = new HashMap<>(readers);
            all.put(broker, factory.create(this, broker, earliestStart(broker, arrival)));
            readers = Ordered.copyOf(all);
        }
        return readers.get(broker);
    }

    private long earliestStart(Broker broker, long arrival) {
        List<Subscriber> all = subscribers;
        long earliest = all.isEmpty() ? 0 : Long.MAX_VALUE; // the last one may just have left
        for (Subscriber subscriber : all) {
            earliest = Math.min(earliest, startOf(subscriber, broker, arrival));
        }
        return earliest;
    }

    /**
     * A subscriber has no position at a broker that became known after its start point. A resumed subscriber then needs
     * all messages there, because they were stored during its absence. A new subscriber needs only new messages.
     * See {@code SubscribedQueueTest#aResumedSubscriberReadsAllMessagesOfANewBroker}.
     */
    private static long startOf(Subscriber subscriber, Broker broker, long arrival) {
        Long start = subscriber.from.marks().get(broker.name());
        if (start != null || subscriber.isResumed) {
            return start == null ? 0 : start;
        }
        return broker.hasFirstMark() ? broker.firstMark() : Math.max(0, arrival);
    }

    /** The readers by broker; none where no message arrived. */
    Map<Broker, SharedQueueReader> readers() {
        return readers;
    }

    boolean hasOneSubscriber() {
        return subscribers.size() == 1;
    }

    boolean allTakeEarlyMessages() {
        return subscribers.stream().allMatch(subscriber -> subscriber.listener.takesEarlyMessages());
    }

    boolean hasResumedSubscriber() {
        return subscribers.stream().anyMatch(subscriber -> subscriber.isResumed);
    }

    void signal(QueueView view) {
        subscribers.forEach(subscriber -> subscriber.signal(view));
    }

    /** The queue expects a message that subscribers cannot get yet. */
    void signalChange() {
        subscribers.forEach(subscriber -> subscriber.listener.onChange());
    }

    /** Subscribers may wait to learn whether this queue has messages. */
    void signalNothingNew() {
        subscribers.forEach(subscriber -> subscriber.executor.execute(subscriber.listener::onNothingNew));
    }

    /**
     * A subscriber has joined while the reader searched for its start, and needs messages from before that start. The
     * reader will never read these messages, so the subscriber is signalled and fetches them itself.
     * See {@code SubscribedQueueTest#aSubscriberThatComesWhileTheReaderStartsLearnsOfOlderMessages}.
     */
    void signalOlder(QueueView view, long start) {
        for (Subscriber subscriber : subscribers) {
            if (subscriber.from.at(view.broker()) < start) {
                subscriber.signal(view);
            }
        }
    }

    /**
     * Where subscribers start that have no position at the broker. A new subscriber skips what the broker had when this
     * gateway first saw it. If a resumed subscriber has no position there, all subscribers without a position start at
     * 0. See {@code SubscribedQueueTest#aNewSubscriberSkipsWhatANewBrokerAlreadyHad}.
     */
    long defaultStart(Broker broker, long start) {
        if (subscribers.stream().anyMatch(each -> each.isResumed && each.from.at(broker.name()) == 0)) {
            return 0;
        }
        return broker.hasFirstMark() ? broker.firstMark() : start;
    }

    /** Notifies the listener of one subscription on its executor, once for all messages until it runs. Thread-safe. */
    static final class Subscriber {

        /** Moves on when an idle reader is closed. */
        volatile StartPoint from;

        final boolean isResumed;
        private final QueueListener listener;
        private final Executor executor;
        private List<SharedQueue> pending = List.of(); // guarded by this

        /** @param resumed whether messages stored before the subscriber came are new to it, too */
        Subscriber(StartPoint from, boolean resumed, QueueListener listener, Executor executor) {
            this.from = from;
            this.isResumed = resumed;
            this.listener = listener;
            this.executor = executor;
        }

        /** False also for an arrival without a position. */
        boolean needs(Arrival arrival) {
            return arrival.position() >= Math.max(0, from.at(arrival.broker().name()));
        }

        private synchronized boolean addPending(SharedQueue queue) {
            boolean isNew = !pending.contains(queue);
            pending = isNew ? Ordered.with(pending, queue) : pending;
            return isNew;
        }

        private synchronized void removePending(SharedQueue queue) {
            pending = Ordered.without(pending, queue);
        }

        void signal(QueueView queue) {
            listener.onChange();
            if (addPending(queue)) {
                executor.execute(() -> {
                    removePending(queue); // first, so that messages that arrive during the call are signalled again
                    if (!queue.window.isClosed()) {
                        listener.onNews(queue);
                    }
                });
            }
        }
    }
}
