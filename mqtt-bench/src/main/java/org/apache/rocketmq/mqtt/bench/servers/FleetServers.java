// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a mixed fleet on 127.0.0.1: gateways with default settings beside an unmodified broker, or mosquitto. Belongs to
 * the thread of the scenario.
 */
public final class FleetServers implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    /** A process that speaks MQTT. */
    public record Node(String name, InetSocketAddress address, ServerFigures figures) {}

    private final Processes processes;
    private final List<Node> nodes = new ArrayList<>();
    private Optional<String> nameServer = Optional.empty();

    private FleetServers(Processes processes) {
        this.processes = processes;
    }

    /** Returns when clients can connect. The logs stay in a new folder in {@code work}. */
    public static FleetServers start(Options options, Path work) throws IOException, UsageException {
        FleetServers servers = new FleetServers(new Processes(work, "servers"));
        try {
            if (options.get("server").equals(Server.MOSQUITTO.id())) {
                servers.startMosquitto();
            } else {
                servers.startGateways(options);
            }
            return servers;
        } catch (IOException | UsageException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    private void startMosquitto() throws IOException, UsageException {
        List<Path> folders = OtherServers.programFolders(System.getenv().getOrDefault("PATH", ""));
        try {
            Launcher.Endpoint endpoint = new OtherServers(processes.home(), folders)
                    .launcher(Server.MOSQUITTO)
                    .start(processes);
            add("mosquitto", endpoint.port(), null, endpoint.pids().get(0));
        } catch (OtherServers.MissingException e) {
            throw new UsageException("--server: " + e.getMessage());
        }
    }

    private void startGateways(Options options) throws IOException, UsageException {
        String heap = options.get("heap");
        if (!heap.matches("[1-9]\\d*[mMgG]")) {
            throw new UsageException("--heap: " + heap + " (expected: a size such as 256m or 1g)");
        }
        Path scripts = options.folder("distribution").resolve("bin");
        nameServer = Optional.of(
                HOST + ":" + RocketMqRelease.of(options).start(processes).port());
        Map<String, String> variables = new HashMap<>();
        variables.put("MQTT_NAMESRV_ADDR", nameServer.orElseThrow());
        variables.put("MQTT_BIND_ADDRESS", HOST);
        variables.put("MQTT_AUTH", "anonymous");
        variables.put("MQTT_OPEN_TOPICS", "*");
        // The heap does not shrink after the collections that measure it, which production does not have.
        variables.put("MQTT_JAVA_OPTS", "-Xmx" + heap + " -XX:MaxHeapFreeRatio=100" + Processes.NO_ARCHIVE);
        int gateways = options.number("gateways");
        if (gateways > 1) {
            variables.put("MQTT_META_ADDR", new Distribution(options.folder("distribution")).startMember(processes));
            variables.put("MQTT_CLUSTER_SECRET", "of-this-run-only");
            variables.put("MQTT_PEER_BIND_ADDRESS", HOST);
        }
        for (int number = 1; number <= gateways; number++) {
            String name = "gateway-" + number;
            List<Integer> ports = FreePorts.find(3);
            variables.put("MQTT_NODE_NAME", name);
            variables.put("MQTT_MQTT_PORT", ports.get(0).toString());
            variables.put("MQTT_EXPORTER_PORT", ports.get(1).toString());
            if (gateways > 1) {
                variables.put("MQTT_CS_RPC_PORT", ports.get(2).toString());
                variables.put("MQTT_PEER_ADDRESS", HOST + ":" + ports.get(2));
            }
            processes.startScript(name, "gateway", scripts.resolve("mqtt.sh"), variables);
            URI metrics = URI.create("http://" + HOST + ":" + ports.get(1) + "/metrics");
            add(name, ports.get(0), metrics, Processes.pidIn(processes.home().resolve(name + "/run/gateway.pid")));
        }
    }

    private void add(String name, int port, @Nullable URI metrics, long pid) {
        nodes.add(new Node(
                name, new InetSocketAddress(HOST, port), new ServerFigures(metrics, Pattern.compile(""), pid)));
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /** Empty with mosquitto. */
    public Optional<String> nameServer() {
        return nameServer;
    }

    public boolean areGateways() {
        return nameServer.isPresent();
    }

    /** Of all servers since their start. */
    public Duration processorTime() {
        return processes.processorTime();
    }

    public void requireAlive() throws IOException {
        if (!processes.areAllAlive()) {
            throw new IOException("a server has ended: see " + processes.logs());
        }
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
