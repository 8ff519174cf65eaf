// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.FaultTest;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.apache.rocketmq.mqtt.common.process.Jvm;

/**
 * The processes on the test hosts: RocketMQ, and three equal nodes with the scripts and the conf/ of a distribution. They end
 * with the sandbox. Belongs to the thread of the scenario.
 */
final class Servers {
    static final String NAME_SERVER = Sandbox.name(Sandbox.BROKER) + ":9876";

    private static final int START_SECONDS = 200;
    private static final int STOP_SECONDS = 60;

    /** Five processes share a small machine. Optimizing compilers, concurrent collectors and small pages would saturate it. */
    private static final List<String> LIGHT_JVM = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UseTransparentHugePages",
            "-XX:-UsePerfData",
            "-Xmx1g");

    private final Sandbox sandbox;
    private final Path distribution;
    private final Path work;
    private final Map<String, ChildProcess> processes = new LinkedHashMap<>();

    /** @param work gets the logs */
    Servers(Sandbox sandbox, Path distribution, Path work) {
        this.sandbox = sandbox;
        this.distribution = distribution;
        this.work = work;
    }

    /** @param libraries the jars of RocketMQ 5 */
    void startRocketMq(Path libraries) throws IOException {
        Path settings = makeHome(Sandbox.BROKER).resolve("broker.conf");
        try (InputStream usual = Objects.requireNonNull(FaultTest.class.getResourceAsStream("broker.conf"))) {
            Files.copy(usual, settings);
        }
        String address = Sandbox.addressForServers(Sandbox.BROKER);
        append(settings, "brokerName=broker-a", "namesrvAddr=" + NAME_SERVER);
        append(settings, "brokerIP1=" + address, "brokerIP2=" + address);
        startRocketMq(libraries, "namesrv", "NamesrvStartup");
        startRocketMq(libraries, "broker", "BrokerStartup", "-c", settings.toString());
    }

    private void startRocketMq(Path libraries, String part, String main, String... arguments) throws IOException {
        Path home = sandbox.home(Sandbox.BROKER);
        Path logs = Files.createDirectory(logs(Sandbox.BROKER).resolve(part));
        List<String> command = Jvm.server("-Xms128m", "-Dtls.server.mode=disabled");
        command.addAll(LIGHT_JVM);
        command.addAll(Jvm.opensForRocketMq());
        command.addAll(List.of("-Duser.home=" + home, "-Drocketmq.home.dir=" + home, "-Djava.io.tmpdir=" + home));
        command.add("-Dmqtt.logs=" + logs);
        Path logging = distribution.resolve("conf/logback-embedded.xml");
        command.addAll(List.of("-Dlogback.configurationFile=" + logging, "-Drmq.logback.configurationFile=" + logging));
        command.addAll(List.of("-cp", libraries + "/*", "org.apache.rocketmq." + part + "." + main));
        command.addAll(List.of(arguments));
        add(part, sandbox.on(Sandbox.BROKER, command), logs)
                .readyWhenPrinted("boot success")
                .start();
    }

    /** Returns when their processes run; they need not be ready yet. */
    void startNodes() throws IOException {
        for (int node : Roles.NODES) {
            prepare(node).begin();
        }
        for (int node : Roles.NODES) {
            process(node).awaitReady();
        }
    }

    private ChildProcess prepare(int node) throws IOException {
        Path home = makeHome(node);
        Path conf = Files.createDirectory(home.resolve("conf"));
        try (Stream<Path> files = Files.list(distribution.resolve("conf"))) {
            for (Path file : files.toList()) {
                Path copy = Files.copy(file, conf.resolve(file.getFileName()));
                Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwx------"));
            }
        }
        append(
                conf.resolve("service.conf"),
                "NAMESRV_ADDR=" + NAME_SERVER,
                "clusterNodes="
                        + String.join(
                                ",", Roles.NODES.stream().map(Sandbox::name).toList()),
                "clusterSecret=the-cluster-secret-of-this-run-only",
                "auth=anonymous",
                "openTopics=" + CommandService.TOPIC + "*");
        append(conf.resolve("connect.conf"), "exporterAddress=0.0.0.0", "adminOpen=true");
        List<String> command = List.of("sh", distribution.resolve("bin/mqtt.sh").toString(), "start", "--foreground");
        ProcessBuilder builder = sandbox.on(node, command);
        builder.environment().keySet().removeIf(name -> name.matches("(MQTT|NAMESRV)_.*"));
        builder.environment().put("MQTT_HOME", home.toString());
        // With -Xshare, the script writes no archive of classes during the run.
        String options = "-Xshare:auto -Xms256m -Djava.io.tmpdir=" + home + " " + String.join(" ", LIGHT_JVM);
        builder.environment().put("MQTT_JAVA_OPTS", options);
        return add("h" + node, builder, logs(node)).readyWhenWritten(home.resolve("run/gateway.ready"), "");
    }

    private Path makeHome(int host) throws IOException {
        Path home = Files.createDirectory(sandbox.home(host));
        Files.createSymbolicLink(home.resolve("logs"), Files.createDirectory(logs(host)));
        return home;
    }

    private Path logs(int host) {
        return work.resolve("h" + host);
    }

    private static void append(Path file, String... lines) throws IOException {
        Files.writeString(file, "\n" + String.join("\n", lines) + "\n", StandardOpenOption.APPEND);
    }

    private ChildProcess add(String name, ProcessBuilder builder, Path logs) {
        builder.redirectOutput(
                ProcessBuilder.Redirect.appendTo(logs.resolve("process.out").toFile()));
        ChildProcess process = new ChildProcess(name, builder, START_SECONDS, STOP_SECONDS);
        processes.put(name, process);
        return process;
    }

    private ChildProcess process(int node) {
        return Objects.requireNonNull(processes.get("h" + node));
    }

    /** Sends SIGKILL to the JVM of a node, and waits for the end of its script. */
    void kill(int node) throws IOException {
        String pid = Files.readString(sandbox.home(node).resolve("run/gateway.pid"));
        ProcessHandle.of(Long.parseLong(pid.strip()))
                .orElseThrow(() -> new IOException("h" + node + " has ended by itself"))
                .destroyForcibly();
        process(node).awaitStopped();
    }

    /** Starts a killed node again, without waiting. */
    void restart(int node) throws IOException {
        process(node).begin();
    }

    /** The names of the processes that do not run. */
    List<String> ended() {
        List<String> names = new ArrayList<>(processes.keySet());
        names.removeIf(name -> Objects.requireNonNull(processes.get(name)).isAlive());
        return names;
    }
}
