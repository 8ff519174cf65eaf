// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.process.Jvm;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The packaged plug-in in the {@code lib/} of unmodified brokers. */
@Tag("slow")
@Tag("packaged")
@EnabledOnOs(OS.LINUX)
final class BrokerPluginTest {

    private static final Path INSTALLATION = Path.of("target/rocketmq-mqtt").toAbsolutePath();
    private static final Path PLUGIN = INSTALLATION.resolve("broker-plugin/rocketmq-mqtt-plugin.jar");
    private static final int CLASS_VERSION_OF_JAVA_8 = 52;

    private final int port = FreePorts.one();

    @TempDir
    private Path folder;

    @TempDir
    private Path home;

    /** If the two versions of RocksDB shared their symbols, the second start would crash. */
    @Test
    void sessionSurvivesTheKillOfABroker5WithItsOwnRocksDb() throws Exception {
        try (RocketMqProcess rocketMq = withPlugin("proxy", "storeType=defaultRocksDB", "timerWheelEnable=false")) {
            assertThat(start(rocketMq)).contains("ready: ", "rocketmq " + rocketMq.nameServer());
            storeMessageForAbsentClient();

            assertThat(script("stop").output()).contains("runs inside a broker");
            assertThat(script("ready").exitCode()).isZero();
            rocketMq.kill();
            assertThat(script("status")).isEqualTo(new Outcome(3, "gateway: not running\n"));

            assertThat(start(rocketMq)).contains("ready: ");
            assertThatClientGetsItsMessage();
        }
    }

    @Test
    void broker4KeepsItsPortAndItsSystemProperties() throws Exception {
        try (RocketMqProcess rocketMq = withPlugin("rocketmq-4.9")) {
            rocketMq.setVariable("MQTT_MQTT_PORT", Integer.toString(rocketMq.brokerPort()));
            assertThat(start(rocketMq)).contains("cannot start: ", "MQTT_MQTT_PORT", "in use");
            assertThat(rocketMq.broker().isAlive()).isTrue();
            rocketMq.kill();

            rocketMq.setVariable("MQTT_MQTT_PORT", Integer.toString(port));
            assertThat(start(rocketMq)).contains("ready: ");
            storeMessageForAbsentClient();
            assertThatClientGetsItsMessage();
            assertThat(systemProperties(rocketMq.broker()))
                    .contains("rocketmq.remoting.version=407") // 4.9.7
                    .noneMatch(line -> line.matches("(mqtt|logback|io\\.netty|jdk\\.http|java\\.util\\.concurrent).*"));
            rocketMq.stop();
            String log = Files.readString(home.resolve("logs/gateway.log"));
            assertThat(log).contains("ready: ", "stopping").doesNotContain("together with the broker");
            assertThat(log.substring(log.lastIndexOf("stopping")))
                    .contains("stopped")
                    .doesNotContain("is left out");
        }
    }

    @Test
    void java8CanLoadThePlugin() throws IOException {
        Set<Integer> versions = new HashSet<>();
        try (JarFile jar = new JarFile(PLUGIN.toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class")) {
                    versions.add(ByteBuffer.wrap(jar.getInputStream(entry).readAllBytes())
                            .getInt(4));
                }
            }
        }
        assertThat(versions).containsExactly(CLASS_VERSION_OF_JAVA_8);
    }

    private RocketMqProcess withPlugin(String module, String... properties) throws IOException {
        Path lib = Files.createDirectory(folder.resolve("lib"));
        try (Stream<Path> jars = Files.list(Path.of("../mqtt-embedded", module, "target/lib"))) {
            for (Path jar : jars.toList()) {
                Files.copy(jar, lib.resolve(jar.getFileName()));
            }
        }
        Files.createSymbolicLink(lib.resolve(PLUGIN.getFileName()), PLUGIN);
        RocketMqProcess rocketMq = new RocketMqProcess(lib, folder, properties);
        rocketMq.setVariable("MQTT_HOME", home.toString());
        rocketMq.setVariable("MQTT_AUTH", "anonymous");
        rocketMq.setVariable("MQTT_BIND_ADDRESS", "127.0.0.1");
        rocketMq.setVariable("MQTT_MQTT_PORT", Integer.toString(port));
        rocketMq.setVariable("MQTT_EXPORTER_PORT", "0");
        rocketMq.setVariable("MQTT_NAME_SERVER_TIMEOUT_MS", "60000");
        rocketMq.setVariable("ROCKSDB_SHAREDLIB_DIR", folder.toString()); // a killed broker leaves the library behind
        return rocketMq;
    }

    /** Returns the one line of the gateway in the output and the log of the broker. */
    private String start(RocketMqProcess rocketMq) throws IOException {
        rocketMq.start();
        Path output = rocketMq.output("broker");
        await().atMost(Duration.ofMinutes(2))
                .until(() ->
                        !linesOfGateway(output).isEmpty() || !rocketMq.broker().isAlive());
        List<String> lines = linesOfGateway(output);
        assertThat(lines).as("%s", Files.readString(output)).hasSize(1);
        assertThat(folder.resolve("broker.log")).content().contains(lines);
        assertThat(linesOfGateway(rocketMq.output("namesrv"))).isEmpty();
        return lines.get(0);
    }

    private static List<String> linesOfGateway(Path output) throws IOException {
        return Files.readAllLines(output).stream()
                .filter(line -> line.startsWith("MQTT gateway "))
                .toList();
    }

    private void storeMessageForAbsentClient() throws IOException {
        try (PacketClient subscriber = new PacketClient(port);
                PacketClient publisher = new PacketClient(port)) {
            subscriber.resume("subscriber", "user", "password");
            assertThat(subscriber.subscribe("site/#", 1)).isEqualTo("SUBACK 1");
            subscriber.leave();
            publisher.begin("publisher", "user", "password");
            publisher.publish("site/a", "hello");
        }
    }

    private void assertThatClientGetsItsMessage() throws IOException {
        try (PacketClient subscriber = new PacketClient(port)) {
            assertThat(subscriber.resume("subscriber", "user", "password")).isEqualTo("CONNACK session present 0");
            assertThat(subscriber.receive().text()).endsWith("site/a hello");
        }
    }

    private Outcome script(String command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(INSTALLATION.resolve("bin/mqtt.sh").toString(), command);
        builder.environment().put("MQTT_HOME", home.toString());
        return Outcome.of(builder);
    }

    private static List<String> systemProperties(Process process) throws Exception {
        Path jcmd = Jvm.program("jcmd");
        return Outcome.of(new ProcessBuilder(jcmd.toString(), Long.toString(process.pid()), "VM.system_properties"))
                .output()
                .lines()
                .toList();
    }
}
