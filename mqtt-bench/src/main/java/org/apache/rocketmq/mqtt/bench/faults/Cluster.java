// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Link;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Port;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.mqtt.MqttServers;
import org.apache.rocketmq.mqtt.bench.mqtt.Transport;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;

/** All processes of one run and the proxies between them. Safe for any thread; the processes end with it. */
public final class Cluster implements AutoCloseable {
    private static final int REQUEST_MILLIS = 2_000;

    private final Layout layout;
    private final Map<Link, Proxy> proxies = new LinkedHashMap<>();
    private final Map<Node, ClusterProcess> processes = new LinkedHashMap<>();
    private final NettyRemotingClient remoting = new NettyRemotingClient(new NettyClientConfig());
    private final Thread shutdownHook = new Thread(() -> processes.values().forEach(ClusterProcess::end));

    private Cluster(Layout layout) {
        this.layout = layout;
    }

    /**
     * Starts all processes, and returns when clients can connect.
     *
     * @param slaves whether the first broker has a slave
     * @param proxied whether links can be cut and slowed
     */
    public static Cluster start(Options options, int gateways, int brokers, boolean slaves, boolean proxied)
            throws IOException, UsageException {
        Path distribution = options.folder("distribution");
        Path work = options.folder("work");
        int block = 20 + (int) (ProcessHandle.current().pid() % 200);
        List<Integer> ports = FreePorts.find(Port.values().length + brokers + 1);
        Layout layout = new Layout(block, gateways, brokers, slaves, proxied, ports);
        try {
            new ServerSocket(0, 1, InetAddress.getByName(layout.address(Layout.NAMES))).close();
        } catch (IOException e) {
            throw new IOException("this needs all of 127.0.0.0/8 as loopback, as on Linux: " + e.getMessage(), e);
        }
        Cluster cluster = new Cluster(layout);
        try {
            cluster.open(new Commands(layout, distribution, work, Boolean.parseBoolean(options.get("from-memory"))));
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void open(Commands commands) throws IOException {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        remoting.start();
        for (Link link : layout.links()) {
            InetSocketAddress entrance = layout.entrance(link);
            ServerSocket listener = new ServerSocket(entrance.getPort(), 0, entrance.getAddress());
            proxies.put(link, new Proxy(listener, layout.exit(link)));
        }
        for (Node node : layout.nodes()) {
            Path home = commands.home(node);
            processes.put(node, new ClusterProcess(home, commands.prepare(node), () -> isReady(node, home)));
        }
        List<List<Role>> steps =
                List.of(List.of(Role.NAMES), List.of(Role.BROKER, Role.SLAVE, Role.META), List.of(Role.GATEWAY));
        for (List<Role> together : steps) {
            List<ClusterProcess> starting = new ArrayList<>();
            together.forEach(role -> layout.nodes(role).forEach(node -> starting.add(process(node))));
            for (ClusterProcess process : starting) {
                process.start();
            }
            for (ClusterProcess process : starting) {
                process.awaitReady();
            }
        }
    }

    private boolean isReady(Node node, Path home) {
        return switch (node.role()) {
            case GATEWAY, META -> Files.exists(home.resolve("ready"));
            case NAMES -> brokers().isPresent();
            case BROKER, SLAVE ->
                brokers()
                        .map(list -> list.contains(layout.name(node, Port.SERVICE)))
                        .orElseGet(() -> !process(Layout.NAMES).isAlive()); // nothing can be said while it is dead
        };
    }

    /** What the name server knows, as JSON. Only the processes can look up the names in it. */
    private Optional<String> brokers() {
        String nameServer = layout.address(Layout.NAMES) + ":" + layout.port(Port.SERVICE);
        RemotingCommand request = RemotingCommand.createRequestCommand(RequestCode.GET_BROKER_CLUSTER_INFO, null);
        try {
            byte[] answer =
                    remoting.invokeSync(nameServer, request, REQUEST_MILLIS).getBody();
            return Optional.of(new String(answer, StandardCharsets.UTF_8));
        } catch (RemotingException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    Layout layout() {
        return layout;
    }

    /** The gateways, through their links if there are any. */
    public List<InetSocketAddress> gateways() {
        return layout.nodes(Role.GATEWAY).stream()
                .map(gateway -> layout.way(new Link(Layout.CLIENTS, gateway)))
                .toList();
    }

    MqttServers servers(Options options, int timeoutMillis) {
        return new MqttServers(
                gateways(), MqttServers.Login.ANONYMOUS, Transport.TCP, timeoutMillis, options.number("loops"), false);
    }

    /** @param path of a gateway or a metadata member, for example "/metrics" */
    URI page(Node node, String path) {
        return URI.create("http://" + layout.address(node) + ":" + layout.port(Port.PAGES) + path);
    }

    /** The member that says it leads; none during an election. */
    Optional<Node> leader() {
        return layout.nodes(Role.META).stream().filter(this::leads).findFirst();
    }

    private boolean leads(Node member) {
        try {
            return process(member).isAlive()
                    && MetricsPage.text(page(member, "/status")).contains("role=LEADER");
        } catch (IOException e) {
            return false;
        }
    }

    ClusterProcess process(Node node) {
        return Objects.requireNonNull(processes.get(node), node::toString);
    }

    void become(List<Link> links, Proxy.Condition condition) {
        links.forEach(link ->
                Objects.requireNonNull(proxies.get(link), link::toString).become(condition));
    }

    /** Processes that do not run. */
    List<Node> dead() {
        return layout.nodes().stream().filter(node -> !process(node).isAlive()).toList();
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(ClusterProcess::end);
        remoting.shutdown();
        for (Proxy proxy : proxies.values()) {
            proxy.close();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
