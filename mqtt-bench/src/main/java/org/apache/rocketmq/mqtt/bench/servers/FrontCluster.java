// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.faults.Wait;
import org.apache.rocketmq.mqtt.bench.load.MetricsPage;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.ServerFigures;
import org.apache.rocketmq.mqtt.bench.load.StayingDevices;

/**
 * A front, up to three gateways, one metadata member and an unmodified broker on 127.0.0.1. The scripts of the distribution
 * start them, so that their JVMs have the options of production. Belongs to the thread of the scenario.
 */
final class FrontCluster implements AutoCloseable {

    private static final int MOST_GATEWAYS = 3;

    /** As in the unit for systemd. */
    static final int STOP_SECONDS = 600;

    private static final String HOST = "127.0.0.1";
    private static final String RULES = "allow subscribe topic=" + StayingDevices.OFFLINE_EVENTS + "\nallow both\n";

    /** @param service for the links of fronts, or for requests to the member */
    private record Ports(int mqtt, int pages, int service, int peers) {
        Ports(Iterator<Integer> free) {
            this(free.next(), free.next(), free.next(), free.next());
        }

        URI metrics() {
            return URI.create("http://" + HOST + ":" + pages + "/metrics");
        }
    }

    private final Path distribution;
    private final Processes processes;
    private final Ports member;
    private final Ports front;
    private final List<Ports> gateways = new ArrayList<>();

    /** The variables of all processes. */
    private final Map<String, String> common = new HashMap<>();

    /** The process ids of the scripts, by the number of their gateway. */
    private final Map<Integer, Long> running = new TreeMap<>();

    private FrontCluster(Path distribution, Processes processes, int nameServerPort) throws IOException {
        this.distribution = distribution;
        this.processes = processes;
        Iterator<Integer> free = FreePorts.find(4 * (2 + MOST_GATEWAYS)).iterator();
        this.member = new Ports(free);
        this.front = new Ports(free);
        while (free.hasNext()) {
            gateways.add(new Ports(free));
        }
        common.put("MQTT_NAMESRV_ADDR", HOST + ":" + nameServerPort);
        common.put("MQTT_META_ADDR", HOST + ":" + member.service);
        common.put("MQTT_BIND_ADDRESS", HOST);
        common.put("MQTT_AUTH", "anonymous");
        common.put("MQTT_STOP_TIMEOUT", Integer.toString(STOP_SECONDS));
        common.put("MQTT_OPEN_TOPICS", "*");
        common.put(
                "MQTT_ACL_FILE",
                Files.writeString(processes.home().resolve("acl.conf"), RULES).toString());
        common.put("MQTT_FRONT_SECRET", "front-of-this-run-only");
        common.put("MQTT_MAX_PENDING_CONNECTS_PER_ADDRESS", "0"); // all clients have the same address
        common.put("MQTT_JAVA_OPTS", "-Xms256m -Xmx1g" + Processes.NO_ARCHIVE);
    }

    /** Returns when the front listens. No gateway runs yet. */
    static FrontCluster start(Options options, List<String> brokerSettings, boolean moveAfterEachPacket)
            throws IOException, UsageException {
        Path distribution = options.folder("distribution");
        RocketMqRelease rocketMq = RocketMqRelease.of(options);
        Processes processes = new Processes(options.folder("work"), "front");
        try {
            FrontCluster cluster = new FrontCluster(
                    distribution,
                    processes,
                    rocketMq.start(processes, brokerSettings).port());
            cluster.common.put("MQTT_MOVE_AFTER_EACH_PACKET", Boolean.toString(moveAfterEachPacket));
            cluster.common.put("MQTT_DELIVER_FROM_MEMORY", options.get("from-memory"));
            cluster.startMember();
            cluster.startFront();
            return cluster;
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    private void startMember() throws IOException {
        Map<String, String> variables = new HashMap<>(common);
        variables.put("MQTT_SELF_ADDRESS", HOST + ":" + member.service);
        variables.put("MQTT_MEMBERS_ADDRESS", HOST + ":" + member.service);
        variables.put("MQTT_META_EXPORTER_PORT", Integer.toString(member.pages));
        launch("meta", "meta", "meta.sh", variables);
    }

    private void startFront() throws IOException {
        Map<String, String> variables = new HashMap<>(common);
        variables.put("MQTT_MQTT_PORT", Integer.toString(front.mqtt));
        variables.put("MQTT_FRONT_EXPORTER_PORT", Integer.toString(front.pages));
        variables.put(
                "MQTT_FRONT_GATEWAYS",
                gateways.stream().map(one -> HOST + ":" + one.service).collect(Collectors.joining(",")));
        launch("front", "front", "front.sh", variables);
    }

    /** Returns when the front can use the gateway with this number, from 1. */
    private void startGateway(int number) throws IOException {
        Ports ports = gateways.get(number - 1);
        Map<String, String> variables = new HashMap<>(common);
        variables.put("MQTT_NODE_NAME", "gateway-" + number);
        variables.put("MQTT_CLUSTER_SECRET", "of-this-run-only");
        variables.put("MQTT_MQTT_PORT", Integer.toString(ports.mqtt));
        variables.put("MQTT_EXPORTER_PORT", Integer.toString(ports.pages));
        variables.put("MQTT_FRONT_LINK_PORT", Integer.toString(ports.service));
        variables.put("MQTT_CS_RPC_PORT", Integer.toString(ports.peers));
        variables.put("MQTT_PEER_BIND_ADDRESS", HOST);
        variables.put("MQTT_PEER_ADDRESS", HOST + ":" + ports.peers);
        running.put(number, launch("gateway-" + number, "gateway", "mqtt.sh", variables));
        Wait.until("the front has gateway " + number, () -> ofFront("mqtt_front_gateways") == running.size());
    }

    private long launch(String name, String role, String script, Map<String, String> variables) throws IOException {
        return processes.startScript(name, role, distribution.resolve("bin/" + script), variables);
    }

    /** Sends SIGTERM, and returns when the gateway has ended. */
    private void stopGateway(int number) throws IOException {
        ProcessHandle script = ProcessHandle.of(Objects.requireNonNull(running.remove(number)))
                .orElseThrow(() -> new IOException("gateway " + number + " ended by itself"));
        script.destroy();
        Wait.within(STOP_SECONDS + 15, "gateway " + number + " has stopped", 0.2, () -> !script.isAlive());
    }

    /** Starts and stops gateways until the first so many run. */
    void scaleTo(int count) throws IOException {
        for (int number = 1; number <= MOST_GATEWAYS; number++) {
            if (number <= count && !running.containsKey(number)) {
                startGateway(number);
            } else if (number > count && running.containsKey(number)) {
                stopGateway(number);
            }
        }
    }

    InetSocketAddress front() {
        return new InetSocketAddress(HOST, front.mqtt);
    }

    /** Its own port for MQTT. */
    InetSocketAddress firstGateway() {
        return new InetSocketAddress(HOST, gateways.get(0).mqtt);
    }

    /** The clients of each gateway that runs. */
    List<Long> shares() throws IOException {
        List<Long> shares = new ArrayList<>();
        for (int number : running.keySet()) {
            shares.add(MetricsPage.read(gateways.get(number - 1).metrics()).count("mqtt_connections"));
        }
        return shares;
    }

    long connections() throws IOException {
        return ofFront("mqtt_front_connections");
    }

    long moves() throws IOException {
        return ofFront("mqtt_front_moves_total");
    }

    long slowMoves() throws IOException {
        return ofFront("mqtt_front_slow_moves_total");
    }

    private long ofFront(String metric) throws IOException {
        return MetricsPage.read(front.metrics()).count(metric);
    }

    /** After a full garbage collection. */
    ServerFigures.Memory memoryOfFront() throws IOException {
        long pid = Processes.pidIn(processes.home().resolve("front/run/front.pid"));
        return new ServerFigures(front.metrics(), Pattern.compile(""), pid).collectedMemory();
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
