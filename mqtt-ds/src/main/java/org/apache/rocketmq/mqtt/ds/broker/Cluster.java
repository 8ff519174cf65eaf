// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient.IDLE_MILLIS;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.broker.health.BrokerFactsCalls;
import org.apache.rocketmq.mqtt.ds.broker.queue.LightQueueCensus;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.mqtt.ds.broker.remoting.RequestCounters;
import org.apache.rocketmq.mqtt.ds.broker.topology.ClusterChoice;
import org.apache.rocketmq.mqtt.ds.broker.topology.FirstTopicsKey;
import org.apache.rocketmq.mqtt.ds.broker.topology.NameServerCalls;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueBudget;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.apache.rocketmq.mqtt.ds.internal.NameBudget;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The brokers and topics of the gateway's RocketMQ cluster. Owns the connections to its servers. Thread-safe. */
public final class Cluster implements AutoCloseable {

    /** Brokers register every 30 s by default, and the scripts give a start one minute. */
    public static final Duration REGISTRATION_WAIT = Duration.ofSeconds(40);

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final Backoff CONNECT_PAUSES = new Backoff(50, 50);
    private static final long SAVE_MILLIS = 2_000;

    private final List<String> nameServers;
    private final Scheduler scheduler;
    private final EventLoops loops = new EventLoops();
    private final AsyncRemotingClient sends;
    private final AsyncRemotingClient pulls;
    private final AsyncRemotingClient names;
    private final NameServerCalls nameServer;
    private final BrokerCalls calls;
    private final SafeEnds safeEnds;
    private final UnavailableBrokers unavailable;
    private final CommitLogTracker commitLogs;
    private final CommitLogStateStore store;
    private final BrokerTable brokers;
    private final MissingBrokers missing;
    private final ClusterChoice choice;
    private final TopicRoutes routes;
    private final CreatedTopics createdTopics;
    private final FirstTopicsKey firstTopics;
    private final OpenTopics openTopics;
    private final StrayMessages strays;
    private final EffectiveNameBudget nameBudget;
    private final LightQueueBudgets budgets;
    private final BrokerListeners listener = new BrokerListeners();
    private volatile boolean nameServerAnswers;

    /** Completes with the time at which {@link #start} has found a broker. */
    private final CompletableFuture<Long> reachedAtNanos = new CompletableFuture<>();

    /** The brokers that {@link #start} waits for, with their addresses. */
    private volatile List<String> unregistered = List.of();

    private volatile @Nullable RepeatingTask refreshing;
    private volatile @Nullable RepeatingTask saving;
    private volatile @Nullable RepeatingTask watching;
    private volatile @Nullable RepeatingTask confirming;

    /** @param bookmarks stores the state of the commit logs, the created topics and light queues, for all nodes */
    public Cluster(
            Host host,
            Network network,
            List<String> nameServers,
            ClusterAccess access,
            int maxFileLightQueues,
            NameBudget maxRocksDbLightQueues,
            ClusterHooks hooks,
            Bookmarks bookmarks,
            Scheduler scheduler,
            Meters meters) {
        this.nameServers = List.copyOf(nameServers);
        this.scheduler = scheduler;
        RequestCounters requests = new RequestCounters(meters);
        sends = new AsyncRemotingClient(
                host,
                network,
                nameServers,
                access.credentials(),
                loops,
                IDLE_MILLIS,
                this::sendConnectionClosed,
                requests);
        pulls = new AsyncRemotingClient(
                host, network, nameServers, access.credentials(), loops, IDLE_MILLIS, this::connectionClosed, requests);
        names = new AsyncRemotingClient(host, network, nameServers, access.credentials(), address -> {});
        nameServer = new NameServerCalls(names);
        unavailable = new UnavailableBrokers(scheduler, this::probe, meters);
        calls = new BrokerCalls(new BrokerConnections(sends, pulls, this::ask, unavailable, meters), hooks);
        this.safeEnds = new SafeEnds(calls, this::allBrokers);
        unavailable.tryWith(calls.sends()::trial);
        unavailable.onReturn(calls.sharedPulls::failOutdated);
        store = new CommitLogStateStore(bookmarks);
        brokers = new BrokerTable(host, store);
        missing = new MissingBrokers(bookmarks, brokers);
        choice = new ClusterChoice(access.cluster());
        routes = new TopicRoutes(nameServer, brokers, choice, calls);
        createdTopics = new CreatedTopics(bookmarks);
        firstTopics = new FirstTopicsKey(nameServer, nameServers);
        openTopics = new OpenTopics(bookmarks, routes, firstTopics);
        strays = new StrayMessages(openTopics, routes, bookmarks, host::nanos, meters);
        commitLogs = new CommitLogTracker(calls, nameServer, brokers, scheduler, store, () -> listener);
        nameBudget = new EffectiveNameBudget(maxRocksDbLightQueues, bookmarks, hooks.allCountNames(), host::nanos);
        budgets = new LightQueueBudgets(
                brokers,
                new BrokerFactsCalls(pulls),
                new LightQueueCensus(bookmarks),
                maxFileLightQueues,
                nameBudget,
                scheduler,
                meters);
        meters.gauge("mqtt_brokers_left_out", () -> away().size());
        meters.gauge(
                "mqtt_broker_index_lag_ms",
                () -> answering().stream()
                        .mapToLong(broker -> broker.index.lagMillis())
                        .max()
                        .orElse(0));
    }

    /** A method, since the tracker is created after the classes that call it. */
    private CompletionStage<Void> ask(Broker broker) {
        return commitLogs.refreshMark(broker);
    }

    /** Uses both connections to the broker, one after the other, since either can be interrupted. */
    private CompletionStage<?> probe(Broker broker) {
        CompletionStage<?> answer = calls.admin().probe(broker);
        var _ = commitLogs.refreshMark(broker);
        return answer;
    }

    private void sendConnectionClosed(String address) {
        brokersAt(address).forEach(broker -> broker.interruptedSends().connectionEnded());
        connectionClosed(address);
    }

    /** The next connection may reach a server with another commit log. */
    private void connectionClosed(String address) {
        brokersAt(address).forEach(Broker::wasAway);
    }

    private Stream<Broker> brokersAt(String address) {
        return brokers.all().stream().filter(broker -> broker.address().equals(address));
    }

    public Host host() {
        return calls.host();
    }

    public EventLoops eventLoops() {
        return loops;
    }

    /** Completes when the brokers are known. Until then, the name server is asked repeatedly. */
    public CompletionStage<Void> start(long refreshMillis) {
        return store.load()
                .thenCompose(loaded -> nameBudget.start(!store.hadEarlierRun()))
                .thenCompose(decided -> {
                    brokers.restore();
                    return missing.load()
                            .thenCompose(known -> new Retry(CONNECT_PAUSES, scheduler::after)
                                    .run(failures -> connect().thenCompose(done -> requireRegistrations())))
                            .thenRun(() -> {
                                refreshing = scheduler.every(refreshMillis, this::refreshInBackground);
                                saving = scheduler.every(SAVE_MILLIS, commitLogs::save);
                            });
                });
    }

    /** Completes when {@link #start} has found a broker. It then waits up to {@link #REGISTRATION_WAIT} for others. */
    public CompletionStage<Void> whenReached() {
        return reachedAtNanos.thenRun(() -> {});
    }

    private CompletionStage<Void> connect() {
        return refresh().handle((done, fault) -> {
            if (isReachable()) { // even if a broker did not answer
                reachedAtNanos.complete(host().nanos());
                return null;
            }
            unregistered = List.of();
            if (fault != null && GatewayException.of(fault).category() == Category.FATAL) {
                throw GatewayException.of(fault);
            }
            LOG.debug("{}, trying again", describeProblem(), fault);
            throw new GatewayException(Category.RETRY, describeProblem());
        });
    }

    /**
     * Brokers register with a new name server one after another, and the topics of a late one would move and lose their
     * order. So this fails with RETRY while an unlisted master answers at its last address. One that does not register in
     * time counts as failed.
     */
    private CompletionStage<Void> requireRegistrations() {
        Set<String> running = new ConcurrentSkipListSet<>();
        List<CompletionStage<Boolean>> pings = new ArrayList<>();
        for (Broker broker : brokers.recentlyMissing()) {
            for (String address : missing.lastAddresses(broker)) {
                if (!brokers.listsServerAt(address)) {
                    pings.add(calls.connections
                            .ping(address, AsyncRemotingClient.TIMEOUT_MILLIS)
                            .handle((answer, fault) -> fault == null && running.add(broker.name() + '@' + address)));
                }
            }
        }
        return Stages.all(pings).thenRun(() -> {
            unregistered = List.copyOf(running);
            if (running.isEmpty()) {
                return;
            }
            if (host().nanos() - reachedAtNanos.join() < REGISTRATION_WAIT.toNanos()) {
                throw new GatewayException(Category.RETRY, describeProblem());
            }
            LOG.warn("{}, starting without", describeProblem());
            unregistered = List.of();
        });
    }

    /**
     * Starts to count the light queues of brokers and to watch their indexes and epochs. To be called after
     * {@link #start}, and completed before the first send.
     *
     * @param topic one that the gateway may send to
     */
    public CompletionStage<Void> watchLightQueues(RouteTable subscribed, String topic) {
        IndexWatch indexes = new IndexWatch(calls, commitLogs, topic);
        watching = scheduler.every(IndexWatch.INTERVAL_MILLIS, () -> {
            for (Broker broker : answering()) {
                var _ = indexes.check(broker);
            }
            brokers.all().forEach(Broker::restartLeft);
        });
        confirming = scheduler.every(Broker.EPOCH_LEASE_MILLIS / 2, commitLogs::confirmEpochs);
        calls.sends()
                .awaitNewQueues(
                        broker -> new NewLightQueues(broker, calls::readableEnd, budgets::updateSoon, scheduler));
        return budgets.start(subscribed, store.hadEarlierRun());
    }

    /** The room at the broker that has the least. It includes each {@link #onLightQueueUse} at once. Cheap. */
    public LightQueueRoom lightQueueRoom() {
        return budgets.room();
    }

    /** A message names this light queue, so a broker may create it. Cheap, and harmless if it is repeated. */
    public void onLightQueueUse(String queue) {
        budgets.onUse(queue);
    }

    /** A request names this light queue at a broker that remembers it. Cheap, and harmless if it is repeated. */
    public void onLightQueueRequest(String queue) {
        budgets.onRequest(queue);
    }

    /** The broker has needed buckets, so it has had more light queues than the metadata has counted. */
    public void onBucketsFound(Broker broker) {
        budgets.assumeScarceRoom(broker);
    }

    /** The {@link Bookmarks#RESTORE} at the start; 0 if there was none. */
    public long restore() {
        return store.restore();
    }

    /** The {@link NameBudget} that applies now; 0 for none. */
    public int nameBudget() {
        return nameBudget.names();
    }

    /** Whether the key of that budget is not set, and its default does not apply to this installation yet. */
    public boolean holdsBackNameBudget() {
        return nameBudget.isHeldBack();
    }

    /** See {@link LightQueueBudget#wideBucketsDue}. */
    public int wideBucketsDue(Broker broker) {
        return budgets.wideBucketsDue(broker);
    }

    /** Also those that are not listed. */
    public Collection<Broker> allBrokers() {
        return brokers.all();
    }

    /** Empty while the broker has enough room for light queues. */
    public Optional<BrokerProblem> lightQueueProblem(Broker broker) {
        return budgets.problemOf(broker);
    }

    /** Null if the broker has no limit of light queues. */
    public BrokerState.@Nullable QueueUse lightQueueUse(Broker broker) {
        return budgets.useAt(broker);
    }

    /** Why {@link #start} has not completed, for the operator. */
    public String describeProblem() {
        List<String> late = unregistered;
        String problem = late.isEmpty()
                ? choice.describeProblem()
                : "does not list " + String.join(", ", late) + " (expected: a running broker registers every 30 s)";
        return "name server " + String.join(";", nameServers)
                + (nameServerAnswers ? ": " + problem : ": does not answer");
    }

    private void refreshInBackground() {
        CompletionStage<Void> _ = refresh().whenComplete((done, fault) -> {
            if (fault != null) {
                LOG.warn("the name server does not answer, using the known brokers: {}", brokers.all(), fault);
                CompletionStage<Void> unusedRead = commitLogs.adopt(brokers.all()); // others may know a new master
            }
        });
    }

    CompletionStage<Void> refresh() {
        return nameServer
                .members()
                .whenComplete((members, fault) -> {
                    nameServerAnswers = fault == null;
                    if (fault != null) {
                        brokers.all().forEach(Broker::listFailed);
                    }
                })
                .thenApply(choice::own)
                .thenCompose(members -> answering(brokers.recentlyListed(members.servers()))
                        .thenCompose(answering -> {
                            List<Broker> returned = brokers.list(members.servers(), answering);
                            missing.save();
                            calls.capabilities.repeat(answering());
                            budgets.poll();
                            var _ = commitLogs.adopt(brokers.all());
                            return commitLogs
                                    .poll()
                                    .thenRun(() -> returned.forEach(broker -> listener.onAvailable(broker)));
                        }));
    }

    /** The brokers that answer. After its restart, a name server may not list a broker for up to a minute. */
    private CompletionStage<Set<Broker>> answering(List<Broker> asked) {
        Set<Broker> answering = ConcurrentHashMap.newKeySet();
        return Stages.all(asked.stream()
                        .map(broker -> calls.admin()
                                .probe(broker)
                                .handle((answer, fault) -> fault == null && answering.add(broker)))
                        .toList())
                .thenApply(done -> answering);
    }

    public SafeEnds safeEnds() {
        return safeEnds;
    }

    public BrokerCalls calls() {
        return calls;
    }

    public CommitLogTracker commitLogs() {
        return commitLogs;
    }

    public TopicRoutes routes() {
        return routes;
    }

    /** The brokers that the name server lists, including those with only a slave. */
    public Collection<Broker> brokers() {
        return brokers.listed();
    }

    /** The brokers that messages can be sent to: see {@link Broker#takesMessages}. */
    public Collection<Broker> masters() {
        return brokers.all().stream().filter(Broker::takesMessages).toList();
    }

    /** The brokers that answer, including those that cannot store: see {@link Broker#answers}. */
    public Collection<Broker> answering() {
        return brokers.all().stream().filter(Broker::answers).toList();
    }

    /** The brokers that do not answer or refuse messages, without those that were removed for good. */
    public Collection<Broker> away() {
        return brokers.all().stream().filter(Broker::isAway).toList();
    }

    /**
     * An operator removed a broker for good.
     *
     * @return false if this node does not know the broker
     * @throws IllegalArgumentException if the name server lists it
     */
    public boolean forget(String name) {
        Broker broker = brokers.all().stream() // also those known only from the metadata
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
        if (broker == null) {
            return false;
        }
        if (broker.isListed()) {
            throw new IllegalArgumentException(
                    broker + " is listed by the name server (expected: a broker that was removed)");
        }
        broker.forget();
        commitLogs.save();
        LOG.info("broker={} was removed for good", broker);
        return true;
    }

    /** The brokers that may have stored a message: those that are up, or down and expected back. */
    public Collection<Broker> possible() {
        List<Broker> possible = new ArrayList<>(); // not a stream: this runs for each stored message
        for (Broker broker : brokers.all()) {
            if (!broker.isRemoved()) {
                possible.add(broker);
            }
        }
        return possible;
    }

    /** The brokers without which an answer to an operator is not complete, including those that are down. */
    public Collection<Broker> expected() {
        return brokers.all().stream().filter(broker -> !broker.isForgotten()).toList();
    }

    /** A broker by its name, even if it is down; null if the name server never listed it since the gateway started. */
    public @Nullable Broker broker(String name) {
        return brokers.find(name);
    }

    /**
     * The broker of a log position that another gateway may have found. A later log generation is first read from the
     * metadata. Fails with RETRY if the broker is unknown.
     */
    public CompletionStage<Broker> brokerAt(String name, long position) {
        Broker broker = brokers.find(name);
        if (broker == null) {
            return CompletableFuture.failedStage(new GatewayException(
                    Category.RETRY, "broker " + name + " is unknown (expected: listed by a name server)"));
        }
        return broker.isOfLaterGeneration(position)
                ? commitLogs.adopt(broker).thenApply(adopted -> broker)
                : CompletableFuture.completedStage(broker);
    }

    /** The topic of answers to waiting producers, which all brokers have. */
    public String replyTopic() {
        return MixAll.getReplyTopic(choice.name());
    }

    /** Adds a listener. */
    public void listen(BrokerListener newListener) {
        listener.add(newListener);
    }

    /** Whether a broker delivers messages to devices, even if it is down now; true if no broker is known. */
    public boolean hasLightQueues() {
        Collection<Broker> possible = possible();
        return possible.isEmpty()
                || possible.stream().anyMatch(broker -> broker.capabilities().hasLightQueues());
    }

    /** Whether a broker has light queues and still adds new messages to them. True if no broker is known. */
    public boolean delivers() {
        Collection<Broker> possible = possible();
        return possible.isEmpty() || possible.stream().anyMatch(Broker::delivers);
    }

    public List<Finding> findings() {
        return possible().stream()
                .flatMap(broker -> broker.capabilities().findings().stream())
                .sorted(Comparator.comparing(Finding::severity).thenComparing(Finding::text))
                .toList();
    }

    public CreatedTopics createdTopics() {
        return createdTopics;
    }

    public FirstTopicsKey firstTopics() {
        return firstTopics;
    }

    public OpenTopics openTopics() {
        return openTopics;
    }

    public StrayMessages strays() {
        return strays;
    }

    public boolean isReachable() {
        return nameServerAnswers && brokers.all().stream().anyMatch(Broker::hasMaster);
    }

    @Override
    public void close() {
        for (RepeatingTask task : Arrays.asList(refreshing, saving, watching, confirming)) {
            if (task != null) {
                task.stop();
            }
        }
        budgets.close();
        unavailable.close();
        commitLogs.close();
        pulls.close();
        sends.close();
        names.close();
    }
}
