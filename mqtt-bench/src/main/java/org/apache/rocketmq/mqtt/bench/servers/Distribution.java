// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.servers.Launcher.Endpoint;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/** Starts gateways, members and fronts with the scripts of a built distribution. Belongs to the thread of the scenario. */
final class Distribution {
    static final String HOST = "127.0.0.1";

    private static final String CLUSTER_SECRET = "the-cluster-secret-of-this-run-only";

    enum Script {
        GATEWAY("mqtt.sh", "gateway"),
        META("meta.sh", "meta"),
        FRONT("front.sh", "front");

        private final String file;
        private final String role;

        Script(String file, String role) {
            this.file = file;
            this.role = role;
        }
    }

    private final Path folder;

    private final Map<String, String> settings;
    private final List<Path> archives = new ArrayList<>();

    Distribution(Path folder) {
        this(folder, Map.of());
    }

    /** @param settings further environment variables of the gateways */
    Distribution(Path folder, Map<String, String> settings) {
        this.folder = folder;

        this.settings = settings;
    }

    /**
     * Writes the archives of classes for all later starts. Otherwise a gateway would write them during the work.
     *
     * @return false if this Java cannot write them
     */
    boolean writeArchives(Path work) throws IOException {
        Path home = Files.createTempDirectory(work, "archives-");
        try (Processes processes = new Processes(work, "archive")) {
            if (processes.run(
                            "archive",
                            List.of(path(Script.GATEWAY), "archive"),
                            Map.of("MQTT_HOME", home.toString()),
                            "")
                    != 0) {
                return false;
            }
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(home.resolve("run"))) {
            files.forEach(archives::add);
        }
        return true;
    }

    /**
     * Gateways beside an unmodified broker.
     *
     * @param areEqual whether each has a metadata member. Otherwise several share a separate one
     */
    Launcher beside(RocketMqRelease rocketMq, int gateways, boolean areEqual) {
        return processes -> {
            String names = HOST + ":" + rocketMq.start(processes).port();
            Map<String, String> broker = Map.of("MQTT_NAMESRV_ADDR", names);
            Endpoint endpoint = gateways == 1
                    ? start(processes, "gateway", List.of(), broker, FreePorts.find(3))
                    : startCluster(processes, broker, gateways, areEqual);
            return endpoint.with("namesrv", names);
        };
    }

    private Endpoint startCluster(Processes processes, Map<String, String> broker, int count, boolean areEqual)
            throws IOException {
        Map<String, String> variables = new HashMap<>(broker);
        List<Long> pids = new ArrayList<>();
        if (!areEqual) {
            variables.put("MQTT_META_ADDR", startMember(processes, Map.of()));
            pids.add(pid(processes, "meta", Script.META));
        }
        List<Integer> ports = FreePorts.find(5 * count);
        List<Integer> memberPorts = ports.subList(4 * count, 5 * count);
        List<ChildProcess> starts = new ArrayList<>();
        for (int i = 0; i < count; i++) { // an equal node is not ready before the others run
            List<Integer> own = ports.subList(4 * i, 4 * i + 4);
            variables.putAll(ofClusterNode(nameOfNode(i), own.get(3)));
            if (areEqual) {
                variables.putAll(ofEqualNode(memberPorts, i));
            }
            ChildProcess gateway =
                    prepare(processes, nameOfNode(i), List.of(), variables, own, areEqual ? "ready" : "");
            gateway.begin();
            starts.add(gateway);
        }
        List<Endpoint> gateways = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            starts.get(i).awaitReady();
            gateways.add(endpoint(processes, nameOfNode(i), ports.subList(4 * i, 4 * i + 4)));
            pids.addAll(i, gateways.get(i).pids());
        }
        Endpoint all =
                new Endpoint(gateways.get(0).port(), pids, gateways.get(0).arguments());
        for (String name : List.of("port", "metrics-url")) {
            all = all.with(
                    name,
                    gateways.stream().map(one -> one.arguments().get(name)).collect(Collectors.joining(",")));
        }
        return all;
    }

    /** Starts the only metadata member of a cluster, and returns its address. */
    String startMember(Processes processes, Map<String, String> further) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        String address = HOST + ":" + ports.get(0);
        Map<String, String> variables = new HashMap<>(further);
        variables.put("MQTT_SELF_ADDRESS", address);
        variables.put("MQTT_MEMBERS_ADDRESS", address);
        variables.put("MQTT_CLUSTER_SECRET", CLUSTER_SECRET);
        variables.put("MQTT_META_JAVA_OPTS", "-Xms128m -Xmx512m" + Processes.NO_ARCHIVE);
        variables.put("MQTT_META_EXPORTER_PORT", ports.get(1).toString());
        begin(processes, "meta", Script.META, variables).awaitReady();
        return address;
    }

    /** The variables with which a gateway meets the others of its cluster. */
    static Map<String, String> ofClusterNode(String name, int peerPort) {
        return Map.of(
                "MQTT_NODE_NAME",
                name,
                "MQTT_CLUSTER_SECRET",
                CLUSTER_SECRET,
                "MQTT_CS_RPC_PORT",
                Integer.toString(peerPort),
                "MQTT_PEER_BIND_ADDRESS",
                HOST,
                "MQTT_PEER_ADDRESS",
                HOST + ":" + peerPort);
    }

    /** The variables with which a gateway is also a metadata member. */
    static Map<String, String> ofEqualNode(List<Integer> memberPorts, int index) {
        return Map.of(
                "MQTT_CLUSTER_NODES",
                memberPorts.stream().map(port -> HOST + ":" + port).collect(Collectors.joining(",")),
                "MQTT_SELF_ADDRESS",
                HOST + ":" + memberPorts.get(index));
    }

    static String nameOfNode(int index) {
        return "gateway-" + (index + 1);
    }

    /** Starts a script with the home folder of this name, without waiting. */
    ChildProcess begin(Processes processes, String name, Script what, Map<String, String> variables)
            throws IOException {
        Path home = processes.homeOf(name);
        Map<String, String> all = new HashMap<>(variables);
        all.put("MQTT_HOME", home.toString());
        ChildProcess process =
                processes.add(processes.numbered(name), List.of(path(what), "start", "--foreground"), all);
        // A node also writes this file while it waits for the others, or catches up with them.
        process.readyWhenWritten(home.resolve("run/" + what.role + ".ready"), "ready")
                .begin();
        return process;
    }

    String path(Script what) {
        return folder.resolve("bin").resolve(what.file).toAbsolutePath().toString();
    }

    /** The id of the JVM that a script has started. */
    static long pid(Processes processes, String name, Script what) throws IOException {
        return Processes.pidIn(processes.homeOf(name).resolve("run/" + what.role + ".pid"));
    }

    /** A gateway with its embedded broker. */
    Endpoint startEmbedded(Processes processes) throws IOException {
        return startEmbedded(processes, FreePorts.find(5));
    }

    /** The same for clients that use only the broker. */
    Endpoint startEmbeddedBroker(Processes processes) throws IOException {
        List<Integer> ports = FreePorts.find(5);
        startEmbedded(processes, ports);
        return Endpoint.ofNameServer(ports.get(3));
    }

    private Endpoint startEmbedded(Processes processes, List<Integer> ports) throws IOException {
        Map<String, String> broker = Map.of(
                "MQTT_EMBEDDED_NAMESRV_PORT", ports.get(3).toString(),
                "MQTT_EMBEDDED_BROKER_PORT", ports.get(4).toString());
        return start(processes, "gateway", List.of("--embedded"), broker, ports)
                .with("namesrv", HOST + ":" + ports.get(3));
    }

    /** @param ports the first three are for MQTT, HTTP and AMQP */
    private Endpoint start(
            Processes processes, String name, List<String> options, Map<String, String> own, List<Integer> ports)
            throws IOException {
        prepare(processes, name, options, own, ports, "").start();
        return endpoint(processes, name, ports);
    }

    /** @param readyText what the gateway writes into its file when it is ready */
    private ChildProcess prepare(
            Processes processes,
            String name,
            List<String> options,
            Map<String, String> own,
            List<Integer> ports,
            String readyText)
            throws IOException {
        Path home = processes.homeOf(name);
        Path run = Files.createDirectory(home.resolve("run"));
        for (Path archive : archives) {
            Files.createSymbolicLink(run.resolve(archive.getFileName()), archive);
        }
        Map<String, String> variables = new HashMap<>(own);
        variables.put("MQTT_HOME", home.toString());
        variables.put("MQTT_AUTH", "anonymous");
        variables.put("MQTT_OPEN_TOPICS", "*"); // the load program creates topics
        variables.put("MQTT_BIND_ADDRESS", HOST);
        variables.put("MQTT_MQTT_PORT", ports.get(0).toString());
        variables.put("MQTT_EXPORTER_PORT", ports.get(1).toString());
        variables.put("MQTT_AMQP_PORT", ports.get(2).toString());
        variables.put("MQTT_MAX_PENDING_CONNECTS_PER_ADDRESS", "0"); // all clients have the same address
        variables.putAll(settings);
        List<String> command = new ArrayList<>(List.of(path(Script.GATEWAY), "start", "--foreground"));
        command.addAll(options);
        return processes.add(name, command, variables).readyWhenWritten(run.resolve("gateway.ready"), readyText);
    }

    private static Endpoint endpoint(Processes processes, String name, List<Integer> ports) throws IOException {
        return new Endpoint(ports.get(0), pid(processes, name, Script.GATEWAY))
                .with("amqp-port", ports.get(2).toString())
                .with("metrics-url", "http://" + HOST + ":" + ports.get(1) + "/metrics");
    }
}
