// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Subscription;
import org.apache.rocketmq.mqtt.common.model.SubscriptionOptions;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ClockedHost;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.deliver.memory.Absence;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.AwaitedAck;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.OutgoingMessage;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Outlet;
import org.apache.rocketmq.mqtt.cs.deliver.outlet.Receiver;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter;
import org.jspecify.annotations.Nullable;

/**
 * The delivery to one stored session, without a gateway. The test plays the brokers, the metadata, the receiver and the
 * clock, so it decides the order of all events. A light queue has the name of its filter.
 */
final class ScriptedSession implements AutoCloseable {
    static final int WINDOW = 4;
    static final ClientId CLIENT = new ClientId("c");

    final FakePorts fakes = new FakePorts();
    final Brokers brokers = new Brokers();
    final Client client = new Client();
    final Writer writer = new Writer();
    final SessionDelivery delivery;
    boolean isLeaseUnchecked;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Host host = new ClockedHost(() -> Instant.ofEpochMilli(this.millis), () -> ++this.nanos);
    private final EventLoopDelivery loop;
    private final List<SessionDelivery> others = new ArrayList<>();
    private long millis = 1_000_000;
    private long nanos;

    /** For a client of MQTT 5.0 that gets one copy for overlapping filters. */
    ScriptedSession() {
        this(BacklogLimits.NONE);
    }

    ScriptedSession(BacklogLimits limits) {
        this(new Receiver(CLIENT, WINDOW, false, true, true, true), limits);
    }

    ScriptedSession(Receiver receiver) {
        this(receiver, BacklogLimits.NONE);
    }

    private ScriptedSession(Receiver receiver, BacklogLimits limits) {
        channel.freezeTime();
        Nodes nodes = Overridden.of(Nodes.class, fakes.member, "isLeaseUnchecked", none -> isLeaseUnchecked);
        MessageCache cache = new MessageCache(
                new MemoryBudget(128 << 20, fakes.meters),
                brokers,
                DevicePorts.NONE.replays(),
                fakes.metadata,
                fakes.meters);
        loop = new EventLoopDelivery(
                host,
                DeliverySettings.of(TestSettings.defaults().build()),
                new EventLoopDelivery.Stores(
                        brokers,
                        fakes.store,
                        fakes.metadata,
                        DevicePorts.NONE.replays(),
                        (to, message, outcome) -> {},
                        cache,
                        nodes),
                limits,
                fakes.tracer,
                new DeliveryMeters(host, fakes.meters),
                channel.eventLoop());
        delivery = new SessionDelivery(loop, new ChannelOwner(channel), client, receiver, writer);
    }

    static Message message(String topic, String payload, int qos) {
        return new Message(new TopicName(topic), Payload.ofUtf8(payload), Qos.of(qos), false, null);
    }

    QueueSubscription subscribe(String filter, int qos) {
        return resume(filter, qos, brokers.recentPoint(), null);
    }

    QueueSubscription resume(String filter, int qos, StartPoint from, @Nullable Absence absence) {
        QueueSubscription subscription = delivery.resume(queueOf(filter), from, absence, Qos.of(qos));
        subscription.grant(new Subscription(new TopicFilter(filter), Qos.of(qos)));
        run();
        return subscription;
    }

    /** Another session of the event loop subscribes. */
    void subscribeOther(String filter) {
        Receiver receiver = new Receiver(new ClientId("other"), WINDOW, false, true, true, true);
        SessionDelivery other =
                new SessionDelivery(loop, new ChannelOwner(channel), new Client(), receiver, SessionWriter.NONE);
        other.subscribe(queueOf(filter), brokers.recentPoint(), Qos.AT_MOST_ONCE);
        others.add(other);
    }

    void renewLease() {
        isLeaseUnchecked = false;
        fakes.member.leaseIsSure(true);
    }

    /** An absence that ends now. */
    Absence absence() {
        Absence absence = new Absence(host, brokers, new ChannelOwner(channel));
        absence.end(() -> {}, channel.pipeline()::fireExceptionCaught);
        return absence;
    }

    static QueueName queueOf(String filter) {
        return new QueueName(filter.replace('/', '-').replace('#', '_'));
    }

    Queue queue(String filter, String broker) {
        return brokers.queues
                .computeIfAbsent(queueOf(filter), name -> new HashMap<>())
                .computeIfAbsent(broker, name -> new Queue(filter, broker));
    }

    long nanos() {
        return host.nanos();
    }

    long millis() {
        return millis;
    }

    /** Runs the tasks that are due. */
    void run() {
        for (int i = 0; i < 10; i++) {
            channel.runPendingTasks();
        }
        channel.checkException();
    }

    void pass(Duration time) {
        millis += time.toMillis();
        nanos += time.toNanos();
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        run();
    }

    /** The payloads and PUBRELs since the last call. */
    List<String> received() {
        run();
        List<String> received = List.copyOf(client.received);
        client.received.clear();
        return received;
    }

    @Override
    public void close() {
        delivery.close();
        others.forEach(SessionDelivery::close);
        run();
        loop.close();
        channel.finishAndReleaseAll();
    }

    /** One light queue at one broker. */
    final class Queue implements SharedQueue {
        final String filter;
        final String broker;
        final List<StoredMessage> entries = new ArrayList<>();
        MessageWindow window = MessageWindow.emptyAt(0);
        boolean isInBucket;
        long reached = -1;

        /** What another thread does just before {@link #unreadFrom}. */
        Runnable beforeUnreadFrom = () -> {};

        /** The same, just after it. */
        Runnable afterUnreadFrom = () -> {};

        @Nullable
        Passed passed;

        int fetches;
        int skips;
        CompletionStage<?> skipsWaitFor = CompletableFuture.completedStage(null);
        int mostPerFetch = Integer.MAX_VALUE;
        Runnable onFetch = () -> {};

        /** How often a session has asked for the {@link #end}. */
        int endRequests;

        /** Each of these requests is answered when this completes. */
        CompletionStage<?> endsWaitFor = CompletableFuture.completedStage(null);

        /** Each fetch is answered when this completes. */
        CompletionStage<?> fetchesWaitFor = CompletableFuture.completedStage(null);

        /** The log positions of the early messages that a session has asked the queue to read. */
        final List<Long> requested = new ArrayList<>();

        private int announced;

        private Queue(String filter, String broker) {
            this.filter = filter;
            this.broker = broker;
        }

        /** Stores an entry of which the gateway does not learn. Returns its log position. */
        long storeUnannounced(Message message) {
            long position = brokers.append(broker);
            entries.add(new StoredMessage(message, entries.size(), position, millis));
            return position;
        }

        /** Stores a message of which the gateway learns, but which it must read. Returns its log position. */
        long store(String payload, int qos) {
            long position = storeUnannounced(message(filter, payload, qos));
            announce();
            return position;
        }

        void announce() {
            announced = entries.size();
            listener().ifPresent(LightQueues.QueueListener::onChange);
        }

        /** The gateway reads all entries. */
        void read() {
            announced = entries.size();
            window = window.append(entries.subList((int) window.end(), announced), Integer.MAX_VALUE, Long.MAX_VALUE);
            tell();
        }

        void tell() {
            listener().ifPresent(listener -> {
                listener.onChange();
                listener.onNews(this);
            });
            run();
        }

        long storeAndRead(String payload, int qos) {
            long position = store(payload, qos);
            read();
            return position;
        }

        /** Stores a message, and shows it before its entry is read. Returns its log position. */
        long showEarly(String payload, int qos) {
            Message message = message(filter, payload, qos);
            long position = storeUnannounced(message);
            showEarly(new StoredMessage(message, window.early().end(), position, millis));
            return position;
        }

        void showEarly(StoredMessage message) {
            window = window.withEarly(window.early().append(List.of(message), Integer.MAX_VALUE, Long.MAX_VALUE));
            tell();
        }

        /** The window moves behind all entries, so a session must fetch those that it lacks. */
        void skipToEnd() {
            announced = entries.size();
            window = MessageWindow.emptyAt(entries.size());
            tell();
        }

        @Override
        public @Nullable Passed passed() {
            return passed;
        }

        @Override
        public void reached(long offset) {
            reached = offset;
        }

        private Optional<LightQueues.QueueListener> listener() {
            return Optional.ofNullable(brokers.listeners.get(name()));
        }

        @Override
        public QueueName name() {
            return queueOf(filter);
        }

        @Override
        public String broker() {
            return broker;
        }

        @Override
        public long unreadFrom() {
            beforeUnreadFrom.run();
            long unread = firstUnread();
            afterUnreadFrom.run();
            return unread;
        }

        private long firstUnread() {
            if (announced <= window.end()) {
                return Long.MAX_VALUE;
            }
            return window.end() == 0 ? 0 : entries.get((int) window.end() - 1).commitLogOffset() + 1;
        }

        @Override
        public long latestAtMostOnce() {
            return entries.stream()
                    .filter(entry -> entry.message().qos() == Qos.AT_MOST_ONCE)
                    .mapToLong(StoredMessage::commitLogOffset)
                    .max()
                    .orElse(-1);
        }

        @Override
        public boolean mayHaveEntriesOfOthers() {
            return isInBucket;
        }

        @Override
        public void read(long position) {
            requested.add(position);
        }

        @Override
        public MessageWindow window() {
            return window;
        }

        @Override
        public CompletionStage<Long> locate(long mark) {
            return CompletableFuture.completedStage(entries.stream()
                    .filter(entry -> entry.commitLogOffset() < mark)
                    .count());
        }

        @Override
        public CompletionStage<Slice> fetch(long offset, int max) {
            int end = Math.min(entries.size(), (int) offset + Math.min(max, mostPerFetch));
            fetches++;
            onFetch.run();
            Slice slice = new Slice(entries.subList((int) offset, end), end);
            return fetchesWaitFor.thenApply(due -> slice);
        }

        @Override
        public CompletionStage<Long> end() {
            endRequests++;
            long end = Math.max(announced, window.end());
            return endsWaitFor.thenApply(due -> end);
        }

        /** Skips nothing. */
        @Override
        public CompletionStage<Skipped> skip(long offset, long end, Unwanted unwanted) {
            skips++;
            return skipsWaitFor.thenApply(due -> Skipped.NOTHING);
        }
    }

    /** The brokers "x" and "y". */
    static final class Brokers implements LightQueues {
        final Set<String> failed = new HashSet<>();
        final Set<String> refusingPulls = new HashSet<>();
        final List<StartPoint> cuts = new ArrayList<>();

        /** The calls of {@link Interest#findUnannounced}. The test answers them. */
        final List<CompletableFuture<Void>> checks = new ArrayList<>();

        /** What {@link #read} answers at a broker; otherwise it returns the entry. */
        final Map<String, CompletionStage<Optional<StoredMessage>>> reads = new HashMap<>();

        /** The ends of the logs that the brokers have told without a further request; null for the present ones. */
        @Nullable
        StartPoint told;

        /** The answers to {@link #currentPoint}; null for the present ends. */
        @Nullable
        CompletableFuture<StartPoint> answer;

        int questions;

        /** The answer to {@link Interest#expiredFrom}. */
        long expired;

        private final Map<QueueName, Map<String, Queue>> queues = new HashMap<>();
        private final Map<QueueName, QueueListener> listeners = new HashMap<>();
        private StartPoint ends = new StartPoint(Map.of("x", 100L, "y", 100L));

        private long append(String broker) {
            long position = ends.at(broker);
            ends = ends.with(broker, position + 10);
            return position;
        }

        private Optional<Queue> find(QueueName queue, String broker) {
            return Optional.ofNullable(queues.getOrDefault(queue, Map.of()).get(broker));
        }

        @Override
        public QueueName queueOf(TopicFilter filter) {
            return ScriptedSession.queueOf(filter.value());
        }

        @Override
        public QueueName peerQueueOf(ClientId client) {
            return new QueueName("direct");
        }

        @Override
        public QueueName retryQueueOf(ClientId client) {
            return new QueueName("retries");
        }

        @Override
        public CompletionStage<StartPoint> startPoint(TopicFilter filter) {
            return CompletableFuture.completedStage(ends);
        }

        @Override
        public boolean canDeliver() {
            return true;
        }

        @Override
        public CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter) {
            return startPoint(filter);
        }

        @Override
        public CompletionStage<Void> routeAdded(TopicFilter filter) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public StartPoint firstPoint() {
            return StartPoint.EARLIEST;
        }

        @Override
        public boolean expectResume(QueueName queue, Map<String, KnownEntry> known) {
            return false;
        }

        @Override
        public StartPoint recentPoint() {
            return ends;
        }

        @Override
        public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
            questions++;
            return answer == null ? CompletableFuture.completedStage(ends) : answer;
        }

        @Override
        public StartPoint pointSince(long nanos) {
            return told == null ? ends : told;
        }

        @Override
        public boolean hasFailed(String broker) {
            return failed.contains(broker);
        }

        @Override
        public List<StartPoint> cuts() {
            return cuts;
        }

        @Override
        public boolean refusesPulls(String broker) {
            return refusingPulls.contains(broker);
        }

        @Override
        public Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
            listeners.put(queue, listener);
            return new Interest() {
                @Override
                public boolean expectsMessages(String broker) {
                    return find(queue, broker)
                            .filter(found -> found.announced > 0)
                            .isPresent();
                }

                @Override
                public @Nullable KnownEntry knownEntry(String broker) {
                    return find(queue, broker)
                            .map(found -> found.window)
                            .filter(window -> window.size() > 0)
                            .map(window -> window.get(window.end() - 1))
                            .map(last -> new KnownEntry(0, last.offset(), last.commitLogOffset()))
                            .orElse(null);
                }

                @Override
                public CompletionStage<Long> expiredFrom(String broker, long offset) {
                    return CompletableFuture.completedStage(expired);
                }

                @Override
                public CompletionStage<Void> findUnannounced(String broker) {
                    CompletableFuture<Void> check = new CompletableFuture<>();
                    checks.add(check);
                    return check;
                }

                @Override
                public void close() {
                    listeners.remove(queue);
                }
            };
        }

        @Override
        public Interest resume(
                QueueName queue,
                StartPoint from,
                Map<String, KnownEntry> known,
                QueueListener listener,
                Executor executor) {
            return watch(queue, from, listener, executor);
        }

        @Override
        public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
            return reads.getOrDefault(
                    entry.broker(),
                    CompletableFuture.completedFuture(find(entry.queue(), entry.broker()).stream()
                            .flatMap(queue -> queue.entries.stream())
                            .filter(stored -> stored.commitLogOffset() == entry.place())
                            .findFirst()));
        }
    }

    static final class Client implements Outlet {
        boolean isWritable = true;
        boolean isFullAfterNext;
        boolean takesExpired;
        boolean hasUnread;
        boolean mayRepeat = true;
        long writableBytes = 1 << 20;
        Predicate<String> takesFrom = broker -> true;
        Predicate<String> includesPayload = payload -> true;

        /** A copy for more subscriptions is too large for the client. */
        int mostSubscriptions = Integer.MAX_VALUE;

        private final List<String> received = new ArrayList<>();

        @Override
        public void send(OutgoingMessage message) {
            received.add(message.message().payload().utf8());
            isWritable &= !isFullAfterNext;
        }

        @Override
        public boolean includes(OutgoingMessage message) {
            return includesPayload.test(message.message().payload().utf8());
        }

        @Override
        public boolean takesExpired() {
            return takesExpired;
        }

        @Override
        public void sendRelease(int packetId) {
            received.add("PUBREL " + packetId);
        }

        @Override
        public void flush() {}

        @Override
        public boolean isWritable() {
            return isWritable;
        }

        @Override
        public long writableBytes() {
            return writableBytes;
        }

        @Override
        public boolean accepts(Message message, Qos qos, List<SubscriptionOptions> options) {
            return options.size() <= mostSubscriptions;
        }

        @Override
        public boolean mayRepeat(TopicName topic, Qos qos, boolean isReplayed) {
            return mayRepeat;
        }

        @Override
        public boolean mayHaveUnreadAcknowledgements() {
            return hasUnread;
        }

        @Override
        public boolean takesFrom(String broker) {
            return takesFrom.test(broker);
        }
    }

    /** Stores nothing before the test calls {@link #completeFlushes}. */
    static final class Writer implements SessionWriter {
        final List<SessionChange> changes = new ArrayList<>();

        /** The position of each queue when it last reported progress. */
        final Map<QueueName, Long> positions = new HashMap<>();

        final List<Runnable> flushes = new ArrayList<>();
        boolean isStored = true;

        void completeFlushes() {
            List<Runnable> due = List.copyOf(flushes);
            flushes.clear();
            due.forEach(Runnable::run);
        }

        /** The log positions of the messages that were written as in flight, in their order. */
        List<Long> inFlight() {
            return changes.stream()
                    .filter(SessionChange.Sent.class::isInstance)
                    .map(change -> ((SessionChange.Sent) change).delivery().source())
                    .map(source -> ((Delivery.Queued) source).place())
                    .toList();
        }

        @Override
        public boolean isStored() {
            return isStored;
        }

        @Override
        public void add(SessionChange change) {
            changes.add(change);
        }

        @Override
        public void queueStarted(QueueName queue, StartPoint from) {}

        @Override
        public void progressed(QueueProgress progress) {
            positions.put(progress.queue(), progress.sentUpTo());
        }

        @Override
        public CompletionStage<Void> flush() {
            CompletableFuture<Void> stored = new CompletableFuture<>();
            flush(() -> stored.complete(null));
            return stored;
        }

        @Override
        public void flush(Runnable onStored) {
            flushes.add(onStored);
        }

        @Override
        public boolean wasTaken(int packetId) {
            return false;
        }

        @Override
        public List<SessionChange> close() {
            return List.of();
        }
    }

    /** A PUBACK that the client awaits until the test {@linkplain #send sends} it. */
    static final class PubAck implements AwaitedAck {
        boolean isHurried;
        private final CompletableFuture<Void> sent = new CompletableFuture<>();

        void send() {
            sent.complete(null);
        }

        @Override
        public boolean holdsBack() {
            return !sent.isDone();
        }

        @Override
        public void hurry() {
            isHurried = true;
        }

        @Override
        public void after(Runnable task) {
            var _ = sent.thenRun(task);
        }
    }
}
