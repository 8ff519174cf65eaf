// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.collect.SlimQueue;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget.Use;
import org.apache.rocketmq.mqtt.common.internal.state.RetainedPosition;
import org.apache.rocketmq.mqtt.common.internal.state.SessionField;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.cs.deliver.MessageSource.StopReason;
import org.apache.rocketmq.mqtt.cs.deliver.memory.DeliveryMemory;
import org.apache.rocketmq.mqtt.cs.deliver.memory.RetainedDeduplicator;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.memory.CachedMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the retained messages that a session's SUBSCRIBEs ask for, once for each SUBSCRIBE [MQTT-3.3.1-6]
 * [MQTT-3.8.4-3]. {@link Prefetch} reads the first page of each query before the SUBACK; later pages are read one after
 * another, when no page is left to send.
 *
 * <p>No older retained message follows a newer live one of the subscription: see {@link RetainedQuery#accepts}. Live
 * messages wait in their light queue until the last page. Messages of other, overlapping subscriptions do not wait.
 *
 * <p>Keeps {@value #MAX_PAGE_BYTES} bytes of messages, or one larger message, and {@value #MAX_QUERIES} queries; then a
 * new query of a subscription replaces its oldest. Event loop only; created at the session's first SUBSCRIBE, ends with
 * the session.
 */
public final class RetainedSender extends MessageSource {

    static final int MAX_PAGE_BYTES = 65_536;
    static final int MAX_QUERIES = 1_000;
    private static final int MIN_PAGE_BYTES = 4_096;
    private static final int MAX_FIRST_READS = 8;
    private static final int INITIAL_MESSAGE_SIZE = 512;

    /** After this time a published message is stored, or its publisher knows that it is not. */
    private static final Duration LIVE_TIMEOUT = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(RetainedSender.class);

    private final DeliveryContext context;
    private final InflightWindow window;
    private final SourceScheduler sources;
    private final StoredQueries stored;
    private final Queue<RetainedQuery> withPage = new SlimQueue<>();
    private final Queue<RetainedQuery> withoutPage = new SlimQueue<>();

    /** The same queries by subscription, the oldest first. */
    private final Map<QueueSubscription, List<RetainedQuery>> bySubscription = new HashMap<>(0);

    /** The SUBSCRIBEs whose first pages wait for the SUBACK. */
    private final Queue<Prefetch> prefetches = new SlimQueue<>();

    private int pageBytes;

    /** The payload of the next message is being read again. */
    private boolean rereading;

    /** A page is being read or waits for a retry, even if its query has ended meanwhile. */
    private boolean reading;

    /** Since when no read of a page has succeeded, in nanoseconds; null if none is needed. */
    private @Nullable Long unansweredSince;

    private Duration retryDelay;
    private @Nullable Future<?> retry;

    private boolean delivering;
    private boolean hadQueries;

    /** The store has not answered in the time of a SUBACK, nor since. */
    private boolean isStoreSilent;

    private int lastMessageSize = INITIAL_MESSAGE_SIZE;

    RetainedSender(DeliveryContext context, InflightWindow window, SourceScheduler sources) {
        this.context = context;
        this.window = window;
        this.sources = sources;
        this.stored = new StoredQueries(context);
        this.retryDelay = context.loop.settings.retryMin();
    }

    /**
     * Reads the first page for each filter of one SUBSCRIBE, after the filter's start point is known and before the
     * SUBACK. So a message that is published after the SUBACK is not in the page and comes live only.
     */
    public final class Prefetch {

        private final RetainedStore store;
        private final List<RetainedQuery> queries = new ArrayList<>(1);
        private final RetainedQuery.Pause pause = new RetainedQuery.Pause();
        /** Null before the start and after the end. */
        private @Nullable Runnable onDone;

        private int started;
        private int answered;
        private boolean starting;

        /** No further page is awaited. */
        private boolean isRead;

        /** Whether a new subscription has retained messages that even a crash after the SUBACK must not lose. */
        private boolean mustBeStored;

        Prefetch(RetainedStore store) {
            this.store = store;
        }

        /** To be called before {@link #start}. */
        public void add(QueueSubscription subscription, TopicFilter filter) {
            if (!subscription.isClosed()) {
                queries.add(new RetainedQuery(subscription, filter, store, pause));
            }
        }

        /** @param then called once, even if the store fails or the session ends: the SUBACK must not depend on it */
        public void start(Runnable then) {
            onDone = then;
            prefetches.add(this);
            readMore();
        }

        /** How many first pages were read so far. */
        public int answered() {
            return answered;
        }

        private void readMore() {
            if (starting) {
                return; // the store answered at once, and the loop below goes on
            }
            if (context.isClosed()) {
                giveUp();
                return;
            }
            starting = true;
            while (!isRead && started < queries.size() && started - answered < MAX_FIRST_READS) {
                read(queries.get(started++));
            }
            starting = false;
            if (!isRead && answered == queries.size()) {
                endReading();
            }
        }

        private void endReading() {
            isRead = true;
            // After its SUBACK the client will not subscribe again. If the gateway crashed then, only the stored
            // position would tell the next connection that retained messages are due. So the SUBACK waits for that
            // write (RetainedPrefetchTest#recordsRetainedMessagesOfQos2BeforeSendingThem).
            if (mustBeStored && !context.isClosed()) {
                context.call(context.writer::flush, written -> done(), sessionEnded -> done());
            } else {
                done();
            }
        }

        private void read(RetainedQuery query) {
            // The first pages of all filters are in memory together
            // (RetainedSenderTest#keepsOnePageOfMemoryForManySubscriptions).
            int limit = Math.min(pageLimit(query.subscription), maxPageBytes() - MIN_PAGE_BYTES - pageBytes);
            context.call(() -> find(query, Math.max(1, limit)), found -> answered(query, found), fault -> {
                LOG.debug("filter={} retained messages not read before the SUBACK", query.filter, fault);
                answered(query, null);
            });
        }

        private void answered(RetainedQuery query, @Nullable RetainedPage found) {
            if (context.isClosed()) {
                giveUp();
            }
            if (isRead) { // given up
                if (found != null) {
                    found.release();
                }
                return;
            }
            // A live message has overtaken the read, and the page may have an older message of its topic
            // (RetainedPrefetchTest#deliversLiveMessagesDuringTheFirstReadAndNoOlderOneAfterThem).
            if (found != null && !query.accepts(found)) {
                read(query);
                return;
            }
            boolean isNew = query.subscription.awaitsPrefetch();
            if (found == null) {
                query.firstPageFailed();
            } else {
                isStoreSilent = false;
                int bytes = found.bytes();
                // A page that does not fit is read again after the SUBACK; its revision is kept. The only page always
                // stays, because one message may be larger than the limit.
                boolean keep = pageBytes == 0 || pageBytes + bytes <= maxPageBytes();
                pageBytes += keep ? bytes : 0;
                query.firstPageRead(found, keep);
            }
            mustBeStored |= stored.add(query) && isNew;
            answered++;
            readMore();
        }

        /** Stops waiting for pages, but not for the session's write. The missing pages are read after the SUBACK. */
        public void giveUp() {
            if (!isRead) {
                queries.stream().filter(query -> !query.firstPageDone).forEach(query -> {
                    boolean isNew = query.subscription.awaitsPrefetch();
                    query.firstPageFailed();
                    mustBeStored |= stored.add(query) && isNew;
                    isStoreSilent = true;
                });
                endReading();
            }
        }

        private void done() {
            Runnable then = onDone;
            onDone = null;
            if (then != null) {
                then.run();
            }
        }

        /** Sends the retained messages. To be called after the SUBACK [MQTT-3.3.1-6]. */
        public void send() {
            prefetches.remove(this);
            queries.forEach(RetainedSender.this::send);
        }
    }

    /** Whether a new sender can take the place of this one. */
    boolean isUnused() {
        return !hadQueries && prefetches.isEmpty() && stored.isEmpty();
    }

    private void send(RetainedQuery query) {
        if (context.isClosed() || query.subscription.isClosed() || query.isEmpty()) {
            end(query);
            return;
        }
        // A client can repeat its SUBSCRIBE without reading. The new query sends the same messages as the one that it
        // replaces (RetainedSenderTest#limitsTheQueriesOfAClientThatDoesNotRead).
        if (withPage.size() + withoutPage.size() >= MAX_QUERIES) {
            removeOldest(query.subscription);
        }
        hadQueries = true;
        context.meters.retainedQueries.up();
        setQueries(query.subscription, Ordered.with(queriesOf(query.subscription), query));
        (query.hasPage() ? withPage : withoutPage).add(query);
        sources.ready(this);
    }

    private List<RetainedQuery> queriesOf(QueueSubscription subscription) {
        return bySubscription.getOrDefault(subscription, List.of());
    }

    private void setQueries(QueueSubscription subscription, List<RetainedQuery> queries) {
        subscription.hasRetainedQueries = !queries.isEmpty();
        if (queries.isEmpty()) {
            bySubscription.remove(subscription);
        } else {
            bySubscription.put(subscription, queries);
        }
    }

    private void removeOldest(QueueSubscription subscription) {
        queriesOf(subscription).stream()
                .min(Comparator.comparing(RetainedQuery::hasPage))
                .ifPresent(query -> {
                    context.meters.retainedNotRepeated.increment();
                    remove(query);
                });
    }

    /** How long the store has not answered; null unless messages of the subscription wait for it. */
    @Nullable
    Duration waitForStore(QueueSubscription subscription) {
        return reading && unansweredSince != null && subscription.hasRetainedQueries
                ? Duration.ofNanos(context.loop.executor.ticker().nanoTime() - unansweredSince)
                : null;
    }

    boolean hasQueries() {
        return !withPage.isEmpty() || !withoutPage.isEmpty();
    }

    boolean isStoreSilent() {
        return isStoreSilent;
    }

    List<DeliveryMemory.RestOfList> unfinished(QueueSubscription subscription) {
        return !subscription.hasRetainedQueries
                ? List.of()
                : queriesOf(subscription).stream().map(RetainedQuery::rest).toList();
    }

    /** Continues the queries of a connection that has moved. */
    void restore(QueueSubscription subscription, DeliveryMemory.RetainedLists memory, RetainedStore store) {
        subscription.deduplicator = new RetainedDeduplicator();
        subscription.deduplicator.restore(memory);
        memory.unfinished().forEach(rest -> send(new RetainedQuery(subscription, rest, store)));
        awaitMissing(new RetainedQuery(subscription, Objects.requireNonNull(subscription.filter), store));
    }

    /**
     * Continues the queries of a stored session.
     *
     * @param positions by their names; this method takes the map
     * @param afterBacklog runs a task when the messages of the absence are sent
     */
    void resume(
            Collection<QueueSubscription> subscriptions,
            Map<QueueName, RetainedPosition> positions,
            RetainedStore store,
            Consumer<Runnable> afterBacklog) {
        Map<QueueSubscription, List<RetainedQuery>> moved = Stream.concat(withPage.stream(), withoutPage.stream())
                .collect(Collectors.groupingBy(query -> query.subscription, LinkedHashMap::new, Collectors.toList()));
        List<RetainedQuery> withoutRevision = new ArrayList<>(0);
        for (QueueSubscription subscription : subscriptions) {
            QueueName name = SessionField.retainedOf(subscription.queue).name();
            RetainedPosition from = positions.remove(name);
            if (from == null || !subscription.isResumed()) {
                continue;
            }
            // A connection that has moved here has brought its queries, which must not run twice
            // (RetainedAfterReconnectTest#eachComesOnceAcrossReconnectsAndMoves).
            Optional<RetainedQuery> running = moved.getOrDefault(subscription, List.of()).stream()
                    .max(Comparator.comparingLong(each -> each.position().revision()));
            RetainedQuery query = running.orElseGet(() -> new RetainedQuery(subscription, from, store));
            query.isResumed = true;
            stored.follow(name, query);
            // The last connection ended before its first page, so no revision tells which messages are in the queue
            // too. The queue goes first, and the list then leaves out what has come
            // (RetainedAfterReconnectTest#aSubscriptionWithoutASubackGetsThemToo).
            if (running.isEmpty() && from.revision() == 0) {
                withoutRevision.add(query);
            } else if (running.isEmpty()) {
                query.pauseLive();
                send(query);
            }
        }
        positions.keySet().forEach(context.writer::retainedEnded); // their subscriptions have ended
        if (!withoutRevision.isEmpty()) {
            afterBacklog.accept(() -> withoutRevision.forEach(this::send));
        }
    }

    /** Ends all queries of a subscription. */
    void stop(QueueSubscription subscription) {
        stored.remove(subscription);
        queriesOf(subscription).forEach(this::remove);
        if (!withoutPage.isEmpty()) {
            sources.ready(this);
        }
    }

    void close() {
        prefetches.forEach(each -> each.queries.forEach(RetainedQuery::dropPage));
        List.copyOf(withPage).forEach(this::remove);
        List.copyOf(withoutPage).forEach(this::remove);
    }

    private void remove(RetainedQuery query) {
        // The pause before a retry belongs to this query, and would hold up the next
        // (RetainedQueryTest#theEndOfASubscriptionEndsThePauseOfItsFailedRead).
        if (query == withoutPage.peek() && retry != null) {
            retry.cancel(false);
            retry = null;
            unansweredSince = null;
            reading = false;
        }
        if (withPage.remove(query) || withoutPage.remove(query)) {
            context.meters.retainedQueries.down();
            setQueries(query.subscription, Ordered.without(queriesOf(query.subscription), query));
        }
        end(query);
    }

    private void end(RetainedQuery query) {
        pageBytes -= query.pageBytes();
        query.end();
        stored.ended(query);
        awaitMissing(query);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task checks whether the subscription still exists
    private void awaitMissing(RetainedQuery query) {
        RetainedDeduplicator deduplicator = query.subscription.deduplicator;
        if (deduplicator != null && !deduplicator.isUsed()) {
            hadQueries = true;
            if (deduplicator.missing().isEmpty()) {
                query.subscription.deduplicator = null;
            } else {
                context.schedule(LIVE_TIMEOUT, () -> sendMissing(query, deduplicator));
            }
        }
    }

    /**
     * The list has left out messages that should come live, and they have not come. They were retained, but their
     * broker has not stored them, so the client would keep an outdated value.
     * See {@code RetainedOnceTest#sendsAChangeThatWasNotStoredAsRetainedMessage}.
     */
    private void sendMissing(RetainedQuery query, RetainedDeduplicator deduplicator) {
        if (query.subscription.deduplicator != deduplicator || deduplicator.isUsed()) {
            return; // the subscription has ended, or another query is running and does this at its end
        }
        query.subscription.deduplicator = null;
        List<TopicName> topics = deduplicator.missing();
        if (!topics.isEmpty()) {
            send(query.forTopics(topics));
        }
    }

    /** Reading a page counts as one message, because many subscriptions may match no retained message. */
    @Override
    int deliver(int max) {
        delivering = true;
        int used = 0;
        stopReason = StopReason.IDLE;
        while (stopReason == StopReason.IDLE
                && !rereading
                && (!withPage.isEmpty() || (!reading && !withoutPage.isEmpty()))) {
            if (used == max || !context.output.isWritable()) {
                stopReason = StopReason.YIELDED;
            } else if (withPage.isEmpty() ? readPage(withoutPage.element()) : sendNext(withPage.element())) {
                used++;
            }
        }
        delivering = false;
        return used;
    }

    /** @return false if the page is used up or the window is full */
    private boolean sendNext(RetainedQuery query) {
        CachedMessage cached = query.next();
        if (cached == null) {
            endPage(query);
            return false;
        }
        if (query.subscription.withholds(cached.head())) {
            context.meters.withheld.increment();
            query.sent();
            return true; // counts as work, because a page may have nothing else
        }
        Message next = cached.get();
        if (next == null) {
            reread(query, cached);
            return false;
        }
        Qos qos = next.qos().min(query.subscription.granted); // [MQTT-3.8.4-6]
        if (context.omissions.check(next, 0, next.properties().expiresAtMillis(), qos, query.subscription.options)
                != null) {
            query.sent();
            return false;
        }
        Delivery.Held source = context.loop.cache.inFlight(
                cached, next, context.loop.limits.retainedMaxAge().find(next.topic()) != null);
        // A retained message stays in memory until it is acknowledged, so a few large ones are a limit too
        // (RetainedSenderTest#waitsForAcknowledgementsOfLargeMessages).
        if (qos != Qos.AT_MOST_ONCE && (window.room() == 0 || !window.hasMemoryFor(source))) {
            stopReason = window.room() == 0 ? StopReason.WINDOW_FULL : StopReason.MEMORY_FULL;
            return false;
        }
        query.sent();
        stored.progressed(query);
        lastMessageSize = next.weight();
        context.meters.retainedDelivered.increment();

        context.output.write(
                OutgoingMessage.single(next, qos, window.add(qos, source), source, query.subscription.options));
        return true;
    }

    private void reread(RetainedQuery query, CachedMessage evicted) {
        // The payload was evicted, and a newer message has replaced it in the store. That message comes live.
        if (evicted.isGone()) {
            context.meters.retainedReplaced.increment();
            query.sent();
        } else {
            rereading = true;
            context.reread(evicted, () -> {
                rereading = false;
                sources.ready(this);
            });
        }
    }

    private void endPage(RetainedQuery query) {
        pageBytes -= query.pageBytes();
        if (query.endPage()) {
            withPage.remove();
            withoutPage.add(query);
            stopReason = StopReason.YIELDED; // other sources have their turn
        } else {
            remove(query);
        }
    }

    /** @return false if the window is full */
    private boolean readPage(RetainedQuery query) {
        // The page would occupy memory until the client answers
        // (RetainedQueryTest#aPageIsReadOnlyWhenTheWindowHasRoom).
        if (query.subscription.granted != Qos.AT_MOST_ONCE && window.room() == 0) {
            stopReason = StopReason.WINDOW_FULL;
            return false;
        }
        reading = true;
        if (unansweredSince == null) {
            unansweredSince = context.loop.executor.ticker().nanoTime();
        }
        read(query);
        return true;
    }

    private void read(RetainedQuery query) {
        context.call(
                () -> find(query, pageLimit(query.subscription)),
                found -> pageRead(query, found),
                fault -> retryLater(query, fault));
    }

    /** How many bytes can probably be sent at once. */
    private int pageLimit(QueueSubscription subscription) {
        long room = context.output.writableBytes();
        if (subscription.granted != Qos.AT_MOST_ONCE) {
            room = Math.min(room, (long) window.room() * lastMessageSize);
        }
        return (int) Math.max(MIN_PAGE_BYTES, Math.min(maxPageBytes(), room));
    }

    private int maxPageBytes() {
        return (int) Math.min(MAX_PAGE_BYTES, context.loop.cache.budget().allowance(Use.SESSIONS));
    }

    /** The page counts from when it is read, also while it waits for the event loop. */
    private CompletionStage<RetainedPage> find(RetainedQuery query, int maxBytes) {
        query.beginRead();
        return query.store
                .find(query.filter, query.after, maxBytes, query.asOf())
                .thenApply(page -> RetainedPage.of(page, context.loop.cache));
    }

    private void pageRead(RetainedQuery query, RetainedPage found) {
        isStoreSilent = false;
        if (query != withoutPage.peek()) { // the query has ended
            found.release();
        } else if (query.accepts(found)) {
            withoutPage.remove();
            query.pageRead(found);
            pageBytes += query.pageBytes();
            withPage.add(query);
        } else {
            read(query);
            return;
        }
        unansweredSince = null;
        retryDelay = context.loop.settings.retryMin();
        readDone();
    }

    private void retryLater(RetainedQuery query, Throwable fault) {
        // The metadata may be away for long, and live messages do not need it
        // (RetainedQueryTest#liveMessagesGoOnIfALaterPageCannotBeRead).
        withoutPage.forEach(RetainedQuery::readFailed);
        if (withoutPage.isEmpty()) {
            unansweredSince = null;
            reading = false;
            return;
        }
        LOG.debug(
                "filter={} after={} retained messages not read, retry in {} ms",
                query.filter,
                query.after,
                retryDelay.toMillis(),
                fault);
        context.meters.retainedReadRetries.increment();
        retry = context.schedule(retryDelay, () -> {
            retry = null;
            readDone();
        });
        retryDelay = context.loop.nextRetry(retryDelay);
    }

    private void readDone() {
        reading = false;
        if (!delivering) {
            sources.ready(this);
        }
    }
}
