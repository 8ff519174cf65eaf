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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.servers.Distribution.Script;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/** Gateways with default settings beside an unmodified broker, or mosquitto, on free ports of 127.0.0.1. */
final class StartedServers implements FleetServers {
    private static final String HOST = Distribution.HOST;

    private record Gateway(String name, int port, int pages, Map<String, String> variables) {}

    private final Options options;
    private final Processes processes;
    private final List<Gateway> gateways = new ArrayList<>();
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private Optional<String> nameServer = Optional.empty();

    private StartedServers(Options options, Processes processes) {
        this.options = options;
        this.processes = processes;
    }

    static StartedServers start(Options options, Path work) throws IOException, UsageException {
        check(options);
        StartedServers servers = new StartedServers(options, new Processes(work, "servers"));
        try {
            if (options.get("server").equals(Server.MOSQUITTO.id())) {
                servers.startMosquitto();
            } else {
                servers.startGateways();
            }
            return servers;
        } catch (IOException | UsageException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    private static void check(Options options) throws UsageException {
        if (!options.get("heap").matches("[1-9]\\d*[mMgG]")) {
            throw new UsageException("--heap: " + options.get("heap") + " (expected: a size such as 256m or 1g)");
        }
        refuse(options, "only with --addresses", "namesrv", "kill-command", "start-command");
        if (options.get("server").equals(Server.MOSQUITTO.id())) {
            refuse(options, "not with --server mosquitto", "nodes", "kill", "over", "user");
        } else if (!options.hasDefaultValue("nodes")) {
            refuse(options, "not with --nodes", "gateways");
        } else if (options.number("gateways") == 1) {
            refuse(options, "needs --nodes, or --gateways 2 or more", "kill");
        }
    }

    private static void refuse(Options options, String reason, String... names) throws UsageException {
        for (String name : names) {
            if (!options.hasDefaultValue(name)) {
                throw new UsageException("--" + name + ": " + reason);
            }
        }
    }

    private void startMosquitto() throws IOException, UsageException {
        List<Path> folders = OtherServers.programFolders(System.getenv().getOrDefault("PATH", ""));
        try {
            Launcher.Endpoint endpoint = new OtherServers(processes.home(), folders)
                    .launcher(Server.MOSQUITTO)
                    .start(processes);
            nodes.add(new Node(
                    "mosquitto",
                    new InetSocketAddress(HOST, endpoint.port()),
                    new ServerFigures(null, Pattern.compile(""), endpoint.pids().get(0))));
        } catch (OtherServers.MissingException e) {
            throw new UsageException("--server: " + e.getMessage());
        }
    }

    private void startGateways() throws IOException, UsageException {
        nameServer = Optional.of(
                HOST + ":" + RocketMqRelease.of(options).start(processes).port());
        boolean areEqual = !options.hasDefaultValue("nodes");
        int count = options.number(areEqual ? "nodes" : "gateways");
        Map<String, String> variables = commonVariables();

        if (count > 1 && !areEqual) {
            variables.put(
                    "MQTT_META_ADDR",
                    new Distribution(options.folder("distribution")).startMember(processes, Map.of()));
        }
        List<Integer> ports = FreePorts.find(4 * count);
        for (int i = 0; i < count; i++) {
            if (areEqual) {
                variables.putAll(Distribution.ofEqualNode(ports.subList(0, count), i));
            }
            if (count > 1) {
                variables.putAll(Distribution.ofClusterNode(Distribution.nameOfNode(i), ports.get(count + i)));
            }
            add(Distribution.nameOfNode(i), ports.get(2 * count + i), ports.get(3 * count + i), variables);
        }
        if (!options.get("user").isEmpty()) {
            addUser();
        }
        List<ChildProcess> starts = new ArrayList<>();
        for (Gateway gateway : gateways) { // a node is not ready before the others run
            starts.add(launch(gateway));
        }
        for (int i = 0; i < count; i++) {
            starts.get(i).awaitReady();
            nodes.add(node(gateways.get(i)));
        }
    }

    private Map<String, String> commonVariables() throws IOException {
        Map<String, String> variables = new HashMap<>();
        variables.put("MQTT_NAMESRV_ADDR", nameServer.orElseThrow());
        variables.put("MQTT_BIND_ADDRESS", HOST);
        variables.put("MQTT_OPEN_TOPICS", "*");
        // The heap does not shrink after the collections that measure it, which production does not have.
        variables.put(
                "MQTT_JAVA_OPTS", "-Xmx" + options.get("heap") + " -XX:MaxHeapFreeRatio=100" + Processes.NO_ARCHIVE);
        variables.put("MQTT_AUTH", options.get("user").isEmpty() ? "anonymous" : "file");
        if (!options.get("user").isEmpty()) {
            variables.put("MQTT_USERS_FILE", usersFile());
        }
        if (usesTls()) {
            String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30"
                    + " -subj /CN=localhost -keyout server.key -out server.pem";
            run("openssl", List.of(command.split(" ", -1)), Map.of(), "");
            variables.put("MQTT_MQTT_PORT", "off");
            variables.put(
                    "MQTT_TLS_CERTIFICATE",
                    processes.home().resolve("server.pem").toString());
            variables.put("MQTT_TLS_KEY", processes.home().resolve("server.key").toString());
        }
        return variables;
    }

    private boolean usesTls() {
        return options.get("over").equals("tls");
    }

    private void add(String name, int port, int pages, Map<String, String> common) {
        Map<String, String> variables = new HashMap<>(common);
        variables.put("MQTT_NODE_NAME", name);
        variables.put(usesTls() ? "MQTT_MQTT_TLS_PORT" : "MQTT_MQTT_PORT", Integer.toString(port));
        variables.put("MQTT_EXPORTER_PORT", Integer.toString(pages));
        gateways.add(new Gateway(name, port, pages, variables));
    }

    /** All gateways read the same file. */
    private String usersFile() {
        return processes.home().resolve("users").toString();
    }

    private void addUser() throws IOException {
        Map<String, String> variables = new HashMap<>(gateways.get(0).variables);
        variables.put("MQTT_HOME", processes.homeOf(gateways.get(0).name).toString());
        List<String> command = List.of(
                distribution().path(Script.GATEWAY), "passwd", "-f", usersFile(), "--stdin", options.get("user"));
        run("passwd", command, variables, options.get("password") + "\n");
    }

    private void run(String name, List<String> command, Map<String, String> variables, String input)
            throws IOException {
        if (processes.run(name, command, variables, input) != 0) {
            throw new IOException(name + " has failed: see " + processes.logs());
        }
    }

    private Distribution distribution() {
        return new Distribution(Path.of(options.get("distribution")));
    }

    private ChildProcess launch(Gateway gateway) throws IOException {
        return distribution().begin(processes, gateway.name, Script.GATEWAY, gateway.variables);
    }

    private long pid(Gateway gateway) throws IOException {
        return Distribution.pid(processes, gateway.name, Script.GATEWAY);
    }

    private Node node(Gateway gateway) throws IOException {
        URI metrics = URI.create("http://" + HOST + ":" + gateway.pages + "/metrics");
        return new Node(
                gateway.name,
                new InetSocketAddress(HOST, gateway.port),
                new ServerFigures(metrics, Pattern.compile(""), pid(gateway)));
    }

    @Override
    public void kill(int node) throws IOException {
        processes.kill(pid(gateways.get(node)));
    }

    @Override
    public void restart(int node) throws IOException {
        launch(gateways.get(node)).awaitReady();
        nodes.set(node, node(gateways.get(node)));
    }

    @Override
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public Optional<String> nameServer() {
        return nameServer;
    }

    @Override
    public boolean areGateways() {
        return nameServer.isPresent();
    }

    @Override
    public boolean haveFigures() {
        return true;
    }

    @Override
    public Duration processorTime() {
        return processes.processorTime();
    }

    @Override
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
