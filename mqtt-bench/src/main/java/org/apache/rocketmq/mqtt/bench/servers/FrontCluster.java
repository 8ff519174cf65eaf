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
import org.apache.rocketmq.mqtt.bench.servers.Distribution.Script;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;

/**
 * A front, up to three gateways, one metadata member and an unmodified broker on 127.0.0.1. The scripts of the distribution
 * start them, so that their JVMs have the options of production. Belongs to the thread of the scenario.
 */
final class FrontCluster implements AutoCloseable {

    private static final int MOST_GATEWAYS = 3;

    /** As in the unit for systemd. */
    static final int STOP_SECONDS = 600;

    private static final String HOST = Distribution.HOST;
    private static final String RULES = "allow subscribe topic=" + StayingDevices.OFFLINE_EVENTS + "\nallow both\n";

    /** @param service for the links of fronts */
    private record Ports(int mqtt, int pages, int service, int peers) {
        Ports(Iterator<Integer> free) {
            this(free.next(), free.next(), free.next(), free.next());
        }

        URI metrics() {
            return URI.create("http://" + HOST + ":" + pages + "/metrics");
        }
    }

    private final Distribution distribution;
    private final Processes processes;

    private final Ports front;
    private final List<Ports> gateways = new ArrayList<>();

    /** The variables of all processes. */
    private final Map<String, String> common;

    /** The scripts, by the number of their gateway. */
    private final Map<Integer, ChildProcess> running = new TreeMap<>();

    private FrontCluster(Path distribution, Processes processes, Map<String, String> common) throws IOException {
        this.distribution = new Distribution(distribution);
        this.processes = processes;
        this.common = common;
        common.put("MQTT_META_ADDR", this.distribution.startMember(processes, common));
        Iterator<Integer> free = FreePorts.find(4 * (1 + MOST_GATEWAYS)).iterator();
        this.front = new Ports(free);
        while (free.hasNext()) {
            gateways.add(new Ports(free));
        }
    }

    private static Map<String, String> commonVariables(Processes processes, int nameServerPort) throws IOException {
        Map<String, String> common = new HashMap<>();

        common.put("MQTT_NAMESRV_ADDR", HOST + ":" + nameServerPort);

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
        return common;
    }

    /** Returns when the front listens. No gateway runs yet. */
    static FrontCluster start(Options options, List<String> brokerSettings, boolean moveAfterEachPacket)
            throws IOException, UsageException {
        Path distribution = options.folder("distribution");
        RocketMqRelease rocketMq = RocketMqRelease.of(options);
        Processes processes = new Processes(options.folder("work"), "front");
        try {
            Map<String, String> common = commonVariables(
                    processes, rocketMq.start(processes, brokerSettings).port());
            common.put("MQTT_MOVE_AFTER_EACH_PACKET", Boolean.toString(moveAfterEachPacket));
            common.put("MQTT_DELIVER_FROM_MEMORY", options.get("from-memory"));
            FrontCluster cluster = new FrontCluster(distribution, processes, common);
            cluster.startFront();
            return cluster;
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }

    private void startFront() throws IOException {
        Map<String, String> variables = new HashMap<>(common);
        variables.put("MQTT_MQTT_PORT", Integer.toString(front.mqtt));
        variables.put("MQTT_FRONT_EXPORTER_PORT", Integer.toString(front.pages));
        variables.put(
                "MQTT_FRONT_GATEWAYS",
                gateways.stream().map(one -> HOST + ":" + one.service).collect(Collectors.joining(",")));
        distribution.begin(processes, "front", Script.FRONT, variables).awaitReady();
    }

    /** Returns when the front can use the gateway with this number, from 1. */
    private void startGateway(int number) throws IOException {
        Ports ports = gateways.get(number - 1);
        Map<String, String> variables = new HashMap<>(common);
        variables.putAll(Distribution.ofClusterNode("gateway-" + number, ports.peers));
        variables.put("MQTT_MQTT_PORT", Integer.toString(ports.mqtt));
        variables.put("MQTT_EXPORTER_PORT", Integer.toString(ports.pages));
        variables.put("MQTT_FRONT_LINK_PORT", Integer.toString(ports.service));
        ChildProcess script = distribution.begin(processes, "gateway-" + number, Script.GATEWAY, variables);
        script.awaitReady();
        running.put(number, script);
        Wait.until("the front has gateway " + number, () -> ofFront("mqtt_front_gateways") == running.size());
    }

    /** Sends SIGTERM, and returns when the gateway has ended. */
    private void stopGateway(int number) throws IOException {
        ChildProcess script = Objects.requireNonNull(running.remove(number));
        script.beginStop();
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
        long pid = Distribution.pid(processes, "front", Script.FRONT);
        return new ServerFigures(front.metrics(), Pattern.compile(""), pid).collectedMemory();
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
