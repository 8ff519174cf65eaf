// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.apache.rocketmq.mqtt.amqp.AmqpProtocol;
import org.apache.rocketmq.mqtt.amqp.AmqpSettings;
import org.apache.rocketmq.mqtt.api.Api;
import org.apache.rocketmq.mqtt.api.ApiPorts;
import org.apache.rocketmq.mqtt.api.Totals;
import org.apache.rocketmq.mqtt.api.access.Access;
import org.apache.rocketmq.mqtt.api.access.AuditLog;
import org.apache.rocketmq.mqtt.api.access.BanCheck;
import org.apache.rocketmq.mqtt.api.access.Bans;
import org.apache.rocketmq.mqtt.api.access.Caller;
import org.apache.rocketmq.mqtt.api.access.Role;
import org.apache.rocketmq.mqtt.api.access.Tokens;
import org.apache.rocketmq.mqtt.api.history.History;
import org.apache.rocketmq.mqtt.api.history.Refusals;
import org.apache.rocketmq.mqtt.api.history.TopicActivity;
import org.apache.rocketmq.mqtt.api.history.TracedEvents;
import org.apache.rocketmq.mqtt.api.history.Traces;
import org.apache.rocketmq.mqtt.api.history.Traffic;
import org.apache.rocketmq.mqtt.api.signin.People;
import org.apache.rocketmq.mqtt.common.file.WatchedFiles;
import org.apache.rocketmq.mqtt.common.internal.access.AccessFeed;
import org.apache.rocketmq.mqtt.common.internal.access.Tenants;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.internal.port.ClientEventListeners;
import org.apache.rocketmq.mqtt.common.internal.stepback.LeaseWatch;
import org.apache.rocketmq.mqtt.common.internal.stepback.StepBack;
import org.apache.rocketmq.mqtt.common.internal.store.RetainedOrder;
import org.apache.rocketmq.mqtt.common.port.Authenticator;
import org.apache.rocketmq.mqtt.common.port.Authorizer;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.ClientEvents;
import org.apache.rocketmq.mqtt.common.port.Duties;
import org.apache.rocketmq.mqtt.common.port.LightQueues;
import org.apache.rocketmq.mqtt.common.port.MessageStore;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.port.Nodes;
import org.apache.rocketmq.mqtt.common.port.Peers;
import org.apache.rocketmq.mqtt.common.port.RetainedStore;
import org.apache.rocketmq.mqtt.common.port.RetryStore;
import org.apache.rocketmq.mqtt.common.port.RouteCopy;
import org.apache.rocketmq.mqtt.common.port.RouteTable;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.common.port.Store;
import org.apache.rocketmq.mqtt.common.port.WillStore;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.PauseDetector;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.cs.ClientLimits;
import org.apache.rocketmq.mqtt.cs.Network;
import org.apache.rocketmq.mqtt.cs.Ports;
import org.apache.rocketmq.mqtt.cs.access.RuleAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.RuleFileLog;
import org.apache.rocketmq.mqtt.cs.access.TenantAuthorizer;
import org.apache.rocketmq.mqtt.cs.access.TopicLimits;
import org.apache.rocketmq.mqtt.cs.auth.AuthenticatorChain;
import org.apache.rocketmq.mqtt.cs.net.ClientLoops;
import org.apache.rocketmq.mqtt.cs.net.LoopCpuTime;
import org.apache.rocketmq.mqtt.cs.net.MqttServer;
import org.apache.rocketmq.mqtt.ds.DataServer;
import org.apache.rocketmq.mqtt.ds.event.EventPublisher;
import org.apache.rocketmq.mqtt.ds.event.FigureSource;
import org.apache.rocketmq.mqtt.ds.event.ReceiptDesk;
import org.apache.rocketmq.mqtt.ds.internal.Gateways;
import org.apache.rocketmq.mqtt.launcher.admin.AdminServer;
import org.apache.rocketmq.mqtt.launcher.admin.MetadataQueries;
import org.apache.rocketmq.mqtt.launcher.config.ConfigurationException;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.meters.PrometheusMeters;
import org.apache.rocketmq.mqtt.launcher.process.Launch;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.apache.rocketmq.mqtt.launcher.reports.AccessReport;
import org.apache.rocketmq.mqtt.launcher.reports.FrontReport;
import org.apache.rocketmq.mqtt.launcher.reports.GatewayState;
import org.apache.rocketmq.mqtt.launcher.reports.SystemReport;
import org.apache.rocketmq.mqtt.launcher.storage.DeviceFeatures;
import org.apache.rocketmq.mqtt.launcher.storage.OwnStorage;
import org.apache.rocketmq.mqtt.launcher.storage.RocketMqStorage;
import org.apache.rocketmq.mqtt.launcher.storage.Storage;
import org.apache.rocketmq.mqtt.launcher.users.OperatorHashing;
import org.apache.rocketmq.mqtt.launcher.users.PasswdRelay;
import org.apache.rocketmq.mqtt.launcher.users.PasswdRequests;
import org.apache.rocketmq.mqtt.launcher.warmup.WarmUp;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.clock.ClusterClock;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;

/**
 * Creates the parts of a gateway. Spring creates and starts them in the order of their dependencies, and closes them in
 * the opposite order. The class in {@code extension} replaces a part by a bean of the same name.
 */
@Configuration(proxyBeanMethods = false)
class GatewayBeans {

    private static final long BAN_CHECK_MILLIS = 60_000;
    private static final long FILE_COMPARISON_MILLIS = 30_000;
    private static final long FIGURES_MILLIS = 1_000;

    @Bean
    ClusterClock clusterClock() {
        return new ClusterClock(Host.system());
    }

    @Bean
    Host host(ClusterClock clusterClock) {
        return clusterClock.host();
    }

    @Bean
    Network network() {
        return Network.system();
    }

    @Bean
    BrokerNetwork brokerNetwork() {
        return BrokerNetwork.system();
    }

    @Bean(destroyMethod = "close")
    PrometheusMeters prometheus() {
        return new PrometheusMeters();
    }

    @Bean
    Meters meters(PrometheusMeters prometheus) {
        return prometheus;
    }

    @Bean(destroyMethod = "close")
    ThreadScheduler scheduler(Host host) {
        return host.newScheduler("mqtt-scheduler");
    }

    /** The MQTT server updates them. */
    @Bean
    PauseDetector stalls(Host host) {
        return new PauseDetector(host::nanos);
    }

    @Bean(destroyMethod = "close")
    Peering peering(Settings settings, Meters meters, Host host, Network network) {
        return new Peering(settings, meters, host, network);
    }

    @Bean(destroyMethod = "close")
    DurableState durableState(
            Settings settings,
            Optional<ClusterNode> node,
            Peering peering,
            Meters meters,
            ThreadScheduler scheduler,
            ClusterClock clusterClock) {
        return DurableState.open(settings, node, peering::bind, meters, scheduler, clusterClock);
    }

    @Bean(destroyMethod = "")
    Metadata metadata(DurableState durableState) {
        return durableState.metadata();
    }

    @Bean
    RouteTable routeTable(Metadata metadata) {
        return metadata.routes();
    }

    @Bean
    SessionStore sessionStore(Metadata metadata) {
        return metadata.sessions();
    }

    @Bean
    WillStore willStore(Metadata metadata) {
        return metadata.wills();
    }

    @Bean
    RetainedStore retainedStore(Metadata metadata) {
        return metadata.retained();
    }

    @Bean
    RetainedOrder retainedOrder(RetainedStore retainedStore, Host host) {
        return new RetainedOrder(retainedStore, host);
    }

    @Bean
    Bookmarks bookmarks(Metadata metadata) {
        return metadata.bookmarks();
    }

    /** The regular check confirms that nothing was missed. Changes arrive without it. */
    @Bean
    AccessFeed accessFeed(Metadata metadata, ThreadScheduler scheduler, Host host) {
        AccessFeed feed =
                new AccessFeed(metadata.access(), host.newPool("mqtt-access", 1, Integer.MAX_VALUE), host::nanos);
        Scheduler.RepeatingTask _ = scheduler.every(AccessFeed.CHECK_MILLIS, feed::check);
        return feed;
    }

    /** Loaded at once, because the files of users and rules are checked against the tenants. */
    @Bean
    Tenants tenants(Settings settings, AccessFeed accessFeed, Host host) {
        Tenants tenants = Tenants.of(accessFeed);
        AccessControl.load(accessFeed, settings, host);
        return tenants;
    }

    @Bean(destroyMethod = "close")
    PasswdRelay passwdRelay(Settings settings, DurableState durableState, AccessFeed accessFeed, Host host)
            throws IOException {
        AccessControl.load(accessFeed, settings, host);
        return new PasswdRelay(
                PasswdRequests.of(durableState.nodeFolder().path()),
                AccessControl.usersFile(settings.access()),
                accessFeed,
                host);
    }

    @Bean
    Nodes nodes(Metadata metadata) {
        return metadata.nodes();
    }

    @Bean
    Duties duties(Metadata metadata) {
        return metadata.duties();
    }

    @Bean
    Peers peers(Peering peering) {
        return peering.peers();
    }

    @Bean(destroyMethod = "close")
    AuthenticatorChain authenticator(
            Settings settings, AccessFeed accessFeed, Tenants tenants, GatewayState stage, Meters meters, Host host) {
        Launch.step("the authenticators");
        return AccessControl.authenticators(
                settings.access(),
                accessFeed,
                tenants,
                names -> stage.accessChanges().ifPresent(live -> live.usersChanged(names)),
                meters,
                host);
    }

    @Bean // closed too, if it is a class of the user that can be closed
    Authorizer authorizer(
            Settings settings,
            AccessFeed accessFeed,
            Tenants tenants,
            Nodes nodes,
            GatewayState stage,
            Meters meters,
            ThreadScheduler scheduler,
            Host host) {
        boolean skipsSlash = settings.ownStore().isEmpty() && settings.store().skipsLeadingSlash();
        Authorizer authorizer =
                AccessControl.authorizer(settings.acl(), skipsSlash, accessFeed, tenants, scheduler, meters, host);
        if (authorizer instanceof RuleAuthorizer rules) {
            rules.onChange(tenant -> stage.accessChanges().ifPresent(live -> live.rulesChanged(tenant)));
            RuleFileLog log = new RuleFileLog(rules, accessFeed.store(), () -> nodes.allSupport(Feature.FORMAT_7));
            Scheduler.RepeatingTask _ = scheduler.every(WatchedFiles.CHECK_INTERVAL.toMillis(), log::update);
        }
        AccessControl.load(
                accessFeed, settings, host); // due wills and delayed messages are checked before the listeners open
        return authorizer;
    }

    @Bean
    Gateways gateways(Nodes nodes, Peers peers, Duties duties) {
        return new Gateways(nodes, peers, duties);
    }

    @Bean(destroyMethod = "close")
    ClientLoops clientLoops(Settings settings, Host host, Network network) {
        return new ClientLoops(host, network, settings.connect());
    }

    /** Null if {@code storeClass} replaces RocketMQ. */
    @Bean(destroyMethod = "close")
    @Nullable
    DataServer dataServer(
            Settings settings,
            ClientLoops clientLoops,
            RouteTable routeTable,
            Bookmarks bookmarks,
            RetainedOrder retainedOrder,
            Gateways gateways,
            ThreadScheduler scheduler,
            PauseDetector stalls,
            Traces traces,
            Metadata metadata,
            Tenants tenants,
            Meters meters,
            Host host,
            BrokerNetwork brokerNetwork) {
        if (settings.ownStore().isPresent()) {
            return null;
        }
        DataServer.Metadata stored = new DataServer.Metadata(routeTable, bookmarks, retainedOrder, gateways);
        DataServer server = new DataServer(
                host, brokerNetwork.sockets(), settings.store(), stored, scheduler, stalls, traces, meters);
        server.openReceipts(
                metadata.timetable(ReceiptDesk.TIMETABLE), settings.devices().receipts());
        server.serveTenants(tenants);
        if (settings.acceptsAnyVersion()) {
            server.acceptAnyVersion();
        }
        server.limitBacklogs(settings.devices().backlogs());
        server.carryBacklogs(metadata.clients(), metadata.absentSessions());
        server.eventLoops().use(clientLoops.group(), clientLoops.network()::newSocket);
        Launch.step(
                "RocketMQ, name servers " + String.join(";", settings.store().nameServers()));
        settings.embeddedReadyFile()
                .ifPresent(file -> EmbeddedReadiness.await(file, settings.nameServerTimeout(), host));
        try {
            server.start(settings.nameServerTimeout());
        } catch (GatewayException e) {
            server.close(); // Spring closes only beans that were returned
            if (e.category() == GatewayException.Category.REFUSED) {
                throw new ConfigurationException(String.valueOf(e.getMessage()));
            }
            throw StartException.withoutRocketMq(settings.nameServerSetting(), e);
        }
        return server;
    }

    @Bean(destroyMethod = "close")
    Storage storage(
            Settings settings,
            @Nullable DataServer dataServer,
            DurableState durableState,
            Metadata metadata,
            RouteTable routeTable,
            Gateways gateways,
            ThreadScheduler scheduler,
            Traces traces,
            Meters meters,
            Host host) {
        Storage.Parts parts = new Storage.Parts(settings, routeTable, gateways, scheduler, meters, host);
        if (settings.ownStore().isEmpty()) {
            return new RocketMqStorage(Objects.requireNonNull(dataServer), parts);
        }
        Path folder = durableState.nodeFolder().path().resolve("store");
        Store store = StorePlugin.start(settings, new Store.Context(durableState.nodeName(), folder, meters));
        OwnStorage storage = new OwnStorage(store, parts, metadata.timetable(ReceiptDesk.TIMETABLE), traces);
        storage.answerRouteRequests(metadata.bookmarks());
        gateways.duties().ready();
        return storage;
    }

    @Bean
    MessageStore messageStore(Storage storage) {
        return storage.messages();
    }

    @Bean
    LightQueues lightQueues(Storage storage) {
        return storage.queues();
    }

    @Bean
    RetryStore retryStore(Storage storage) {
        return storage.retries();
    }

    @Bean
    MemoryBudget memory(Storage storage) {
        return storage.memory();
    }

    @Bean
    Ports ports(
            MessageStore messageStore,
            LightQueues lightQueues,
            RouteTable routeTable,
            SessionStore sessionStore,
            WillStore willStore,
            RetainedOrder retainedOrder,
            RetryStore retryStore,
            Authenticator authenticator,
            Authorizer authorizer,
            MemoryBudget memory,
            Meters meters,
            Peers peers,
            Nodes nodes,
            PauseDetector stalls,
            Bans bans,
            Tenants tenants,
            ClientEvents clientEvents,
            History history,
            Optional<EventPublisher> publisher, // a plug-in may replace it
            Traces traces) {
        RetainedStore retained = retainedOrder.store();
        return new Ports(
                messageStore,
                lightQueues,
                routeTable,
                sessionStore,
                willStore,
                publisher.map(own -> own.withFigures(retained)).orElse(retained),
                retainedOrder,
                retryStore,
                new BanCheck(bans, authenticator, tenants),
                authorizer,
                memory,
                meters,
                peers,
                nodes,
                stalls,
                ClientEventListeners.of(new TracedEvents(traces), history.before(clientEvents)),
                traces);
    }

    @Bean
    DeviceFeatures deviceFeatures(
            Settings settings,
            Ports ports,
            Metadata metadata,
            Storage storage,
            MessageStore messageStore,
            RetainedOrder retainedOrder,
            Bookmarks bookmarks,
            Gateways gateways,
            Tenants tenants,
            PauseDetector stalls,
            ThreadScheduler scheduler,
            Meters meters,
            Host host) {
        return new DeviceFeatures(
                settings.devices(),
                settings.connect().clientLimits(),
                ports,
                new DeviceFeatures.Parts(
                        metadata,
                        storage,
                        messageStore,
                        retainedOrder,
                        bookmarks,
                        gateways,
                        tenants,
                        stalls,
                        scheduler,
                        meters,
                        host));
    }

    @Bean
    History history(Authorizer authorizer, Host host) {
        return new History(new TenantAuthorizer(authorizer), host::millis);
    }

    @Bean
    Traces traces(Nodes nodes, Host host) {
        return new Traces(nodes.self(), host::millis);
    }

    /** Closed after the MQTT server, because closing that disconnects clients, which are events. */
    @Bean(destroyMethod = "close")
    EventPublisher clientEvents(Storage storage, Metadata metadata, PrometheusMeters prometheus) {
        return storage.openEvents(figures(prometheus::sum, metadata), metadata.connections());
    }

    static FigureSource figures(ToLongFunction<String> metrics, Metadata metadata) {
        return new FigureSource(
                metrics,
                () -> metadata.counts()
                        .thenApply(counts -> new FigureSource.Stored(counts.sessions(), counts.retained())),
                Version.text());
    }

    @Bean
    GatewayState stage() {
        return new GatewayState();
    }

    @Bean(destroyMethod = "close")
    AdminServer adminServer(
            Settings settings, Optional<ClusterNode> node, PrometheusMeters prometheus, GatewayPages pages, Api api)
            throws IOException {
        node.ifPresent(ClusterNode::releasePages);
        try {
            return AdminServer.open(
                    settings.admin(),
                    new AdminServer.Pages(prometheus::scrape, pages::readiness, pages::status),
                    api::addTo,
                    prometheus);
        } catch (BindException e) {
            throw StartException.unbound(settings.listen(), settings.admin().address(), e);
        }
    }

    /** The regular check only finds changes that another gateway could not report. */
    @Bean
    Bans bans(Bookmarks bookmarks, ThreadScheduler scheduler, Host host) {
        Bans bans = new Bans(bookmarks, host::millis);
        CompletionStage<Void> unusedFirst = bans.reload();
        Scheduler.RepeatingTask _ = scheduler.every(BAN_CHECK_MILLIS, () -> {
            CompletionStage<Void> unusedNext = bans.reload();
        });
        return bans;
    }

    @Bean
    LocalToken localToken(DurableState durableState) throws IOException {
        return LocalToken.in(durableState.nodeFolder().path());
    }

    @Bean
    SelfReport selfReport(
            DurableState durableState,
            GatewayState stage,
            GatewayPages pages,
            Storage storage,
            Settings settings,
            Metadata metadata,
            Authorizer authorizer,
            Optional<AuthenticatorChain> authenticators,
            Optional<EventPublisher> publisher,
            PrometheusMeters meters,
            Host host) {
        SystemReport system = new SystemReport(
                host.instant(), settings, stage, storage.health(), metadata, publisher.orElse(null), meters);
        return new SelfReport(
                durableState.nodeName(),
                system,
                AccessReport.of(settings, authorizer, stage, storage.health(), authenticators),
                stage,
                pages,
                storage.health(),
                meters,
                host);
    }

    @Bean
    Traffic traffic(ClientEvents clientEvents, @Nullable DataServer dataServer, Host host) {
        Traffic traffic = new Traffic(new Refusals(clientEvents, host::millis), new TopicActivity(host::millis));
        if (dataServer != null) {
            dataServer.observeServices(topic -> traffic.topics().add(topic, null));
        }
        return traffic;
    }

    @Bean(destroyMethod = "close")
    Api api(
            Settings settings,
            DurableState durableState,
            Metadata metadata,
            Storage storage,
            @Nullable DataServer dataServer,
            MessageStore messageStore,
            LightQueues lightQueues,
            RetainedOrder retainedOrder,
            RouteTable routeTable,
            Nodes nodes,
            Peers peers,
            GatewayState stage,
            SelfReport selfReport,
            LocalToken localToken,
            AccessFeed accessFeed,
            Authorizer authorizer,
            Bans bans,
            History history,
            Traces traces,
            Traffic traffic,
            DeviceFeatures deviceFeatures,
            Optional<EventPublisher> publisher,
            ThreadScheduler scheduler,
            Host host) {
        Map<String, Caller> callers = new HashMap<>();
        if (!settings.admin().token().isEmpty()) { // monitoring systems have it
            callers.put(settings.admin().token(), new Caller("adminToken", Role.VIEWER));
        }
        callers.put(localToken.secret(), new Caller("local", Role.ADMIN));
        Tokens tokens = new Tokens(settings.apiTokens(), callers, host, accessFeed);
        Scheduler.RepeatingTask _ = scheduler.every(WatchedFiles.CHECK_INTERVAL.toMillis(), tokens::reload);
        Path folder = durableState.nodeFolder().path();
        ClientLimits limits = settings.connect().clientLimits();
        Api api = new Api(
                new ApiPorts(
                        nodes,
                        peers,
                        metadata.clients(),
                        stage::clients,
                        lightQueues,
                        storage.inspector(),
                        selfReport::create,
                        stage::drain,
                        name -> dataServer != null && dataServer.forgetBroker(name),
                        () -> metadata.counts()
                                .thenCompose(counts -> new Totals(counts.claims(), counts.sessions(), counts.retained())
                                        .ofClients(metadata.clients())),
                        new ApiPorts.Messages(
                                messageStore,
                                retainedOrder,
                                storage.archive(),
                                publisher
                                        .map(own -> own.withWebhook(storage.redelivery()))
                                        .orElse(storage.redelivery()),
                                routeTable,
                                new TenantAuthorizer(authorizer),
                                settings.store().defaultParentTopic(),
                                storage.search(),
                                topic -> TopicLimits.expectedFor(topic, limits),
                                settings.acl().coversReading()),
                        history,
                        traces,
                        new ApiPorts.Insight(
                                stage::subscriptions,
                                traffic.refusals(),
                                traffic.topics(),
                                selfReport.system(),
                                selfReport.access(),
                                folder.resolve("charts")),
                        deviceFeatures.forApi()),
                new Access(tokens, bans, new AuditLog(durableState.nodeName(), folder.resolve("audit.jsonl"), host)),
                People.of(accessFeed, settings.admin().signIn(), new OperatorHashing(), host, host),
                host);
        Scheduler.RepeatingTask unusedFigures = scheduler.every(FIGURES_MILLIS, api::recordFigures);
        Scheduler.RepeatingTask unusedFiles = scheduler.every(FILE_COMPARISON_MILLIS, api::compareFiles);
        return api;
    }

    @Bean
    FrontReport frontReport(
            Api api,
            MqttServer mqttServer,
            GatewayState stage,
            PrometheusMeters prometheus,
            ThreadScheduler scheduler) {
        api.fronts().follow(mqttServer.frontLinks());
        FrontReport report = new FrontReport(api.fronts(), prometheus);
        stage.knowsFronts(report::lines);
        Scheduler.RepeatingTask _ = scheduler.every(FIGURES_MILLIS, report::update);
        return report;
    }

    @Bean
    GatewayPages gatewayPages(
            GatewayState stage,
            AccessFeed accessFeed,
            DurableState durableState,
            Metadata metadata,
            Storage storage,
            Peers peers,
            Host host) {
        return new GatewayPages(
                stage,
                accessFeed,
                durableState.metadata(),
                storage.health(),
                peers,
                new MetadataQueries(metadata::counts, metadata::cluster, host));
    }

    /** Null if {@code storeClass} replaces RocketMQ. */
    @Bean(destroyMethod = "close")
    @Nullable
    StepBack stepBack(
            GatewayState stage,
            Metadata metadata,
            Storage storage,
            Gateways gateways,
            ThreadScheduler scheduler,
            Meters meters,
            Host host) {
        GatewayWork work = new GatewayWork(stage, metadata);
        return storage.health()
                .probe()
                .map(brokers ->
                        new StepBack(host, scheduler, gateways.nodes(), gateways.peers(), brokers, work, meters))
                .orElse(null);
    }

    /** Null if this is the only gateway. */
    @Bean(destroyMethod = "close")
    @Nullable
    LeaseWatch leaseWatch(
            Settings settings,
            GatewayState stage,
            Metadata metadata,
            Storage storage,
            Gateways gateways,
            ThreadScheduler scheduler,
            Meters meters) {
        meters.gauge("mqtt_cut_off", () -> stage.cutOff().isPresent() ? 1 : 0);
        RouteCopy routes = RouteCopy.of(metadata.routes());
        return routes == null
                ? null
                : new LeaseWatch(
                        scheduler,
                        gateways.nodes(),
                        gateways.peers(),
                        routes,
                        storage.leaseNotices().orElse(null),
                        settings.metadata().own().timing().nodeLease(),
                        new GatewayWork(stage, metadata));
    }

    /** Created last, because other gateways send requests at once. The monitoring pages exist before and after it. */
    @Bean(destroyMethod = "close")
    @DependsOn({"adminServer", "passwdRelay", "leaseWatch"})
    MqttServer mqttServer(
            Settings settings,
            Ports ports,
            ClientLoops clientLoops,
            Peering peering,
            Nodes nodes,
            GatewayState stage,
            Traffic traffic,
            DeviceFeatures deviceFeatures,
            Bookmarks bookmarks,
            Metadata metadata,
            AccessFeed accessFeed,
            WarmUp warmUp,
            Host host) {
        warmUp.await();
        AccessControl.load(accessFeed, settings, host);
        MqttServer server = new MqttServer(
                settings.connect(),
                ports,
                clientLoops,
                deviceFeatures.ports(),
                settings.devices().autoSubscriptions());
        server.observe(traffic);
        stage.enforcesWith(server.accessChanges());
        LoopCpuTime.measure(clientLoops, ports.meters());
        stage.guardedBy(server::guardStatus);
        stage.countsWith(server::room, server::stayingClients);
        stage.servesGroups(server::groupStatus);
        peering.follow(nodes);
        Launch.step("the listeners for MQTT");

        AmqpSettings amqp =
                new AmqpSettings(settings.amqp().maxQueues(), settings.amqp().consumerTimeout(), Version.text());
        AmqpProtocol protocol = new AmqpProtocol(
                host,
                amqp,
                bookmarks,
                metadata.clients(),
                deviceFeatures.ports().tenants(),
                ports);
        server.serve(settings.amqp().listeners(), protocol);
        server.serveQueues(protocol.forQueues(), deviceFeatures.backlogCounter());
        Listening.start(server, settings);
        server.keepQueues(metadata.clients());
        return server;
    }
}
