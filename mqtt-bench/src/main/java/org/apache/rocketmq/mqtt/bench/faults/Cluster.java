// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Link;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Port;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.apache.rocketmq.mqtt.bench.faults.Programs.Stage;
import org.apache.rocketmq.mqtt.bench.load.AdminApi;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/** All processes of one run and the proxies between them. Safe for any thread; the processes end with it. */
public final class Cluster implements AutoCloseable {
    private static final int START_SECONDS = 120;

    /** Longer than a gateway waits for its clients and stores when it stops. */
    private static final int STOP_SECONDS = 60;

    private final Layout layout;
    private final Commands commands;
    private final RocketMqAdmin rocketmq;
    private final Map<Link, List<Proxy>> proxies = new LinkedHashMap<>();
    private final Map<Node, ChildProcess> processes = new LinkedHashMap<>();
    private final Map<Node, SmallDisk> disks = new LinkedHashMap<>();
    private final Map<Node, Stage> stages = new ConcurrentHashMap<>();
    private final AtomicInteger turns = new AtomicInteger();
    private final Thread shutdownHook = new Thread(() -> processes.values().forEach(ChildProcess::close));

    private Cluster(Commands commands) {
        this.layout = commands.layout();
        this.commands = commands;
        this.rocketmq = new RocketMqAdmin(layout);
    }

    /** Starts all processes, without slaves and proxies, and returns when clients can connect. */
    public static Cluster start(Options options, int gateways, int brokers) throws IOException, UsageException {
        return start(options, Setup.plain(gateways, brokers));
    }

    static Cluster start(Options options, Setup setup) throws IOException, UsageException {
        Programs programs =
                new Programs(options.folder("distribution"), setup.former(), options.givenFolder("rocketmq"));
        Path work = options.folder("work");
        int block = 20 + (int) (ProcessHandle.current().pid() % 200);
        List<Integer> ports = FreePorts.find(Port.values().length + setup.brokers() + 2);
        Layout layout = new Layout(
                block,
                setup.gateways(),
                setup.brokers(),
                setup.furtherGroups(),
                setup.replication(),
                setup.wiring(),
                ports);
        try {
            new ServerSocket(0, 1, InetAddress.getByName(layout.address(Layout.NAMES))).close();
        } catch (IOException e) {
            throw new IOException("this needs all of 127.0.0.0/8 as loopback, as on Linux: " + e.getMessage(), e);
        }
        Map<String, String> variables = new LinkedHashMap<>(options.settings("variables"));
        variables.put("MQTT_DELIVER_FROM_MEMORY", options.get("from-memory"));
        Cluster cluster = new Cluster(new Commands(layout, programs, work, variables, options.settings("broker")));
        try {
            cluster.open(setup.diskBytes());
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void open(long diskBytes) throws IOException {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        for (Link link : layout.links()) {
            InetSocketAddress entrance = layout.entrance(link);
            addProxy(link, entrance, layout.exit(link));
            if (link.from().equals(Layout.CLIENTS)) {
                addProxy(link, layout.amqp(entrance), layout.amqp(layout.exit(link)));
            }
        }
        for (Node node : layout.nodes()) {
            ProcessBuilder builder = commands.prepare(node, stage(node));
            if (diskBytes > 0 && (node.role() == Role.BROKER || node.role() == Role.SLAVE)) {
                disks.put(node, SmallDisk.mount(commands.disk(node), diskBytes));
                builder.command().addAll(0, disk(node).enter());
            }
            processes.put(node, newProcess(node, builder));
        }
        List<List<Role>> steps = List.of(
                List.of(Role.NAMES), List.of(Role.BROKER, Role.SLAVE, Role.META), List.of(Role.GATEWAY, Role.FRONT));
        for (List<Role> together : steps) {
            List<ChildProcess> starting = new ArrayList<>();
            together.forEach(role -> layout.nodes(role).forEach(node -> starting.add(process(node))));
            for (ChildProcess process : starting) {
                process.begin();
            }
            for (ChildProcess process : starting) {
                process.awaitReady();
            }
        }
        if (layout.hasFront()) {
            awaitLinks();
        }
    }

    /** Returns when the front can use all gateways. */
    void awaitLinks() throws IOException {
        Wait.until(
                "the front has all gateways", () -> metric(Layout.FRONT, "mqtt_front_gateways") == layout.gateways());
    }

    long metric(Node node, String name) throws IOException {
        return MetricsPage.read(page(node, "/metrics")).count(name);
    }

    private void addProxy(Link link, InetSocketAddress entrance, InetSocketAddress exit) throws IOException {
        ServerSocket listener = new ServerSocket(entrance.getPort(), 0, entrance.getAddress());
        proxies.computeIfAbsent(link, _ -> new ArrayList<>()).add(new Proxy(listener, exit));
    }

    private ChildProcess newProcess(Node node, ProcessBuilder builder) {
        ChildProcess process = new ChildProcess(node.toString(), builder, START_SECONDS, STOP_SECONDS);
        return switch (node.role()) {
            case GATEWAY, META, FRONT -> process.readyWhenWritten(home(node).resolve("ready"), "");
            case NAMES, BROKER, SLAVE -> process.readyWhen(() -> isRegistered(node));
        };
    }

    Path home(Node node) {
        return commands.home(node);
    }

    private boolean isRegistered(Node node) {
        try {
            return rocketmq.isRegistered(node) || node.role() == Role.NAMES; // any answer shows that it runs
        } catch (IOException e) {
            return !process(Layout.NAMES).isAlive(); // nothing can be said while it is dead
        }
    }

    RocketMqAdmin rocketmq() {
        return rocketmq;
    }

    SmallDisk disk(Node broker) {
        return Objects.requireNonNull(disks.get(broker), broker::toString);
    }

    Stage stage(Node node) {
        boolean isOfFurtherGroup = node.role() == Role.META && !layout.root().contains(node);
        return stages.getOrDefault(
                node, isOfFurtherGroup ? Stage.CURRENT : commands.programs().firstStage());
    }

    /** Chooses what a gateway, member or front runs from its next start on. */
    void install(Node node, Stage stage) throws IOException {
        process(node).use(commands.prepare(node, stage));
        stages.put(node, stage);
    }

    /** @throws IOException if the process does not answer, or says that it is not ready */
    void requireReady(Node node) throws IOException {
        MetricsPage.text(page(node, "/readyz"));
    }

    Layout layout() {
        return layout;
    }

    /** For MQTT clients: the front, or else the gateways, through their links if there are any. */
    public List<InetSocketAddress> gateways() {
        return layout.hasFront()
                ? List.of(new InetSocketAddress(layout.address(Layout.FRONT), layout.port(Port.MQTT)))
                : layout.waysToGateways();
    }

    List<InetSocketAddress> amqpListeners() {
        return layout.waysToGateways().stream().map(layout::amqp).toList();
    }

    MqttServers servers(Options options, int timeoutMillis) {
        return new MqttServers(
                gateways(), MqttServers.Login.ANONYMOUS, Transport.TCP, timeoutMillis, options.number("loops"), false);
    }

    /** @param path of a gateway or a metadata member, for example "/metrics" */
    URI page(Node node, String path) {
        return URI.create("http://" + layout.address(node) + ":" + layout.port(Port.PAGES) + path);
    }

    /** Of each gateway, without links. */
    List<AdminApi> apis() {
        return layout.nodes(Role.GATEWAY).stream()
                .map(gateway -> new AdminApi(page(gateway, ""), home(gateway).resolve("data/node/admin-token")))
                .toList();
    }

    /** The member that says it leads; none during an election. */
    Optional<Node> leader(List<Node> group) {
        return group.stream().filter(this::leads).findFirst();
    }

    /** The groups of the metadata take turns as the target of faults. */
    List<Node> nextGroup() {
        return layout.groups().get(turns.getAndIncrement() % layout.groups().size());
    }

    private boolean leads(Node member) {
        try {
            return process(member).isAlive()
                    && MetricsPage.text(page(member, "/status")).contains("role=LEADER");
        } catch (IOException e) {
            return false;
        }
    }

    ChildProcess process(Node node) {
        return Objects.requireNonNull(processes.get(node), node::toString);
    }

    void become(List<Link> links, Proxy.Condition condition) {
        links.forEach(link ->
                Objects.requireNonNull(proxies.get(link), link::toString).forEach(proxy -> proxy.become(condition)));
    }

    /** Processes that do not run. */
    List<Node> dead() {
        return layout.nodes().stream().filter(node -> !process(node).isAlive()).toList();
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(ChildProcess::close);
        rocketmq.close();
        for (Proxy proxy : proxies.values().stream().flatMap(List::stream).toList()) {
            proxy.close();
        }
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
