// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.process.Jvm;

/**
 * Starts a name server and an unmodified broker. All settings have RocketMQ's defaults, except ports, paths and the two
 * that turn light queues on.
 *
 * @param libraries folder with the jars
 * @param logging a Logback configuration. The jars of RocketMQ 4.9 contain none
 */
record RocketMqRelease(String version, Path libraries, Path logging) implements Launcher {
    private static final Pattern BROKER_JAR = Pattern.compile("rocketmq-broker-([\\w.-]+)\\.jar");

    /** The options of RocketMQ's runbroker.sh, with 1 GB of heap in place of 8. */
    private static final String BROKER_JVM = "-Xms1g -Xmx1g -XX:+UseG1GC -XX:G1HeapRegionSize=16m"
            + " -XX:G1ReservePercent=25 -XX:InitiatingHeapOccupancyPercent=30 -XX:SoftRefLRUPolicyMSPerMB=0"
            + " -XX:-OmitStackTraceInFastThrow -XX:+AlwaysPreTouch -XX:MaxDirectMemorySize=15g";

    /** The release in --rocketmq, or else the libraries of the distribution. */
    static RocketMqRelease of(Options options) throws IOException, UsageException {
        Path distribution = options.folder("distribution");
        return in(
                options.givenFolder("rocketmq").orElse(distribution.resolve("lib-embedded")),
                distribution.resolve("conf/logback-embedded.xml"));
    }

    static RocketMqRelease in(Path libraries, Path logging) throws IOException, UsageException {
        try (Stream<Path> files = Files.isDirectory(libraries) ? Files.list(libraries) : Stream.empty()) {
            String version = files.map(
                            file -> BROKER_JAR.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(jar -> jar.group(1))
                    .findFirst()
                    .orElseThrow(() -> new UsageException(
                            "--rocketmq: " + libraries + " (expected: a folder with rocketmq-broker-VERSION.jar)"));
            return new RocketMqRelease(version, libraries.toAbsolutePath(), logging);
        }
    }

    @Override
    public Endpoint start(Processes processes) throws IOException {
        return start(processes, List.of());
    }

    /** @param further settings of the broker */
    Endpoint start(Processes processes, List<String> further) throws IOException {
        List<Integer> ports = FreePorts.find(2);
        int names = ports.get(0);
        List<String> ofNames = List.of("listenPort=" + names, "bindAddress=127.0.0.1");
        start(processes, "namesrv", "NamesrvStartup", "-Xmx128m", ofNames);
        List<String> ofBroker = new ArrayList<>(brokerSettings(names, ports.get(1)));
        ofBroker.addAll(further);
        start(processes, "broker", "BrokerStartup", BROKER_JVM, ofBroker);
        return Endpoint.ofNameServer(names);
    }

    /** @param lastPort a broker uses its port, the next one, and the one two below */
    static List<String> brokerSettings(int nameServerPort, int lastPort) {
        return List.of(
                "enableLmq=true",
                "enableMultiDispatch=true",
                "brokerName=broker-a",
                "namesrvAddr=127.0.0.1:" + nameServerPort,
                "bindAddress=127.0.0.1",
                "brokerIP1=127.0.0.1",
                "brokerIP2=127.0.0.1",
                "listenPort=" + (lastPort - 1),
                "haListenPort=" + lastPort);
    }

    private void start(Processes processes, String part, String main, String jvm, List<String> settings)
            throws IOException {
        Path home = processes.home();
        Path conf = Files.createDirectories(home.resolve("rocketmq/conf"));
        Path logback = Files.copy(logging, conf.resolve("logback_" + part + ".xml"));
        Path file = Files.write(conf.resolve(part + ".conf"), settings);
        List<String> command = Jvm.server(jvm.split(" ", -1));
        command.addAll(Jvm.opensForRocketMq());
        command.add("-Duser.home=" + home); // all default paths begin with it
        command.add("-Drocketmq.home.dir=" + home.resolve("rocketmq"));
        command.add("-Dmqtt.logs=" + processes.logs().resolve(part));
        command.add("-Dlogback.configurationFile=" + logback);
        command.addAll(List.of("-cp", libraries + "/*", "org.apache.rocketmq." + part + "." + main));
        command.addAll(List.of("-c", file.toString()));
        processes.add(part, command, Map.of()).readyWhenPrinted("boot success").start();
    }
}
