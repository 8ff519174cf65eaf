// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.internal.access.AccessStore;
import org.apache.rocketmq.mqtt.common.internal.access.TenantEntry;
import org.apache.rocketmq.mqtt.common.internal.forward.ForwardTarget;
import org.apache.rocketmq.mqtt.common.model.Tenant;
import org.apache.rocketmq.mqtt.cs.bridge.RemoteClient;
import org.apache.rocketmq.mqtt.cs.front.Front;
import org.apache.rocketmq.mqtt.cs.front.FrontSettings;
import org.apache.rocketmq.mqtt.launcher.BrokerNetwork;
import org.apache.rocketmq.mqtt.launcher.GatewayParts;
import org.apache.rocketmq.mqtt.launcher.admin.Readiness;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.meta.command.Homes;
import org.apache.rocketmq.mqtt.simulation.clients.Endpoints;
import org.apache.rocketmq.mqtt.simulation.kernel.Machine;
import org.apache.rocketmq.mqtt.simulation.kernel.SimProcess;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.apache.rocketmq.mqtt.simulation.meta.MetaGroup;
import org.apache.rocketmq.mqtt.simulation.net.SimNetwork;
import org.apache.rocketmq.mqtt.simulation.net.Sockets;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerGroup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.RocketMq;
import org.jspecify.annotations.Nullable;

/** The machines and servers of one run: gateways, a front, metadata members and RocketMQ. */
public final class Cluster {
    public static final int GATEWAYS = 3;
    public static final int MEMBERS = 3;

    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration READINESS_CHECK = Duration.ofMillis(50);
    private static final int TOPIC_QUEUES = 2;
    private static final String RULES = "allow replay\nallow subscribe topic=$SYS/#\nallow both\n";

    private final World world;
    private final Variant variant;
    private final EarlierYears earlier;
    private final SimNetwork network;
    private final OptionalInt mostRoutes;
    private final Counts counts = new Counts();
    private final Machine nameServer;
    private final Machine clients;
    private final List<Machine> members;
    private final RocketMq rocketMq;
    private final MetaGroup metadata;
    private final List<MetaGroup> groups = new ArrayList<>();
    private final List<Consumer<MetaGroup>> groupListeners = new ArrayList<>();
    private final Map<Machine, Integer> groupsOfProcess = new HashMap<>();
    private Variant inFiles;
    private ClusterKeys keys;
    private final List<Service<GatewayParts>> gateways = new ArrayList<>();
    private final List<Settings> settings = new ArrayList<>();
    private final Service<Front> front;
    private @Nullable Function<SimProcess, ForwardTarget> receiver;
    private @Nullable Function<SimProcess, RemoteClient> remote;

    public Cluster(World world, Variant variant) {
        this(world, variant, variant.topology().size);
    }

    /** Faults and checks know only {@link #GATEWAYS} gateways. */
    public Cluster(World world, Variant variant, int gatewayCount) {
        this.world = world;
        mostRoutes = variant.mostRoutes();
        this.variant = variant;
        inFiles = variant;
        keys = new ClusterKeys(variant);
        earlier = new EarlierYears(variant, world.startMillis());
        network = new SimNetwork(world);
        clients = world.newMachine("clients", "10.0.0.1");
        nameServer = world.newMachine("name-server", "10.0.0.2");

        rocketMq = new RocketMq(world, network, nameServer);
        for (int i = 0; i < variant.brokers().size(); i++) {
            BrokerSetup setup = variant.brokers().get(i);
            rocketMq.addBroker(
                    brokerName(i), setup, earlier.ofBroker(i), machines(brokerName(i), 3 + i, setup.servers()));
        }
        rocketMq.createTopic("a", TOPIC_QUEUES);
        String onlyBroker = variant.keys().get(Variant.ONLY_BROKER_OF_B);
        if (onlyBroker == null) {
            rocketMq.createTopic("b", TOPIC_QUEUES);
        } else {
            rocketMq.brokers().get(Integer.parseInt(onlyBroker)).createTopic("b", TOPIC_QUEUES);
        }
        members = hasNodes() ? machines("gateway", 1, gatewayCount) : machines("member", 2, MEMBERS);
        metadata = new MetaGroup(world, network, members, keys.ofMembers(), Homes.ROOT, earlier.ofRoot());
        groups.add(metadata);
        addGroups(variant.furtherGroups());
        List<Machine> machines = hasNodes() ? members : machines("gateway", 1, gatewayCount);
        for (Machine machine : machines) {
            int index = settings.size();
            settings.add(keys.ofGateway(machine, rocketMq.address(), groups));
            gateways.add(new Service<>(
                    world, machine, process -> startGateway(process, settings.get(index)), GatewayParts::close));
            if (hasNodes()) {
                gateways.get(index)
                        .shareProcess(
                                () -> groups.forEach(group -> group.restart(index)),
                                () -> groups.stream()
                                        .map(group -> group.process(index))
                                        .toList());
            }
        }
        FrontSettings ofFront = keys.ofFront(machines);
        front = new Service<>(
                world, world.newMachine("front", "10.0.0.3"), process -> startFront(process, ofFront), Front::close);
    }

    /** Whether each gateway has a member in its process. */
    public boolean hasNodes() {
        return variant.topology() != Topology.SEPARATE;
    }

    public int gatewayCount() {
        return gateways.size();
    }

    public static String brokerName(int index) {
        return "broker-" + (char) ('a' + index);
    }

    /** Starts a further broker, which has the topics of the services. */
    public void addBroker() {
        int index = rocketMq.brokers().size();
        BrokerSetup setup = variant.brokers().get(0);
        BrokerGroup added = rocketMq.addBroker(
                brokerName(index),
                setup,
                earlier.ofBroker(index),
                machines(brokerName(index), 3 + index, setup.servers()));
        added.createTopic("a", TOPIC_QUEUES);
        added.createTopic("b", TOPIC_QUEUES);
    }

    /** Each gateway has the other value of {@code brokerBy} from its next start on. */
    public void switchBrokerBy() {
        setKey("brokerBy", variant.brokerBy().equals("device") ? "firstLevel" : "device");
    }

    /** Each gateway offers the newest format from its next start on. */
    public void endUpgrade() {
        setKey(Variant.COMPATIBLE_WITH, "none");
    }

    private void setKey(String key, String value) {
        inFiles = inFiles.with(key, value);
        keys = new ClusterKeys(inFiles);
        writeSettings();
    }

    /** Starts further groups of the metadata, which each gateway has from its next start on. */
    public void addGroups(int count) {
        for (int i = 0; i < count; i++) {
            MetaGroup group =
                    new MetaGroup(world, network, members, keys.ofMembers(), groups.size(), earlier.ofFurtherGroup());
            groups.add(group);
            groupListeners.forEach(listener -> listener.accept(group));
        }
        writeSettings();
    }

    private void writeSettings() {
        for (int i = 0; i < gateways.size(); i++) {
            settings.set(i, keys.ofGateway(gateways.get(i).machine(), rocketMq.address(), groups));
        }
    }

    /** Whether the latest process of a gateway has started with all groups. */
    public boolean hasAllGroups(int gateway) {
        return groupsOfProcess.getOrDefault(gateways.get(gateway).machine(), 0) == groups.size();
    }

    /** The root first. */
    public List<MetaGroup> groups() {
        return List.copyOf(groups);
    }

    /** Also reports the groups that are added later. */
    public void forEachGroup(Consumer<MetaGroup> listener) {
        groups.forEach(listener);
        groupListeners.add(listener);
    }

    /** Whether a further read-only broker is a planned change that keeps the order, and leaves a writable one. */
    public boolean canDrainBroker() {
        return rocketMq.brokers().stream().filter(BrokerGroup::isWritable).count() > 1;
    }

    private List<Machine> machines(String name, int subnet, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> world.newMachine(name + "-" + i, "10.0." + subnet + "." + (10 + i)))
                .toList();
    }

    private GatewayParts startGateway(SimProcess process, Settings own) throws InterruptedException {
        Sockets sockets = network.of(process);
        List<MetaGroup> joined =
                groups().subList(0, Math.max(1, own.metadata().groups().size()));
        groupsOfProcess.put(process.machine(), joined.size());
        GatewayParts gateway = new GatewayParts(
                own,
                new GatewayParts.Surroundings(
                        process.host(),
                        sockets,
                        new BrokerNetwork(new BrokerSockets(sockets)),
                        metadata.networkOf(process),
                        joined.stream().map(MetaGroup::addresses).toList(),
                        counts,
                        counts::sum,
                        forward -> Objects.requireNonNull(receiver).apply(process),
                        (url, bridge, purpose, listener) ->
                                Objects.requireNonNull(remote).apply(process).connect(url, bridge, purpose, listener),
                        opened -> {
                            mostRoutes.ifPresent(opened::limitRoutes);
                            if (members.size() == 1) {
                                metadata.keepLeaseOf(opened);
                            }
                        }));
        joined.forEach(group -> group.watch(process, gateway.metadata()));
        return gateway;
    }

    private Front startFront(SimProcess process, FrontSettings own) {
        Front started = new Front(process.host(), network.of(process), own, counts);
        started.start();
        return started;
    }

    /** Runs the world until all servers are ready. @return false if they did not become ready */
    public boolean start() {
        gateways.forEach(Service::start);
        front.start();
        while (!problems().isEmpty()) {
            if (world.nanos() > START_LIMIT.toNanos()) {
                return false;
            }
            world.runFor(READINESS_CHECK);
        }
        return storeRules(Tenant.DEFAULT);
    }

    /** Creates a tenant with the same rules. */
    public boolean add(Tenant tenant) {
        CompletableFuture<GatewayParts> inside = new CompletableFuture<>();
        gateways.get(0).tell(inside::complete);
        TenantEntry entry = new TenantEntry(tenant, TenantEntry.State.ACTIVE, 0, List.of());
        return storeRules(tenant)
                && world.await(
                        inside.thenCompose(gateway -> gateway.tenants().replace(tenant, null, entry)), START_LIMIT);
    }

    private boolean storeRules(Tenant tenant) {
        CompletableFuture<GatewayParts> inside = new CompletableFuture<>();
        gateways.get(0).tell(inside::complete);
        return world.await(
                inside.thenCompose(gateway -> gateway.metadata()
                        .access()
                        .write(
                                AccessStore.RULES,
                                List.of(new AccessStore.Edit(tenant.qualify(AccessStore.RULES), RULES)))),
                START_LIMIT);
    }

    /** What keeps the cluster from being healthy. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Service<GatewayParts> gateway : gateways) {
            Readiness readiness = readinessOf(gateway);
            if (!readiness.ready()) {
                problems.add(gateway.machine().name() + ": " + readiness.reason());
            }
        }
        if (front.server().map(Front::readyGateways).orElse(0) < gateways.size()) {
            problems.add("the front does not use all gateways");
        }
        if (!rocketMq.isHealthy()) {
            problems.add("RocketMQ is not healthy");
        }
        return problems;
    }

    public boolean isReady(int gateway) {
        return readinessOf(gateways.get(gateway)).ready();
    }

    private static Readiness readinessOf(Service<GatewayParts> gateway) {
        return gateway.server().map(GatewayParts::readiness).orElse(Readiness.notYet("it starts or stops"));
    }

    public Endpoints endpoints() {
        return new Endpoints(
                addresses(ClusterKeys.MQTT_PORT),
                List.of(front.machine().address(ClusterKeys.MQTT_PORT)),
                addresses(ClusterKeys.AMQP_PORT));
    }

    private List<InetSocketAddress> addresses(int port) {
        return gateways.stream().map(gateway -> gateway.machine().address(port)).toList();
    }

    /** Those of the first gateway. The others differ only in their names and addresses. */
    public Settings settings() {
        return settings.get(0);
    }

    public World world() {
        return world;
    }

    public SimNetwork network() {
        return network;
    }

    public Counts counts() {
        return counts;
    }

    public Machine clients() {
        return clients;
    }

    public Machine nameServer() {
        return nameServer;
    }

    public RocketMq rocketMq() {
        return rocketMq;
    }

    public List<Machine> members() {
        return members;
    }

    public MetaGroup metadata() {
        return metadata;
    }

    public Service<GatewayParts> gateway(int index) {
        return gateways.get(index);
    }

    public Service<Front> front() {
        return front;
    }

    /** To be called before a forward is added. */
    public void forwardTo(Function<SimProcess, ForwardTarget> target) {
        receiver = target;
    }

    /** To be called before a bridge is added. */
    public void bridgeTo(Function<SimProcess, RemoteClient> client) {
        remote = client;
    }
}
