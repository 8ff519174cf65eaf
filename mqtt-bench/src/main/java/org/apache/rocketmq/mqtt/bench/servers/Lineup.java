// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.servers.OtherServers.MissingException;

/** The servers that the options choose, and those that are left out. Belongs to the thread of the scenario. */
final class Lineup {
    private final Map<Column, Launcher> launchers = new LinkedHashMap<>();
    private final Map<Path, Distribution> distributions = new LinkedHashMap<>();
    private final List<String> leftOut = new ArrayList<>();
    private final Map<String, String> gatewayVariables;

    /** @throws UsageException also if a server is named that is not installed */
    Lineup(Options options, OtherServers others) throws IOException, UsageException {
        gatewayVariables = gatewayVariables(options);
        List<String> ids = Stream.of(Server.values()).map(Server::id).toList();
        List<String> named = options.choices("servers", ids);
        boolean hasBaseline = options.givenFolder("baseline").isPresent();
        for (Server server : Server.values()) {
            boolean isNamed = named.contains(server.id());
            if (server == Server.BASELINE) {
                if (isNamed || hasBaseline) {
                    addWithEachBroker(server, options);
                }
            } else if (!isNamed && !named.isEmpty()) {
                leaveOut(server, "--servers does not name it");
            } else if (!isNamed && options.on("short") && (server == Server.ROCKETMQ || server == Server.MOQUETTE)) {
                leaveOut(server, "--short has it only if --servers names it");
            } else if (server.usesRocketMq()) {
                addWithEachBroker(server, options);
            } else {
                addIfInstalled(server, others, isNamed);
            }
        }
    }

    private void addWithEachBroker(Server server, Options options) throws IOException, UsageException {
        Path current = options.folder("distribution");
        Path folder = server == Server.BASELINE ? options.folder("baseline") : current;
        boolean areEqual = !options.hasDefaultValue("nodes");
        if (areEqual && !options.hasDefaultValue("gateways")) {
            throw new UsageException("--gateways: not with --nodes");
        }
        String count = areEqual ? "nodes" : "gateways";
        int gateways = options.number(count);
        for (String broker : options.get("rocketmq").split(",", -1)) {
            if (broker.equals(Column.EMBEDDED)) {
                if (gateways > 1) {
                    throw new UsageException(
                            "--" + count + ": " + gateways + " (expected with the embedded broker: 1)");
                }
                Distribution gateway = distribution(folder);
                add(
                        new Column(server, broker),
                        server == Server.ROCKETMQ ? gateway::startEmbeddedBroker : gateway::startEmbedded);
            } else {
                Path libraries = broker.matches("\\d+\\.\\d+\\.\\d+")
                        ? options.folder("libraries").resolve("rocketmq-" + broker)
                        : Path.of(broker);
                RocketMqRelease release = RocketMqRelease.in(libraries, current.resolve("conf/logback-embedded.xml"));
                add(
                        new Column(server, release.version()),
                        server == Server.ROCKETMQ
                                ? release
                                : distribution(folder).beside(release, gateways, areEqual));
            }
        }
    }

    private Distribution distribution(Path folder) {
        return distributions.computeIfAbsent(folder, _ -> new Distribution(folder, gatewayVariables));
    }

    private static Map<String, String> gatewayVariables(Options options) throws UsageException {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String setting : options.list("gateway-env")) {
            if (!setting.matches("MQTT_\\w+=.*")) {
                throw new UsageException("--gateway-env: " + setting + " (expected: MQTT_NAME=VALUE)");
            }
            String[] nameAndValue = setting.split("=", 2);
            variables.put(nameAndValue[0], nameAndValue[1]);
        }
        return variables;
    }

    private void addIfInstalled(Server server, OtherServers others, boolean isNamed) throws UsageException {
        try {
            add(new Column(server), others.launcher(server));
        } catch (MissingException e) {
            if (isNamed) {
                throw new UsageException("--servers: " + server.id() + ": " + e.getMessage());
            }
            leaveOut(server, Objects.requireNonNull(e.getMessage()));
        }
    }

    private void add(Column column, Launcher launcher) throws UsageException {
        if (launchers.putIfAbsent(column, launcher) != null) {
            throw new UsageException("--rocketmq: " + column.broker() + " twice (expected: each release once)");
        }
    }

    private void leaveOut(Server server, String reason) {
        leftOut.add(server.title() + " is left out: " + reason);
    }

    List<Column> columns() {
        return List.copyOf(launchers.keySet());
    }

    /** A sentence for each server that does not take part. */
    List<String> leftOut() {
        return List.copyOf(leftOut);
    }

    List<Distribution> distributions() {
        return List.copyOf(distributions.values());
    }

    /** Starts a server without data in a new folder of {@code work}. */
    RunningServer start(Column column, Path work) throws IOException {
        Processes processes = new Processes(work, column.server().id());
        try {
            return new RunningServer(
                    column,
                    processes,
                    Objects.requireNonNull(launchers.get(column)).start(processes));
        } catch (IOException | RuntimeException e) {
            processes.close();
            throw e;
        }
    }
}
