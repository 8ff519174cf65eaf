// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.internal.access.Quotas;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.host.Retry;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.internal.port.AbsentSessions;
import org.apache.rocketmq.mqtt.common.internal.port.BrokerProbe;
import org.apache.rocketmq.mqtt.common.internal.port.LeaseNotices;
import org.apache.rocketmq.mqtt.common.internal.port.MessageSearch;
import org.apache.rocketmq.mqtt.common.internal.port.TopicAdmission;
import org.apache.rocketmq.mqtt.common.internal.port.TopicDecisions;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.internal.timetable.Timetable;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.model.UnreadMessages.Content;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientDirectory;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageArchive;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.NoPeers;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Redelivery;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.StoredQueues;
import org.apache.rocketmq.mqtt.common.port.Tracer;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler.RepeatingTask;
import org.apache.rocketmq.mqtt.ds.backend.BackendReader;
import org.apache.rocketmq.mqtt.ds.backend.LightQueueDispatcher;
import org.apache.rocketmq.mqtt.ds.backend.RepeatedSends;
import org.apache.rocketmq.mqtt.ds.backend.RouteRequestHandler;
import org.apache.rocketmq.mqtt.ds.backend.TopicFollower;
import org.apache.rocketmq.mqtt.ds.bring.BringContext;
import org.apache.rocketmq.mqtt.ds.bring.Bringer;
import org.apache.rocketmq.mqtt.ds.bring.OperatorDecisions;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ClusterHooks;
import org.apache.rocketmq.mqtt.ds.broker.MasterProbe;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.TopicQueues;
import org.apache.rocketmq.mqtt.ds.broker.TrialSends;
import org.apache.rocketmq.mqtt.ds.broker.topology.FirstTopicsKey;
import org.apache.rocketmq.mqtt.ds.bucket.Boundaries;
import org.apache.rocketmq.mqtt.ds.bucket.BucketSearch;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.bucket.QueuePlacement;
import org.apache.rocketmq.mqtt.ds.capability.Finding;
import org.apache.rocketmq.mqtt.ds.carry.Carrier;
import org.apache.rocketmq.mqtt.ds.carry.CarryContext;
import org.apache.rocketmq.mqtt.ds.directory.InterestedNodes;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicDirectory;
import org.apache.rocketmq.mqtt.ds.directory.TopicQuota;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.fetch.DisplacedEntries;
import org.apache.rocketmq.mqtt.ds.fetch.HiddenEntries;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.format.NamespaceOwners;
import org.apache.rocketmq.mqtt.ds.format.Namespaces;
import org.apache.rocketmq.mqtt.ds.inspect.MessageFinder;
import org.apache.rocketmq.mqtt.ds.inspect.MessageHistory;
import org.apache.rocketmq.mqtt.ds.inspect.QueueInspector;
import org.apache.rocketmq.mqtt.ds.inspect.QueueScanner;
import org.apache.rocketmq.mqtt.ds.internal.BrokerProblem;
import org.apache.rocketmq.mqtt.ds.internal.BrokerState;
import org.apache.rocketmq.mqtt.ds.internal.EventLoops;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.ds.internal.LightQueueRoom;
import org.apache.rocketmq.mqtt.ds.internal.Network;
import org.apache.rocketmq.mqtt.ds.layout.LayoutAgreement;
import org.apache.rocketmq.mqtt.ds.peer.ArrivalExchange;
import org.apache.rocketmq.mqtt.ds.peer.FeedLeaseNotices;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Source;
import org.apache.rocketmq.mqtt.ds.read.MissedMessageSweep;
import org.apache.rocketmq.mqtt.ds.read.SubscribedQueues;
import org.apache.rocketmq.mqtt.ds.replay.LogReplays;
import org.apache.rocketmq.mqtt.ds.replay.ReplaySettings;
import org.apache.rocketmq.mqtt.ds.send.LmqMessageStore;
import org.apache.rocketmq.mqtt.ds.send.LmqRetryStore;
import org.apache.rocketmq.mqtt.ds.send.OrphanedBursts;
import org.apache.rocketmq.mqtt.ds.send.SendSettings;
import org.jspecify.annotations.Nullable;

/** Connects the message store, the light queues and the reader of backend messages on one RocketMQ cluster. */
public final class DataServer implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final long TOPIC_RETRY_MILLIS = 200;
    private static final long HIDDEN_REFRESH_MILLIS = 2_000;

    /** Topics are refreshed less often than brokers. */
    private static final int TOPIC_REFRESH_FACTOR = 3;

    private final Host host;
    private final StoreSettings settings;
    private final Scheduler scheduler;
    private final RouteTable routes;
    private final Gateways gateways;
    private final Bookmarks bookmarks;
    private final Cluster cluster;
    private final ParentTopics parents;
    private final QueueDirectory queues;
    private final Meters meters;
    private final TopicDirectory topics;
    private final BrokerHealth health;
    private final BucketUse buckets;
    private final BucketSearch bucketSearch;
    private final Boundaries boundaries;
    private final QueueInspector inspector;
    private final LightQueueDispatcher dispatcher;
    private final BackendReader backend;
    private final SubscribedQueues subscribedQueues;
    private final HiddenEntries hidden;
    private final DisplacedEntries displaced;
    private volatile Consumer<TopicName> serviceObserver = topic -> {};
    private volatile BacklogLimits backlogLimits = BacklogLimits.NONE;
    private final LmqMessageStore store;
    private final LayoutAgreement layout;
    private final LmqRetryStore retries;
    private final OrphanedBursts orphans;
    private final Bringer bringer;
    private final InterestedNodes interestedNodes;
    private final ArrivalExchange arrivals;
    private final MissedMessageSweep sweep;
    private volatile String startProblem = ""; // why the current step of the start is not done
    private boolean acceptsAnyVersion;
    private @Nullable RepeatingTask refreshing;
    private @Nullable RepeatingTask readingHidden;
    private @Nullable RepeatingTask readingFirstTopics;
    private @Nullable ReceiptDesk receipts;
    private volatile @Nullable Carrier carrier;
    private @Nullable TopicFollower routeRequests;

    /**
     * The metadata that the data server needs.
     *
     * @param routes must have the filters of all stored sessions before {@link #start}
     * @param bookmarks names with {@code bring/}, {@code broker/}, {@code buckets/}, {@code feed/}, {@code hidden/}, {@code layout/}, {@code queues/} and
     *     {@code topic} are reserved
     */
    public record Metadata(RouteTable routes, Bookmarks bookmarks, RetainedOrder retained, Gateways gateways) {}

    /** On the real host. */
    public DataServer(
            StoreSettings settings,
            Metadata metadata,
            Scheduler scheduler,
            PauseDetector pauses,
            Tracer tracer,
            Meters meters) {
        this(Host.system(), Network.system(), settings, metadata, scheduler, pauses, tracer, meters);
    }

    /** @param scheduler needs one thread, which no task blocks; the caller updates {@code pauses} */
    public DataServer(
            Host host,
            Network network,
            StoreSettings settings,
            Metadata metadata,
            Scheduler scheduler,
            PauseDetector pauses,
            Tracer tracer,
            Meters meters) {
        this.host = host;
        this.settings = settings;
        this.scheduler = scheduler;
        this.meters = meters;
        this.routes = metadata.routes();
        this.gateways = metadata.gateways();
        this.bookmarks = metadata.bookmarks();
        Set<String> closed = settings.topicAccess().closed();
        Set<String> reserved = new HashSet<>(settings.reservedTopics());
        reserved.removeAll(closed);
        reserved.addAll(List.of(settings.dispatchTopic(), settings.retryTopic(), settings.notifyRetryTopic()));
        parents = new ParentTopics(settings.defaultParentTopic(), reserved, closed, this::skipsSlash);
        Set<String> own = new HashSet<>(reserved);
        own.add(settings.defaultParentTopic());
        SendSettings sending = settings.forSending();
        ClusterHooks hooks = new ClusterHooks(
                new NamespaceOwners(own, Tenants.none()),
                this::repair,
                this::isRouted,
                this::confirmBoundary,
                new TrialSends(this::trialQueue, sending.sendTimeout().toMillis(), sending.awaitSlave()),
                this::isUpgraded);
        cluster = new Cluster(
                host,
                network,
                settings.nameServers(),
                settings.access(),
                settings.maxFileLightQueues(),
                settings.nameBudget(),
                hooks,
                metadata.bookmarks(),
                scheduler,
                meters);
        topics = new TopicDirectory(
                cluster,
                settings.forTopics(),
                settings.defaultParentTopic(),
                new TreeSet<>(settings.ownTopics()),
                meters);
        queues = new QueueDirectory(routes, settings.hasPrivateP2p(), this::isUpgraded);
        RecentBursts bursts = new RecentBursts();
        boundaries = new Boundaries(
                cluster,
                bookmarks,
                gateways.nodes().self(),
                routes,
                this::mayAnnounceBoundary,
                this::isUpgraded,
                scheduler);
        buckets = new BucketUse(bookmarks, gateways.nodes().self(), routes, boundaries, scheduler);
        bucketSearch = new BucketSearch(cluster, buckets, bookmarks, settings.dispatchTopic(), scheduler);
        inspector = new QueueInspector(cluster, buckets, new QueueScanner(cluster, buckets));
        QueuePlacement placement = new QueuePlacement(
                cluster::lightQueueRoom,
                cluster::onLightQueueUse,
                buckets,
                cluster.calls()::takesRoom,
                host::nanos,
                meters);
        subscribedQueues = new SubscribedQueues(
                gateways.nodes().self(),
                !(gateways.peers() instanceof NoPeers),
                settings.forReading(),
                cluster,
                buckets,
                bursts,
                this::startReading,
                this::whenAtSlave,
                scheduler,
                meters);
        hidden = new HiddenEntries(cluster, parents, settings.dispatchTopic(), bookmarks);
        displaced = new DisplacedEntries(cluster, parents, subscribedQueues.fillers());
        health = new BrokerHealth(cluster, topics, host::nanos, meters);
        cluster.listen(subscribedQueues);
        cluster.listen(health);
        interestedNodes = new InterestedNodes(routes);
        sweep = new MissedMessageSweep(subscribedQueues, cluster, scheduler, meters);
        arrivals = new ArrivalExchange(
                gateways.nodes(),
                gateways.peers(),
                interestedNodes,
                subscribedQueues,
                sweep,
                cluster,
                this::storeNotices,
                settings.deliverFromMemory(),
                scheduler,
                meters);
        store = new LmqMessageStore(
                sending,
                cluster,
                new LmqMessageStore.Directories(
                        parents, topics, queues, placement, bursts, gateways.nodes(), gateways.peers()),
                scheduler,
                pauses,
                arrivals,
                tracer,
                meters);
        subscribedQueues.chooseBrokersBy(message -> store.layout().hashOf(message.topic(), message.publisher()));
        layout = new LayoutAgreement(
                new LayoutAgreement.Settings(
                        settings.brokerChoice(),
                        settings.skipsLeadingSlash(),
                        settings.dispatchTopic(),
                        settings.refreshInterval(),
                        sending.sendTimeout(),
                        sending.storeTimeout()),
                new LayoutAgreement.Parts(
                        bookmarks,
                        RouteCopy.of(routes),
                        gateways.nodes(),
                        gateways.peers()::isLinked,
                        store.barrier(),
                        arrivals::whenAllKnownToPeers,
                        subscribedQueues::expectBefore,
                        subscribedQueues::setCuts),
                cluster,
                topics,
                scheduler,
                meters);
        retries = new LmqRetryStore(store, meters);
        orphans = store.orphanedBursts(bookmarks);
        bringer = new Bringer(
                new BringContext(cluster, parents, topics, bookmarks, store.broughtWriter(meters), scheduler, meters),
                settings.refreshInterval().multipliedBy(TOPIC_REFRESH_FACTOR).plus(sending.storeTimeout()));
        dispatcher = new LightQueueDispatcher(
                store::dispatch,
                store.references(),
                queues,
                this::onArrivalFromService,
                cluster.routes()::hasLightQueues,
                new RepeatedSends(cluster.calls().keys()::findAll, meters),
                topic -> serviceObserver.accept(topic),
                () -> backlogLimits,
                scheduler,
                meters);
        backend = new BackendReader(
                settings.feedTopics(),
                settings.pullHold(),
                cluster,
                parents,
                topics,
                queues,
                metadata.bookmarks(),
                metadata.retained(),
                settings.clientIdUse().choosesQueue(),
                dispatcher,
                scheduler,
                meters);
        meters.gauge("mqtt_topics_closed_in_use", () -> undecidedTopics().size());
    }

    // The constructor passes the next methods to parts that it creates before the parts which these methods use.
    // No part calls them before start().

    private CompletionStage<PullResponse> repair(
            QueueAddress queue, long offset, PullResponse pulled, long earlierEnd) {
        return hidden.of(queue, offset, pulled, earlierEnd).thenCompose(whole -> displaced.of(queue, offset, whole));
    }

    private boolean isUpgraded() {
        return gateways.nodes().allSupport(Feature.FORMAT_7);
    }

    private boolean skipsSlash() {
        return store.layout().skipsSlash();
    }

    private boolean isRouted(String storedIn, TopicName topic) {
        return parents.mayStore(storedIn, topic.value()) && cluster.openTopics().isOpen(storedIn);
    }

    private CompletionStage<Void> confirmBoundary(Broker broker) {
        return boundaries.confirm(broker);
    }

    private CompletionStage<Void> whenAtSlave(Broker broker, long position, String topic) {
        return store.whenAtSlave(broker, position, topic);
    }

    private CompletionStage<Void> startReading(TopicFilter filter) {
        return backend.startReading(filter);
    }

    /** Only gateways read this topic, and they skip the messages of a trial. */
    private @Nullable QueueAddress trialQueue(Broker broker) {
        TopicQueues queues = topics.known(settings.notifyRetryTopic());
        return queues == null ? null : queues.usedAt(broker, 0);
    }

    private CompletionStage<Void> storeNotices(String node, String broker, Payload notices) {
        return store.storeNotices(node, broker, notices);
    }

    /** Messages would wait for the lease of a gateway that has just died. */
    private boolean mayAnnounceBoundary() {
        Nodes nodes = gateways.nodes();
        return nodes.living().stream()
                .allMatch(each ->
                        each.name().equals(nodes.self()) || gateways.peers().isLinked(each.name()));
    }

    /** A service that names a light queue creates it, too. */
    private void onArrivalFromService(
            QueueName queue, Broker broker, long position, @Nullable Content content, Source source) {
        cluster.onLightQueueUse(queue.value());
        arrivals.onArrival(queue, broker, position, content, source);
    }

    /** Lets the gateway start beside a release of RocketMQ that loses messages. To be called before the start. */
    public void acceptAnyVersion() {
        acceptsAnyVersion = true;
    }

    /**
     * Waits up to {@code patience} for a name server that lists a broker.
     *
     * @throws GatewayException REFUSED beside a release of RocketMQ that loses messages; otherwise FATAL
     */
    public void start(Duration patience) {

        long refreshMillis = settings.refreshInterval().toMillis();
        buckets.start();
        try {
            CompletionStage<Void> started = cluster.openTopics()
                    .start(settings.namedTopics())
                    .thenCompose(known -> cluster.start(refreshMillis));
            host.await(started.acceptEither(cluster.whenReached(), either -> {}), patience);
            host.await(started, Cluster.REGISTRATION_WAIT.plus(START_TIMEOUT));
            refuseLosingReleases();
            followFirstTopics(refreshMillis);
            host.join(bucketSearch.start());
            host.await(
                    Stages.all(settings.ownTopics().stream()
                            .map(this::findOrCreate)
                            .toList()),
                    START_TIMEOUT);
            startProblem = "the metadata does not return the tenants";
            requireNoTenantInOwnNamespaces();
            startProblem = "the metadata does not return the brokers in use";
            host.await(layout.start(), START_TIMEOUT);
            startProblem = "the metadata does not return the number of light queues";
            host.await(cluster.watchLightQueues(routes, settings.dispatchTopic()), START_TIMEOUT);
            host.await(boundaries.load(), START_TIMEOUT);
            host.await(hidden.refresh(), START_TIMEOUT);
            readingHidden = scheduler.every(HIDDEN_REFRESH_MILLIS, () -> {
                var _ = hidden.refresh();
            });
            buckets.beginWhen(() -> cluster.lightQueueRoom() != LightQueueRoom.AMPLE);
            startProblem = "the metadata does not return the positions up to which backend messages were read";
            host.await(
                    backend.prepare().thenCompose(listed -> cluster.openTopics().refresh()), START_TIMEOUT);
            refreshing = scheduler.every(TOPIC_REFRESH_FACTOR * refreshMillis, topics::refresh);
            routes.listen(interestedNodes);
            arrivals.start();
            routes.listen(arrivals);
            routes.listen(backend);
            sweep.start(
                    gateways.nodes(), gateways.peers(), settings.sweepInterval().toMillis());
            host.await(backend.start(gateways.duties(), refreshMillis), START_TIMEOUT);
            tryRightToSend();
            answerRouteRequests();
            gateways.duties().join(OrphanedBursts.DUTY, orphans);
            gateways.duties().join(Bringer.DUTY, bringer);
            Optional.ofNullable(carrier).ifPresent(duty -> gateways.duties().join(Carrier.DUTY, duty));
            gateways.duties().ready();
        } catch (TimeoutException e) {
            throw new GatewayException(
                    Category.FATAL, startProblem.isEmpty() ? cluster.describeProblem() : startProblem, e);
        } catch (ExecutionException e) {
            throw new GatewayException(
                    Category.FATAL,
                    "cannot use " + settings.nameServers() + ": " + withCause(GatewayException.of(e)),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GatewayException(Category.FATAL, "interrupted while connecting to " + settings.nameServers(), e);
        }
    }

    /** Before the gateway creates a topic, or takes over work of other gateways. */
    private void refuseLosingReleases() {
        for (Finding finding : cluster.findings()) {
            if (finding.isOfLosingRelease() && !acceptsAnyVersion) {
                throw new GatewayException(Category.REFUSED, finding.text());
            }
        }
    }

    /** Without the list, the first messages of a listed topic would go to the default topic. */
    private void followFirstTopics(long refreshMillis)
            throws InterruptedException, ExecutionException, TimeoutException {
        startProblem = "no name server tells its key " + FirstTopicsKey.KEY;
        host.await(
                new Retry(new Backoff(TOPIC_RETRY_MILLIS, TOPIC_RETRY_MILLIS), scheduler::after)
                        .until(host.nanos() + START_TIMEOUT.toNanos(), host::nanos)
                        .run(failures -> readFirstTopics()),
                START_TIMEOUT);
        startProblem = "";
        readingFirstTopics = scheduler.every(refreshMillis, () -> {
            var _ = readFirstTopics(); // the cluster reports name servers that do not answer
        });
    }

    /** Release 2.2.0 keeps these topics closed, so it would not find a repeated message in them. */
    private CompletionStage<Void> readFirstTopics() {
        return isUpgraded() ? topics.readFirstTopics() : CompletableFuture.completedStage(null);
    }

    /** That tenant's clients and services would share topics with the default tenant. */
    private void requireNoTenantInOwnNamespaces() throws InterruptedException, ExecutionException, TimeoutException {
        NamespaceOwners owners = cluster.calls().owners();
        for (String topic : new TreeSet<>(owners.ownTopics())) {
            Tenant named = Namespaces.tenantOf(topic);
            host.await(owners.tenants().confirmExists(named), START_TIMEOUT);
            if (!owners.knownTenantOf(topic).isDefault()) {
                throw new GatewayException(
                        Category.FATAL,
                        "topic " + topic + " of the gateway: in the namespace of tenant " + named
                                + " (expected: another namespace, or none)");
            }
        }
    }

    /** Otherwise a gateway without this right would be ready until its first message. */
    private void tryRightToSend() {
        if (!settings.access().accessKey().isEmpty()) {
            host.join(Stages.all(cluster.masters().stream()
                    .map(cluster.calls().sends()::tryRight)
                    .toList()));
        }
    }

    private void answerRouteRequests() {
        RouteCopy copy = RouteCopy.of(routes);
        if (copy != null) {
            RouteRequestHandler handler = new RouteRequestHandler(
                    queues, copy, gateways.nodes(), dispatcher, store::copyForRequest, this::announce);
            routeRequests = new TopicFollower(
                    settings.notifyRetryTopic(), cluster, topics, bookmarks, handler.inOrder(), scheduler, meters);
            gateways.duties().join(routeRequests.duty(), routeRequests);
        }
    }

    private void announce(QueueName queue) {
        cluster.brokers().forEach(broker -> arrivals.onArrival(queue, broker, ArrivalListener.UNKNOWN, Source.FEED));
    }

    private CompletionStage<Void> findOrCreate(String topic) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        findOrCreate(topic, created);
        return created.thenRun(() -> cluster.createdTopics().add(topic));
    }

    /** Retries, since another gateway that starts at the same time may be creating the topic. */
    private void findOrCreate(String topic, CompletableFuture<Void> done) {
        topics.resolve(topic).whenComplete((queues, fault) -> {
            if (fault == null) {
                done.complete(null);
            } else if (isTemporary(GatewayException.of(fault)) && !done.isDone()) {
                startProblem = withCause(GatewayException.of(fault));
                scheduler.after(TOPIC_RETRY_MILLIS, () -> findOrCreate(topic, done));
            } else {
                done.completeExceptionally(fault);
            }
        });
    }

    /** False if a broker denies access: only an administrator can change that. */
    private static boolean isTemporary(GatewayException fault) {
        return fault.category() == Category.RETRY
                && !(fault.getCause() != null
                        && GatewayException.of(fault.getCause()).category() == Category.REFUSED);
    }

    private static String withCause(GatewayException fault) {
        Throwable cause = fault.getCause();
        return cause instanceof CompletionException || cause instanceof GatewayException
                ? fault.getMessage() + ": " + GatewayException.of(cause).getMessage()
                : String.valueOf(fault.getMessage());
    }

    /** For the launcher, which names the event loops of the clients. */
    public EventLoops eventLoops() {
        return cluster.eventLoops();
    }

    public MessageStore store() {
        return store;
    }

    public RetryStore retries() {
        return retries;
    }

    /** For operators. */
    public Redelivery redelivery() {
        return retries;
    }

    public LightQueues queues() {
        return subscribedQueues;
    }

    /** The budget in which the queues count their messages. The sessions share it. */
    public MemoryBudget memory() {
        return subscribedQueues.memory();
    }

    /** To be called once, before {@link #start}: from then on, messages of backend services get receipts too. */
    public void openReceipts(Timetable timetable, ReceiptDesk.Settings wanted) {
        ReceiptDesk desk = new ReceiptDesk(
                timetable, wanted, queues, archive()::idOf, gateways.nodes().self(), meters, host);
        backend.receipts().use(desk);
        receipts = desk;
    }

    /** Empty unless they were {@linkplain #openReceipts opened}. */
    public Optional<ReceiptDesk> receipts() {
        return Optional.ofNullable(receipts);
    }

    public TopicAdmission topicAdmission(Quotas quotas) {
        return new TopicQuota(parents, topics, quotas);
    }

    /** The caller closes them. */
    public LogReplays openReplays(ReplaySettings wanted) {
        return new LogReplays(
                cluster,
                parents,
                settings.hasPrivateP2p(),
                wanted,
                subscribedQueues.memory(),
                () -> store.appended() + subscribedQueues.arrivalsFromOthers(),
                scheduler,
                meters);
    }

    public EventPublisher.Stores eventStores() {
        return new EventPublisher.Stores(cluster, topics, bookmarks, store::dispatch, retries, store.spares());
    }

    /** For operators. */
    public MessageArchive archive() {
        return new MessageFinder(
                cluster,
                parents,
                settings.dispatchTopic(),
                settings.clientIdUse().choosesQueue());
    }

    /** For operators. */
    public StoredQueues inspector() {
        return inspector;
    }

    /** For operators. */
    public MessageSearch search() {
        return new MessageHistory(cluster, parents, buckets);
    }

    /** For operators: all brokers that are up, or expected back. */
    public List<BrokerState> brokerStates() {
        return health.states();
    }

    /** Tells a listener the topic of each message of a backend service that this gateway reads. It must be quick. */
    public void observeServices(Consumer<TopicName> listener) {
        serviceObserver = listener;
    }

    /** Without this call, no messages of services are read in namespaces. To be called before the start. */
    public void serveTenants(Tenants tenants) {
        Set<String> own = cluster.calls().owners().ownTopics();
        own.stream()
                .filter(Namespaces::isOfTenant)
                .forEach(topic -> tenants.namespaces().reserve(Namespaces.tenantOf(topic), topic));
        tenants.namespaces().findTopicsWith(cluster.routes()::topicsIn);
        cluster.calls().useOwners(new NamespaceOwners(own, tenants));
        tenants.listen(backend::onTenantsChanged);
    }

    /** The maximum age of a service's message counts from its send. To be called before the start. */
    public void limitBacklogs(BacklogLimits limits) {
        backlogLimits = limits;
    }

    /** Lets the messages of absent clients wait as long as their sessions. To be called before the start. */
    public void carryBacklogs(ClientDirectory clients, AbsentSessions sessions) {
        carrier = new Carrier(
                new CarryContext(
                        cluster,
                        subscribedQueues::reader,
                        topics::writableBrokers,
                        inspector,
                        store.carriedWriter(),
                        clients,
                        sessions,
                        () -> backlogLimits,
                        scheduler,
                        meters),
                this::isUpgraded);
    }

    /** A sentence for each kind of backlog that brokers will soon delete. Only one gateway has them. */
    public List<String> backlogProblems() {
        return Optional.ofNullable(carrier).map(Carrier::problems).orElse(List.of());
    }

    /** Whether a name server answered the last request and a broker is up. */
    public boolean isReady() {
        return cluster.isReachable();
    }

    /** Whether a broker answers and accepts messages. The name server lists a broker for some time after its end. */
    public boolean takesMessages() {
        return !topics.writableBrokers().isEmpty();
    }

    public boolean hasLightQueues() {
        return cluster.hasLightQueues();
    }

    /** Whether a broker has light queues, and adds new messages to them. */
    public boolean delivers() {
        return cluster.delivers();
    }

    /** The unmet requirements of all brokers, the most severe first. */
    public List<Finding> findings() {
        return Stream.concat(cluster.findings().stream(), store.findings(cluster.masters()).stream())
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
    }

    /** A line for each listed broker: name, address, version, and whether its master is down. */
    public List<String> brokers() {
        return cluster.brokers().stream()
                .map(broker -> broker + " " + broker.capabilities().version()
                        + (broker.hasMaster() ? "" : ", its master is away, slaves are read") + broker.describeFiles())
                .sorted()
                .toList();
    }

    /** For the launcher: what is wrong with each broker now. Its settings are in {@link #findings}. */
    public List<BrokerProblem> problems() {
        return health.problems();
    }

    /** For the launcher. */
    public BrokerProbe probe() {
        return new MasterProbe(cluster);
    }

    /** For the launcher. */
    public LeaseNotices leaseNotices() {
        return new FeedLeaseNotices(cluster, this::storeNotices, arrivals, subscribedQueues);
    }

    /** A sentence for each topic that waits for an operator, or for the copies of its messages. */
    public List<String> topicProblems() {
        return Stream.concat(undecidedTopics().stream(), bringer.unfinished().stream())
                .toList();
    }

    private List<String> undecidedTopics() {
        return cluster.strays().problems(backend::isSubscribed);
    }

    /** For operators. */
    public TopicDecisions topicDecisions() {
        return new OperatorDecisions(cluster, parents, topics, gateways.nodes(), settings.autoCreateTopics());
    }

    /** See {@code OpenTopics.warning}. */
    public Optional<String> topicWarning() {
        return cluster.openTopics().warning();
    }

    /** See {@link Cluster#holdsBackNameBudget}. */
    public boolean holdsBackNameBudget() {
        return cluster.holdsBackNameBudget();
    }

    /** See {@link LmqMessageStore#awaitSafe}. */
    public void awaitSafe(Duration limit) {
        try {
            store.awaitSafe(limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** See {@link Cluster#forget}. */
    public boolean forgetBroker(String name) {
        return cluster.forget(name);
    }

    @Override
    public void close() {
        if (readingFirstTopics != null) {
            readingFirstTopics.stop();
        }
        if (readingHidden != null) {
            readingHidden.stop();
        }
        if (refreshing != null) {
            refreshing.stop();
        }
        layout.close();
        buckets.close();
        bucketSearch.close();
        sweep.close();
        subscribedQueues.close();
        if (routeRequests != null) {
            var _ = routeRequests.end();
        }
        CompletionStage<Void> unusedEnd = orphans.end();
        var _ = bringer.end();
        Optional.ofNullable(carrier).ifPresent(Carrier::end);
        backend.close();
        cluster.close();
    }
}
