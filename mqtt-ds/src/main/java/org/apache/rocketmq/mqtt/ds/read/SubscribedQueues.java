// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.Offer;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.bucket.BucketIndex;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.LightQueue;
import org.apache.rocketmq.mqtt.ds.fetch.LateCopies;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.OffsetFillers;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.fetch.SharedEntries;
import org.apache.rocketmq.mqtt.ds.fetch.SharedReads;
import org.apache.rocketmq.mqtt.ds.internal.Allowance;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Awaited;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Source;
import org.apache.rocketmq.mqtt.ds.read.RecentArrivals.Arrival;
import org.jspecify.annotations.Nullable;

/** The light queues with subscribers on this node, read at a broker from the first message on. Thread-safe. */
public final class SubscribedQueues implements LightQueues, BrokerListener {

    private static final int END_REQUESTS_PER_MINUTE = 600;
    private static final int EARLY_QUEUES = 1_024;

    private final LateCopies copies = new LateCopies();
    private final Cluster cluster;
    private final Function<TopicFilter, CompletionStage<Void>> readBackendTopics;
    private final QueueReaderContext context;
    private final BucketUse buckets;
    private final BucketIndex bucketIndex;
    private final OffsetFillers fillers;
    private final RecentBursts bursts;
    private final Map<QueueName, SubscribedQueue> queues = new ConcurrentHashMap<>();
    private final Feeds feeds;
    private final EarlyEnds earlyEnds;
    private final SharedReads<Delivery.Queued, Optional<StoredMessage>> rereads;
    private final SubscribedQueue.ReaderFactory readerFactory = this::newReader;

    /** Arrivals in queues without a subscriber: see {@link #join}. */
    private final RecentArrivals earlyArrivals;

    private final StartingSubscriptions starting;
    private final StartPointRequests startRequests;

    /**
     * Limits the questions for the ends of queues. A broker with RocksDB keeps each queue in its heap that it was asked
     * for.
     */
    private final Allowance endRequests;

    private final Map<Source, Meters.Counter> arrivals = new EnumMap<>(Source.class);
    private volatile ToIntFunction<Message> brokerHash = message -> 0;
    private final LongAdder fromOthers = new LongAdder();
    private volatile List<StartPoint> cuts = List.of();
    private final QueueReader.Replication replication;

    /**
     * @param node the name of this gateway
     * @param mayHavePeers false if only this gateway stores messages: it announces each before the publisher's next one
     * @param readBackendTopics completes when matching messages of backend services are read from now on
     */
    public SubscribedQueues(
            String node,
            boolean mayHavePeers,
            ReadSettings settings,
            Cluster cluster,
            BucketUse buckets,
            RecentBursts bursts,
            Function<TopicFilter, CompletionStage<Void>> readBackendTopics,
            QueueReader.Replication replication,
            Scheduler scheduler,
            Meters meters) {
        this.earlyArrivals = new RecentArrivals(EARLY_QUEUES, cluster.host()::nanos);
        this.endRequests = new Allowance(
                END_REQUESTS_PER_MINUTE, TimeUnit.MINUTES, cluster.host().nanos());
        this.cluster = cluster;
        this.starting = new StartingSubscriptions(
                scheduler::after, () -> cluster.possible().stream().allMatch(Broker::takesMessages));
        this.startRequests =
                new StartPointRequests(cluster.commitLogs()::refreshAll, scheduler::after, cluster.host()::nanos);
        this.bursts = bursts;
        this.rereads = new SharedReads<>(
                cluster.host(),
                found -> found.map(each -> each.message().weight()).orElse(0));
        this.readBackendTopics = readBackendTopics;
        this.replication = replication;
        this.buckets = buckets;
        this.bucketIndex = new BucketIndex(cluster.calls());
        LmqMeters lmqMeters = new LmqMeters(meters);
        this.fillers = new OffsetFillers(
                cluster.calls(), settings.dispatchTopic(), meters.counter("mqtt_queue_fillers"), lmqMeters.displaced);
        QueueWindow.Memory memory =
                new QueueWindow.Memory(MemoryBudget.ofGateway(settings.windowMemory(), meters), cluster.host());
        this.earlyEnds =
                new EarlyEnds(cluster.calls(), mayHavePeers ? this::readFeedOn : broker -> position -> {}, scheduler);
        this.context = new QueueReaderContext(
                cluster.calls().pullLoop(),
                scheduler,
                settings.pullHold().toMillis(),
                memory,
                new QuietWindows(scheduler),
                lmqMeters,
                cluster.commitLogs()::refreshMark,
                mayHavePeers ? this::feedReaches : (broker, position) -> CompletableFuture.completedStage(null),
                earlyEnds::take,
                this::expect,
                new SharedEntries(cluster.calls(), this::expect),
                cluster.host());
        this.feeds = new Feeds(
                cluster,
                LmqNames.ofNodeQueue(node),
                settings.noticeTopic(),
                new FedQueues(),
                buckets,
                fillers,
                context);
        for (Source source : Source.values()) {
            arrivals.put(
                    source,
                    meters.counter("mqtt_arrivals", "source", source.name().toLowerCase(Locale.ROOT)));
        }
        meters.gauge("mqtt_watched_queues", queues::size);
        meters.gauge(
                "mqtt_tails",
                () -> queues.values().stream()
                        .mapToInt(queue -> queue.readers().size())
                        .sum());
        meters.gauge("mqtt_window_bytes", memory::used);
    }

    public MemoryBudget memory() {
        return context.memory().budget;
    }

    @Override
    public QueueName queueOf(TopicFilter filter) {
        return LmqNames.of(filter);
    }

    @Override
    public QueueName peerQueueOf(ClientId client) {
        return LmqNames.ofDirectQueue(client);
    }

    @Override
    public QueueName retryQueueOf(ClientId client) {
        return LmqNames.ofRetryQueue(client);
    }

    @Override
    public boolean canDeliver() {
        return cluster.hasLightQueues();
    }

    @Override
    public CompletionStage<StartPoint> startPoint(TopicFilter filter) {
        return startPoint(filter, () -> routeAdded(filter).thenCompose(done -> startRequests.ask()));
    }

    @Override
    public CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter) {
        return startPoint(filter, startRequests::ask);
    }

    @Override
    public CompletionStage<Void> routeAdded(TopicFilter filter) {
        return readBackendTopics.apply(filter);
    }

    private CompletionStage<StartPoint> startPoint(TopicFilter filter, Supplier<CompletionStage<StartPoint>> askEnds) {
        if (!canDeliver()) {
            return CompletableFuture.failedStage(
                    new GatewayException(Category.REFUSED, "no broker delivers to devices: " + cluster.findings()));
        }
        QueueName queue = queueOf(filter);
        return starting.startPoint(queue, recentPoint(), () -> lastSendTo(queue), askEnds);
    }

    private @Nullable CompletionStage<?> lastSendTo(QueueName name) {
        SubscribedQueue queue = queues.get(name);
        return queue == null ? null : queue.lastSend;
    }

    @Override
    public StartPoint recentPoint() {
        return cluster.commitLogs().knownMarks();
    }

    @Override
    public boolean hasFailed(String name) {
        Broker broker = cluster.broker(name);
        return broker == null || !broker.answers() || !broker.capabilities().hasLightQueues();
    }

    @Override
    public Duration restartLeft(String name) {
        Broker broker = cluster.broker(name);
        return broker == null ? Duration.ZERO : broker.restartLeft();
    }

    @Override
    public @Nullable String movedFrom(String name, Message message) {
        Broker home = null;
        for (Broker each : cluster.allBrokers()) {
            if (!each.name().equals(name) && each.restartLeft().isPositive()) {
                Broker best = home == null ? cluster.broker(name) : home;
                int hash = brokerHash.applyAsInt(message);
                home = best != null && TopicQueues.affinity(hash, each) > TopicQueues.affinity(hash, best)
                        ? each
                        : home;
            }
        }
        return home == null ? null : home.name();
    }

    /** The hash that selects the broker of a message. To be called before the start. */
    public void chooseBrokersBy(ToIntFunction<Message> hash) {
        brokerHash = hash;
    }

    @Override
    public boolean hasLost(String name, long position) {
        Broker broker = cluster.broker(name);
        return broker != null && broker.isOfEarlierGeneration(position);
    }

    @Override
    public StartPoint firstPoint() {
        return cluster.commitLogs().firstMarks();
    }

    @Override
    public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
        return cluster.commitLogs().currentMarks(sinceNanos);
    }

    @Override
    public StartPoint pointSince(long nanos) {
        return cluster.commitLogs().marksSince(nanos);
    }

    @Override
    public Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
        SubscribedQueue.Subscriber subscriber = new SubscribedQueue.Subscriber(from, false, listener, executor);
        return interest(join(queue, subscriber), subscriber);
    }

    @Override
    public Interest resume(
            QueueName queue,
            StartPoint from,
            Map<String, KnownEntry> known,
            QueueListener listener,
            Executor executor) {
        SubscribedQueue.Subscriber subscriber = new SubscribedQueue.Subscriber(from, true, listener, executor);
        SubscribedQueue joined = join(queue, subscriber);
        for (Broker broker : cluster.brokers()) {
            KnownEntry entry = known.get(broker.name());
            // TailSearch trusts a known entry only while it knows that the log still has it. So we ask again in time.
            if (entry != null && broker.logStart().takeRenewal(cluster.host().nanos())) {
                var _ = cluster.commitLogs().refresh(broker);
            }
            joined.readMissed(broker, reader(queue, broker), entry, earlyEnds.take(queue, broker));
        }
        return interest(joined, subscriber);
    }

    /**
     * Asks for the end of a queue before its session resumes: see {@link EarlyEnds}. A queue with subscribers needs no
     * search. With buckets or a boundary, the search has other steps, and could not use the answer.
     */
    @Override
    public boolean expectResume(QueueName queue, Map<String, KnownEntry> known) {
        if (queues.containsKey(queue)) {
            return true;
        }
        if (!buckets.isUnused() || !earlyEnds.takeTurn()) {
            return false;
        }
        for (Broker broker : cluster.brokers()) {
            if (broker.isKnown() && broker.answers() && broker.boundary() == null) {
                earlyEnds.ask(queue, broker, known.get(broker.name()));
            }
        }
        return true;
    }

    @Override
    public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
        return rereads.get(entry, () -> readAlone(entry));
    }

    private CompletionStage<Optional<StoredMessage>> readAlone(Delivery.Queued entry) {
        return cluster.brokerAt(entry.broker(), entry.place())
                .thenCompose(broker -> broker.backlogReads()
                        .run(() -> reader(entry.queue(), broker).readAt(entry.offset(), entry.place())));
    }

    private <T> CompletionStage<T> ask(String name, Function<Broker, CompletionStage<T>> request) {
        return cluster.brokerAt(name, ArrivalListener.UNKNOWN).thenCompose(request);
    }

    private SubscribedQueue join(QueueName name, SubscribedQueue.Subscriber subscriber) {
        SubscribedQueue queue = queues.computeIfAbsent(name, this::newQueue);
        // The last subscriber has just closed this queue, and may not have removed it from the map yet.
        while (!queue.add(subscriber)) {
            queues.remove(name, queue);
            queue = queues.computeIfAbsent(name, this::newQueue);
        }
        SubscribedQueue joined = queue;
        cluster.brokers().forEach(feeds::at);
        // A message can be stored and announced between the subscriber's start point and this call. No queue took that
        // arrival, and it is not repeated. So the queue gets it now.
        // (SubscribedQueuesTest#aSubscriberLearnsOfAMessageThatArrivedBeforeItJoined)
        for (Arrival early : earlyArrivals.of(name)) {
            if (subscriber.needs(early)) {
                joined.onArrival(early.broker(), early.position(), null, null);
            }
        }
        long now = cluster.host().nanos();
        joined.checks.subscribed(now);
        // The list is limited, and has dropped an arrival that may have been for this queue. A sweep looks.
        // (SubscribedQueuesTest#aSubscriberGetsACheckIfSuchAnArrivalMayBeForgotten)
        if (earlyArrivals.forgotten().stream().anyMatch(early -> early.isRecent() && subscriber.needs(early))) {
            joined.checks.add(1, now);
        }
        return joined;
    }

    public OffsetFillers fillers() {
        return fillers;
    }

    private SubscribedQueue newQueue(QueueName name) {
        return new SubscribedQueue(name, readerFactory);
    }

    private SharedQueueReader newReader(SubscribedQueue queue, Broker broker, long start) {
        QueueReader searcher = queue.readerOfSearchAt(broker);
        return new SharedQueueReader(queue, searcher == null ? reader(queue.name(), broker) : searcher, start, context);
    }

    private Interest interest(SubscribedQueue joined, SubscribedQueue.Subscriber subscriber) {
        return new Interest() {
            @Override
            public boolean expectsMessages(String broker) {
                return joined.expectsMessages(subscriber, broker);
            }

            @Override
            public CompletionStage<Void> searched() {
                return joined.searched();
            }

            @Override
            public CompletionStage<Void> findUnannounced(String name) {
                return ask(
                        name,
                        broker -> settled(broker)
                                .thenCompose(done -> joined.findUnannounced(broker, reader(joined.name(), broker))));
            }

            @Override
            public CompletionStage<Long> endOffset(String name) {
                if (hasBuckets(name)) {
                    return CompletableFuture.completedStage(-1L); // offsets do not count the messages of this queue
                }
                CompletionStage<Long> searched = joined.endOfSearchAt(name);
                if (searched != null) {
                    return searched;
                }
                return endRequests.tryTake(cluster.host().nanos())
                        ? ask(name, broker -> reader(joined.name(), broker).endOffset())
                        : CompletableFuture.completedStage(-1L);
            }

            @Override
            public @Nullable KnownEntry knownEntry(String name) {
                Broker broker = cluster.broker(name);
                return broker == null ? null : joined.knownEntryAt(broker);
            }

            @Override
            public CompletionStage<Long> expiredFrom(String name, long offset) {
                return hasBuckets(name)
                        ? CompletableFuture.completedStage(0L)
                        : ask(name, broker -> joined.expiredFrom(broker, reader(joined.name(), broker), offset))
                                // Buckets may have begun during the request, and then its offsets count other entries.
                                .thenApply(expired -> hasBuckets(name) ? 0L : expired);
            }

            @Override
            public void close() {
                if (joined.remove(subscriber, earlyArrivals)) {
                    queues.remove(joined.name(), joined);
                }
            }
        };
    }

    private boolean hasBuckets(String name) {
        Broker broker = cluster.broker(name);
        return buckets.hasBegun() || (broker != null && broker.boundary() != null);
    }

    /**
     * Completes when all queues have the messages before those that the broker has shown so far.
     *
     * <p>With RocksDB, a broker shows a write batch in one queue after another, in the order of a hash map. A session
     * could see message 2 in one queue, find the end of another queue still before message 1, and send 2 first. No
     * request tells when the batch is done. But the broker begins the next batch only then, and a marker that is stored
     * now is in a later batch. See {@code UnannouncedMessagesTest#theEndOfAQueueCountsOnlyBehindAMarker}.
     */
    private CompletionStage<?> settled(Broker broker) {
        return broker.fillsQueuesInOrder()
                ? CompletableFuture.completedStage(null)
                : cluster.calls().markers().storeAndRead(broker);
    }

    @Override
    public List<StartPoint> cuts() {
        return cuts;
    }

    @Override
    public boolean refusesPulls(String name) {
        Broker broker = cluster.broker(name);
        return broker != null && broker.refusesSomePulls();
    }

    public void setCuts(List<StartPoint> all) {
        cuts = List.copyOf(all);
    }

    /**
     * Completes when the queues know of all their messages before a cut, from the feeds. The working brokers have
     * indexed up to the cut. A broker that has failed or does not deliver is left out: its feed would not reach the
     * cut.
     */
    public CompletionStage<Void> expectBefore(StartPoint cut) {
        return Stages.all(cut.marks().entrySet().stream()
                .filter(end -> !queues.isEmpty() && !hasFailed(end.getKey()))
                .map(end -> cluster.brokerAt(end.getKey(), end.getValue())
                        .thenCompose(broker -> broker.delivers()
                                ? feedReaches(broker, end.getValue() - 1)
                                : CompletableFuture.<Void>completedStage(null)))
                .toList());
    }

    private CompletionStage<Void> feedReaches(Broker broker, long position) {
        if (!broker.hasFirstMark()) { // the feed of a new broker would begin only after the next regular check
            var _ = cluster.commitLogs().refreshMark(broker);
        }
        return feeds.at(broker).reach(position);
    }

    private LongConsumer readFeedOn(Broker broker) {
        return feeds.at(broker).readOn();
    }

    private void expect(QueueName name, Broker broker, long position) {
        SubscribedQueue queue = queues.get(name);
        if (queue != null) {
            queue.expect(broker, position);
        }
    }

    /** See {@link ArrivalListener#offer}. */
    public Awaited offer(Collection<QueueName> names, @Nullable Offer offer) {
        Awaited awaited = Awaited.BY_NOBODY;
        for (QueueName name : names) {
            SubscribedQueue queue = queues.get(name);
            if (queue != null && (offer == null || !queue.offer(offer))) {
                awaited = Awaited.HERE;
            }
        }
        return awaited;
    }

    /** Whether a queue has subscribers, and no reader at a broker. */
    public boolean lacksReader(QueueName name, Broker broker) {
        SubscribedQueue queue = queues.get(name);
        return queue != null && !queue.readers().containsKey(broker);
    }

    boolean hasNoCheckSince(QueueName name, long nanos) {
        SubscribedQueue queue = queues.get(name);
        return queue != null && queue.checks.areNoneSince(nanos);
    }

    /** Whether the queues know of their entries in the feed, up to a log position. */
    public boolean hasFeedPassed(Broker broker, long position) {
        return feeds.at(broker).hasPassed(position);
    }

    /** Offers a stored message, if the queue is known to have no earlier one for its subscriber. */
    public void offerFirst(QueueName name, Broker broker, Offer offer) {
        SubscribedQueue queue = queues.get(name);
        if (queue != null) {
            queue.offerFirst(broker, offer);
        }
    }

    /** See {@link ArrivalListener#onSend}. */
    public void onSend(Collection<QueueName> names, CompletionStage<?> done) {
        for (QueueName name : names) {
            SubscribedQueue queue = queues.get(name);
            if (queue != null) {
                queue.lastSend = done;
            }
        }
        starting.onSend(names, done);
    }

    /** @param isInFeed whether the message names this gateway's feed */
    public void onArrival(
            QueueName name, Broker broker, long position, @Nullable Content content, Source source, boolean isInFeed) {
        Objects.requireNonNull(arrivals.get(source)).increment();
        if (source != Source.OWN) {
            fromOthers.increment();
        } else if (position != ArrivalListener.UNKNOWN) {
            starting.onStored(name, broker.name(), position);
        }
        SubscribedQueue queue = queues.get(name);
        if (queue == null || !queue.onArrival(broker, position, content, isInFeed ? feeds.at(broker) : null)) {
            keepForNextSubscriber(name, broker, position);
        } else if (source == Source.OWN && position != ArrivalListener.UNKNOWN) {
            // Only after a reader has taken the arrival: see SubscribedQueue.offer.
            queue.announcedAt = broker.name();
        }
    }

    private void keepForNextSubscriber(QueueName name, Broker broker, long position) {
        earlyArrivals.add(name, broker, position);
        // A subscriber may have joined since the caller looked, and may have read the early arrivals before this
        // arrival was added. So we look again. At worst the queue is told twice.
        SubscribedQueue queue = queues.get(name);
        if (queue != null) {
            queue.onArrival(broker, position, null, null);
        }
    }

    private final class FedQueues implements Feeds.Readers {
        @Override
        public @Nullable SharedQueueReader expect(QueueName name, Broker broker, FeedEntry entry) {
            SubscribedQueue queue = queues.get(name);
            SharedQueueReader reader = queue == null ? null : queue.expect(broker, entry);
            if (reader == null) {
                keepForNextSubscriber(name, broker, entry.lastOwn());
            }
            return reader;
        }

        @Override
        public void check(QueueName name, Broker broker) {
            SubscribedQueue queue = queues.get(name);
            if (queue != null) {
                queue.check(broker);
            }
        }
    }

    public boolean isSubscribed(QueueName queue) {
        return queues.containsKey(queue);
    }

    /** @param receiver gets the notices that other gateways have stored in this gateway's feeds */
    public void onStoredNotices(Consumer<Payload> receiver) {
        feeds.onNotices(receiver);
    }

    /**
     * Reads the feed at a broker from now on, also without a subscriber.
     *
     * @param preview gets the stored notices that may wait for the broker's boundary, ahead of their order
     */
    public void readFeedAt(Broker broker, Consumer<Payload> preview) {
        feeds.previewNotices(broker, preview);
    }

    /** @param listener runs when a broker has deleted entries of a feed that were not read */
    void onGapInFeed(Runnable listener) {
        feeds.onGap(listener);
    }

    public void close() {
        feeds.close();
    }

    /** The number of arrivals that this gateway has not stored itself. */
    public long arrivalsFromOthers() {
        return fromOthers.sum();
    }

    void closeIdleReaders() {
        queues.values().forEach(queue -> queue.closeIdleReaders(earlyArrivals));
    }

    Collection<SubscribedQueue> all() {
        return queues.values();
    }

    /**
     * A master answers again. Subscribers that resumed while it was away have not read there yet, or have read from a
     * slave that lacked the last messages. No notice will announce these messages again, so their queues are read now.
     * See {@code SubscribedQueuesTest#aResumedSubscriberGetsWhatItsReaderLackedWhenTheMasterIsBack}.
     */
    @Override
    public void onAvailable(Broker broker) {
        feeds.restartAt(broker);
        if (!queues.isEmpty()) {
            feeds.at(broker);
        }
        queues.values().stream().filter(SubscribedQueue::hasResumedSubscriber).forEach(queue -> {
            if (queue.readers().containsKey(broker)) {
                queue.check(broker); // a slave may have lacked messages
            } else {
                queue.readMissed(broker, reader(queue.name(), broker), null, EarlyEnds.NOT_ASKED);
            }
        });
    }

    /**
     * The broker has lost part of its commit log, so new messages may get offsets that the readers have passed. Each
     * reader must find its place in the new log.
     * See {@code SubscribedQueuesTest#aReaderFindsItsPlaceInTheNewLogWithoutANotice}.
     */
    @Override
    public void onLoss(Broker broker) {
        feeds.restartAt(broker);
        for (SubscribedQueue queue : queues.values()) {
            SharedQueueReader reader = queue.readers().get(broker);
            if (reader != null) {
                reader.check();
            }
        }
    }

    /** Also for a queue without subscribers. */
    public QueueReader reader(QueueName name, Broker broker) {
        LightQueue queue = new LightQueue(cluster.calls(), buckets, broker, name, fillers, bucketIndex);
        return new QueueReader(cluster.calls(), queue, context.meters(), bursts, copies, replication);
    }
}
