// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.mqtt.common.internal.access.LoginAttempt;
import org.apache.rocketmq.mqtt.common.internal.access.QueuingAuthenticator;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.access.UserNames;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.DevicePorts;
import org.apache.rocketmq.mqtt.common.internal.port.LocalRoutes;
import org.apache.rocketmq.mqtt.common.internal.store.PublishStore;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.Delivery;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Authorizer.Person;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMessageStore;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.PublishHistory;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Origin;
import org.apache.rocketmq.mqtt.common.port.RetainedStore.Page;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteTable.RouteListener;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claimed;
import org.apache.rocketmq.mqtt.common.port.SessionStore.DueWill;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.port.internal.Precedence;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.cs.memory.MessageCache;
import org.jspecify.annotations.Nullable;

/** All ports in memory, each with a {@link PortControl}. */
public final class FakePorts {

    private static final Authenticator ACCEPTS_ALL =
            credentials -> CompletableFuture.completedStage(new Authenticator.Accepted("somebody"));

    public final CountingMeters meters = new CountingMeters();

    /** To be replaced before a gateway is created. */
    public MemoryBudget memory = new MemoryBudget(128 << 20, meters);

    public volatile List<StartPoint> cuts = List.of();
    public volatile boolean brokersRefusePulls;

    public final InMemoryRoutes routes = new InMemoryRoutes();
    public final InMemoryMessageStore store;
    public final InMemoryCluster cluster = new InMemoryCluster();
    /** The nodes as this gateway sees them. */
    public final InMemoryCluster.Member member = cluster.join("here");

    public final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    public final PortControl appends = new PortControl();
    /** Delays the results of storing messages with a key. */
    public final PortControl appendAnswers = new PortControl();

    public final PortControl retryCopies = new PortControl();
    public final PortControl deadLetters = new PortControl();

    public final PortControl routeAdds = new PortControl();
    public final PortControl writes = new PortControl();

    public final PortControl releases = new PortControl();
    public final PortControl claimBarriers = new PortControl();
    /** Delays the publication of wills. */
    public final PortControl reports = new PortControl();

    public final PortControl reads = new PortControl();
    public final PortControl puts = new PortControl();
    public final PortControl finds = new PortControl();
    /** Delays the results of reads. */
    public final PortControl findAnswers = new PortControl();

    public final PortControl starts = new PortControl();
    /** Controls {@code LightQueues.routeAdded}, which starts to read the messages of backend services. */
    public final PortControl backendReads = new PortControl();

    public final PortControl claims = new PortControl();
    /** Delays the results of session claims. */
    public final PortControl claimAnswers = new PortControl();

    public final PortControl logins = new PortControl();
    /** Clients with a will that is due, and that no gateway has tried to store yet. */
    public final Set<ClientId> untriedWills = ConcurrentHashMap.newKeySet();

    /** The clients whose wills are due to another node. */
    public final Set<ClientId> foreignWills = ConcurrentHashMap.newKeySet();

    /** To be replaced before a gateway is created. */
    public BacklogLimits backlogs = BacklogLimits.NONE;

    /** How far the wall clock of the gateway is ahead, which makes all stored messages older. */
    public volatile long laterMillis;

    /** The changes of the latest release. */
    public volatile List<SessionChange> released = List.of();

    public boolean isAnnouncing;
    public volatile CompletableFuture<Void> hold = CompletableFuture.completedFuture(null);
    public StartPoint firstPoint = StartPoint.EARLIEST;
    public boolean watchesThrow;
    /** Delays the ends of the logs. */
    public final PortControl ends = new PortControl();

    /** The ends of the logs that this gateway knows without asking; null if it knows the present ones. */
    public @Nullable StartPoint known;

    /** Whether the brokers do not tell this gateway the ends of their logs. */
    public boolean endsAreUnknown;

    public boolean brokersHaveFailed;

    /** False for a gateway that has not reached the broker since its start. */
    public boolean knowsLogEnds = true;
    /** What a broker told that was silent; null if none was. */
    public @Nullable StartPoint toldEnds;

    /** Changes messages on their way to a retry queue. */
    public UnaryOperator<Message> setAside = message -> message;

    /** Messages that were sent again and may have been stored before. */
    public final AtomicInteger lookedFor = new AtomicInteger();

    /** For each stored message of QoS 2, whether subscribers could have got it from memory. */
    public final List<Boolean> qos2FromMemory = new CopyOnWriteArrayList<>();

    /** Of each message below QoS 2 that a client has published. */
    public final Queue<PublishHistory> histories = new ConcurrentLinkedQueue<>();

    /** The clock of {@link #stalls}. */
    public final AtomicLong stallClock = new AtomicLong();

    public final PauseDetector stalls = new PauseDetector(stallClock::get);
    public Authenticator authenticator = ACCEPTS_ALL;
    public Authorizer authorizer = Authorizer.OPEN;

    /** To be replaced before a gateway is created. */
    public Tenants tenants = Tenants.none();

    public Quotas quotas = DevicePorts.NONE.quotas();

    public ClientEvents events = ClientEvents.UNUSED;
    public Tracer tracer = Tracer.NONE;

    public FakePorts() {
        this(1, 4_096);
    }

    public FakePorts(int brokers, int windowSize) {
        store = new InMemoryMessageStore(routes, brokers, windowSize);
    }

    boolean allowsEverything() {
        return authenticator.equals(ACCEPTS_ALL) && authorizer.equals(Authorizer.OPEN);
    }

    public MessageCache newCache() {
        return new MessageCache(memory, ports().queues(), DevicePorts.NONE.replays(), metadata, meters);
    }

    public Ports ports() {
        return ports(member);
    }

    /** The ports of another gateway with the same stores. */
    public Ports ports(InMemoryCluster.Member node) {
        RetainedStore retained = new GatedRetained();
        return new Ports(
                new GatedStore(),
                new GatedQueues(),
                new GatedRoutes(),
                new GatedSessions(),
                new GatedWills(),
                retained,
                new RetainedOrder(retained, Host.system()),
                new ChangingRetries(),
                new GatedAuthenticator(),
                authorizer,
                memory,
                meters,
                node,
                node,
                stalls,
                events,
                tracer);
    }

    private final class GatedAuthenticator implements QueuingAuthenticator, UserNames {
        @Override
        public CompletionStage<Optional<String>> findUser(Tenant tenant, String name) {
            return UserNames.of(authenticator).findUser(tenant, name);
        }

        @Override
        public CompletionStage<Verdict> authenticate(Credentials credentials, LoginAttempt attempt) {
            return logins.pass(() -> QueuingAuthenticator.authenticate(authenticator, credentials, attempt));
        }

        @Override
        public @Nullable Exchange begin(String method, Credentials credentials, LoginAttempt attempt) {
            return QueuingAuthenticator.begin(authenticator, method, credentials, attempt);
        }
    }

    private final class GatedSessions implements SessionStore {

        @Override
        public CompletionStage<Void> claimsKnownToAll() {
            return claimBarriers.pass(() -> CompletableFuture.completedStage(null));
        }

        @Override
        public CompletionStage<Void> delayWill(Claim claim, Duration delay) {
            return writes.pass(() -> metadata.delayWill(claim, delay));
        }

        @Override
        public CompletionStage<Void> park(Claim claim, List<SessionChange> last, Payload seal, Duration patience) {
            return releases.pass(() -> metadata.park(claim, last, seal, patience));
        }

        @Override
        public CompletionStage<Claimed> unpark(Claim parked, Payload seal) {
            return claims.pass(() -> metadata.unpark(parked, seal)).thenCompose(this::answer);
        }

        @Override
        public CompletionStage<Claimed> claim(ClaimRequest request) {
            return claims.pass(() -> metadata.claim(request)).thenCompose(this::answer);
        }

        @Override
        public CompletionStage<Answer> claim(
                ClaimRequest request, Person holder, long approvedEpoch, BooleanSupplier isWanted) {
            return claims.pass(() -> metadata.claim(request, holder, approvedEpoch, isWanted))
                    .thenCompose(this::answer);
        }

        @Override
        public CompletionStage<Claimed> claimForOperator(ClaimRequest request) {
            return claims.pass(() -> metadata.claimForOperator(request)).thenCompose(this::answer);
        }

        private <T> CompletionStage<T> answer(T claimed) {
            return claimAnswers.pass(() -> CompletableFuture.completedStage(claimed));
        }

        @Override
        public Pack newPack() {
            return this::writeTaken;
        }

        @Override
        public CompletionStage<Optional<List<SessionChange>>> findLateEnd(Claim fenced) {
            return metadata.findLateEnd(fenced);
        }

        @Override
        public boolean keepsRoutes(Collection<TopicFilter> filters) {
            return metadata.keepsRoutes(filters);
        }

        @Override
        public void onLoss(Runnable listener) {
            metadata.onLoss(listener);
        }

        @Override
        public CompletionStage<Void> write(Claim claim, List<SessionChange> changes) {
            return writes.pass(() -> metadata.write(claim, changes));
        }

        @Override
        public CompletionStage<Set<Integer>> writeTaken(Claim claim, List<SessionChange> changes) {
            return writes.pass(() -> metadata.writeTaken(claim, changes));
        }

        @Override
        public CompletionStage<Void> release(Claim claim, List<SessionChange> last) {
            released = last;
            return releases.pass(() -> metadata.release(claim, last));
        }

        @Override
        public CompletionStage<Optional<DueWill>> end(Claim claim, List<SessionChange> last) {
            return releases.pass(() -> metadata.end(claim, last));
        }
    }

    private final class GatedWills implements WillStore {
        @Override
        public CompletionStage<Void> discard(Claim claim) {
            return releases.pass(() -> metadata.discard(claim));
        }

        @Override
        public CompletionStage<Boolean> isDueHere(Claim claim) {
            return metadata.isDueHere(claim).thenApply(isDue -> isDue && !foreignWills.contains(claim.client()));
        }

        @Override
        public CompletionStage<Void> offerToClientsNode(Claim ended) {
            return CompletableFuture.completedStage(null); // there is no other
        }

        @Override
        public CompletionStage<Void> whenNotDue(Claim ended) {
            return metadata.whenNotDue(ended);
        }

        @Override
        public boolean takeFirstAttempt(DueWill will) {
            return untriedWills.remove(will.claim().client());
        }

        @Override
        public void listen(Consumer<DueWill> listener) {
            metadata.listen(listener);
        }

        @Override
        public CompletionStage<Void> published(DueWill will) {
            return reports.pass(() -> metadata.published(will));
        }
    }

    private final class GatedRetained implements RetainedStore {
        @Override
        public CompletionStage<Put> put(Message message, Origin origin, @Nullable Precedence precedence) {
            return puts.pass(() -> metadata.put(message, origin, precedence));
        }

        @Override
        public int sequenceOf(TopicName topic) {
            return metadata.sequenceOf(topic);
        }

        @Override
        public CompletionStage<Page> find(TopicFilter filter, @Nullable TopicName after, int maxBytes, long asOf) {
            return finds.pass(() -> metadata.find(filter, after, maxBytes, asOf))
                    .thenCompose(page -> findAnswers.pass(() -> CompletableFuture.completedStage(page)));
        }
    }

    private final class ChangingRetries implements RetryStore {
        @Override
        public CompletionStage<Void> setAside(ClientId client, Message message, int attempt) {
            return retryCopies.pass(() -> store.setAside(client, setAside.apply(message), attempt));
        }

        @Override
        public CompletionStage<Void> bury(ClientId client, Message message, String reason) {
            return deadLetters.pass(() -> store.bury(client, message, reason));
        }
    }

    private final class GatedStore implements MessageStore {
        @Override
        public CompletionStage<Void> afterHold() {
            return hold;
        }

        @Override
        public boolean isAnnouncing(ClientId publisher) {
            return isAnnouncing;
        }

        @Override
        public void checkSize(Message message) {
            store.checkSize(message);
        }

        @Override
        public CompletionStage<Void> append(Message message) {
            return appends.pass(() -> store.append(message));
        }

        @Override
        public CompletionStage<Void> append(Message message, PublishHistory history) {
            histories.add(history);
            return appends.pass(() -> store.append(message, history));
        }

        @Override
        public CompletionStage<Void> appendOnce(Message message, String key, boolean again, BooleanSupplier wanted) {
            lookedFor.addAndGet(again ? 1 : 0);
            return appends.pass(() -> store.appendOnce(message, key, again, wanted))
                    .thenCompose(stored -> appendAnswers.pass(() -> {
                        PublishHistory history =
                                wanted instanceof PublishStore.Attempt attempt ? attempt.history() : null;
                        qos2FromMemory.add(history != null && history.stored(message, "broker-0"));
                        return CompletableFuture.completedStage(null);
                    }));
        }
    }

    private final class GatedRoutes extends LocalRoutes {
        @Override
        public CompletionStage<Void> add(TopicFilter filter) {
            return routeAdds.pass(() -> routes.add(filter));
        }

        @Override
        public void remove(TopicFilter filter) {
            routes.remove(filter);
        }

        @Override
        public void match(TopicName topic, Consumer<TopicFilter> found) {
            routes.match(topic, found);
        }

        @Override
        public boolean mayHave(TopicFilter filter) {
            return routes.mayHave(filter);
        }

        @Override
        public boolean hasPeer(ClientId client) {
            return routes.hasPeer(client);
        }

        @Override
        public void others(TopicFilter filter, Consumer<String> node) {
            routes.others(filter, node);
        }

        @Override
        public void others(ClientId client, Consumer<String> node) {
            routes.others(client, node);
        }

        @Override
        public void listen(RouteListener listener) {
            routes.listen(listener);
        }
    }

    private final class GatedQueues implements LightQueues {
        @Override
        public List<StartPoint> cuts() {
            return cuts;
        }

        @Override
        public boolean refusesPulls(String broker) {
            return brokersRefusePulls;
        }

        @Override
        public StartPoint firstPoint() {
            return firstPoint;
        }

        @Override
        public QueueName queueOf(TopicFilter filter) {
            return store.queueOf(filter);
        }

        @Override
        public QueueName peerQueueOf(ClientId client) {
            return store.peerQueueOf(client);
        }

        @Override
        public QueueName retryQueueOf(ClientId client) {
            return store.retryQueueOf(client);
        }

        @Override
        public Interest resume(
                QueueName queue,
                StartPoint from,
                Map<String, KnownEntry> known,
                QueueListener listener,
                Executor executor) {
            return store.resume(queue, from, known, listener, executor);
        }

        @Override
        public CompletionStage<Optional<StoredMessage>> read(Delivery.Queued entry) {
            return reads.pass(() -> store.read(entry));
        }

        @Override
        public CompletionStage<StartPoint> startPoint(TopicFilter filter) {
            return starts.pass(() ->
                    knowsLogEnds ? store.startPoint(filter) : CompletableFuture.completedStage(StartPoint.EARLIEST));
        }

        @Override
        public CompletionStage<StartPoint> startPointBeforeRoute(TopicFilter filter) {
            return startPoint(filter);
        }

        @Override
        public boolean canDeliver() {
            return store.canDeliver();
        }

        @Override
        public boolean expectResume(QueueName queue, Map<String, KnownEntry> known) {
            return store.expectResume(queue, known);
        }

        @Override
        public CompletionStage<Void> routeAdded(TopicFilter filter) {
            return backendReads.pass(() -> store.routeAdded(filter));
        }

        @Override
        public boolean hasFailed(String broker) {
            return brokersHaveFailed;
        }

        @Override
        public StartPoint recentPoint() {
            return known == null ? store.recentPoint() : known;
        }

        @Override
        public CompletionStage<StartPoint> currentPoint(long sinceNanos) {
            return ends.pass(() -> CompletableFuture.completedStage(pointSince(sinceNanos)));
        }

        @Override
        public StartPoint pointSince(long nanos) {
            Map<String, Long> marks = new HashMap<>((toldEnds == null ? store.recentPoint() : toldEnds).marks());
            marks.replaceAll((broker, mark) -> endsAreUnknown ? StartPoint.UNKNOWN : mark);
            return new StartPoint(marks);
        }

        @Override
        public Interest watch(QueueName queue, StartPoint from, QueueListener listener, Executor executor) {
            if (watchesThrow) {
                throw new IllegalStateException("a bug behind the port");
            }
            return store.watch(queue, from, listener, executor);
        }
    }
}
