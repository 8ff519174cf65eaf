// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.tools.ToolProvider;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of bin/mqtt.sh for a running gateway that has a token and two plug-ins. */
final class RunningScriptTest {

    private static final String TOKEN = "a-token-of-some-length";

    @TempDir
    private static Path folder;

    private static Installation installed;
    private static Outcome started;

    @BeforeAll
    static void start() throws Exception {
        installed = Installation.in(folder);
        Path file = Files.writeString(
                installed.home().resolve("conf/connect.conf"), "adminToken=" + TOKEN + "\nmaxConn=100000000");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        compileExamples();
        Files.writeString(installed.home().resolve("conf/plugin.properties"), "prefix=meter-\neverybodys=tariffs\n");
        started = installed.run(
                Installation.GATEWAY,
                Map.of(
                        "MQTT_AUTH", "org.example.SerialNumbers",
                        "MQTT_AUTH_PLUGIN_FILE", "conf/plugin.properties",
                        "MQTT_ACL_CLASS", "org.example.OwnTopics",
                        "MQTT_ACL_PLUGIN_FILE", "conf/plugin.properties"),
                "start");
        assertThat(started.exitCode()).as(started.output()).isZero();
    }

    /** Compiles the examples of the documentation, and installs them as plug-ins. */
    private static void compileExamples() throws IOException {
        Path classes = Files.createDirectories(folder.resolve("classes"));
        int compiled = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        null,
                        "-d",
                        classes.toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Path.of("../docs/example/SerialNumbers.java").toString(),
                        Path.of("../docs/example/OwnTopics.java").toString());
        assertThat(compiled).isZero();
        Path jar = Files.createDirectories(installed.home().resolve("ext")).resolve("example.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new ZipEntry(classes.relativize(file).toString()));
                Files.copy(file, out);
                out.closeEntry();
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        ProcessHandle process =
                ProcessHandle.of(Long.parseLong(installed.pid())).orElseThrow();
        assertThat(installed.mqtt("stop").output()).contains("is stopped");
        assertThat(process.onExit()).succeedsWithin(Duration.ofSeconds(10));
        assertThat(installed.mqtt("status")).isEqualTo(new Outcome(3, "gateway: not running\n"));
        assertThat(installed.mqtt("ready")).isEqualTo(new Outcome(3, "gateway: not running\n"));
    }

    @Test
    void startPrintsAddressesAndWarnings() {
        assertThat(started.output())
                .contains("ready: mqtt tcp://127.0.0.1:", "WARN maxConn: 100000000, but this process may open ")
                .containsPattern("\nconsole http://127.0.0.1:\\d+/console/, sign in with the token in .*admin-token\n")
                .contains("\napi http://127.0.0.1:");
        assertThat(installed.home().resolve("logs/gateway.log"))
                .content()
                .contains("/console/")
                .doesNotContain("duty begins", "earlier releases")
                .doesNotContain("warm-up", "memory@"); // the broker of the warm-up
    }

    @Test
    void statusAndReadyUseTheConfiguredToken() throws Exception {
        Outcome status = installed.mqtt("status");

        assertThat(status.exitCode()).isZero();
        assertThat(status.output())
                .contains(
                        "gateway: running (pid " + installed.pid() + "), " + installed.ready(),
                        "\nnode ",
                        "rocketmq ready",
                        "metadata ready");
        assertThat(installed.mqtt("ready")).isEqualTo(new Outcome(0, "ready\n"));
        assertThat(installed
                        .run(Installation.GATEWAY, Map.of("MQTT_ADMIN_TOKEN", "another-token-than-that"), "status")
                        .output())
                .contains("Authorization: Bearer <adminToken> expected");
    }

    /** The token must be only in conf/, because all users of the host can list the processes. */
    @Test
    void tokenIsNotInTheListOfProcesses() throws Exception {
        ProcessHandle gateway =
                ProcessHandle.of(Long.parseLong(installed.pid())).orElseThrow();

        assertThat(gateway.info().commandLine())
                .hasValueSatisfying(
                        line -> assertThat(line).contains("mqtt.role=gateway").doesNotContain(TOKEN));
    }

    @Test
    void otherUsersOfTheHostReadNeitherDataNorLogs() throws IOException {
        for (String data : List.of("data/meta", "data/node")) {
            assertThat(modeOf(data)).as(data).isEqualTo("rwx------");
        }
        for (String path : List.of("logs", "logs/gateway.log", "logs/gateway.out", "data/meta/raft")) {
            assertThat(modeOf(path)).as(path).endsWith("---");
        }
        assertThat(modeOf("run/gateway.ready")).endsWith("r--");
    }

    private static String modeOf(String path) throws IOException {
        return PosixFilePermissions.toString(
                Files.getPosixFilePermissions(installed.home().resolve(path)));
    }

    @Test
    void secondStartReportsTheRunningGateway() throws Exception {
        assertThat(installed.mqtt("start"))
                .isEqualTo(new Outcome(0, "already running (pid " + installed.pid() + "): " + installed.ready()));
    }

    @Test
    void fullDiskIsAWarning() throws Exception {
        Path tools = Files.createDirectories(folder.resolve("tools"));
        Path df = Files.writeString(
                tools.resolve("df"),
                "#!/bin/sh\necho Filesystem\necho '/dev/a disk 9999999 9799999 204800 98% /a folder'\n");
        Files.setPosixFilePermissions(df, PosixFilePermissions.fromString("rwx------"));

        Outcome status =
                installed.run(Installation.GATEWAY, Map.of("PATH", tools + ":" + System.getenv("PATH")), "status");

        assertThat(status.output())
                .containsOnlyOnce("WARN the disk of /a folder is nearly full: 200 MB left (expected: 1 GB or more)");
    }

    @Test
    void ownAuthenticatorAndAuthorizerAreFoundInExt() throws Exception {
        assertThat(granted("meter-7", "7", "meter-7/#", "meter-8/#", "tariffs/now", "#"))
                .containsExactly(0, 0x80, 0, 0x80);
        assertThat(catchThrowableOfType(MqttException.class, () -> granted("meter-7", "8", "meter-7/#"))
                        .getReasonCode())
                .isEqualTo(MqttException.REASON_CODE_FAILED_AUTHENTICATION);
    }

    /** Connects a client, and returns the results of its subscriptions with QoS 0. */
    private static int[] granted(String clientId, String password, String... filters)
            throws MqttException, IOException {
        String server = installed.ready().replaceAll("(?s).*mqtt (tcp://[^,]*),.*", "$1");
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName("any");
        options.setPassword(password.toCharArray());
        try (MqttClient client = new MqttClient(server, clientId, new MemoryPersistence())) {
            client.connect(options);
            int[] granted = new int[filters.length];
            for (int i = 0; i < filters.length; i++) {
                granted[i] = client.subscribeWithResponse(filters[i], 0).getGrantedQos()[0];
            }
            client.disconnect();
            return granted;
        }
    }
}
