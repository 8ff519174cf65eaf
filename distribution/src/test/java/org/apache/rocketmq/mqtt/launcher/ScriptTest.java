// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts and stops processes with bin/mqtt.sh and bin/meta.sh. */
final class ScriptTest {

    @TempDir
    private Path folder;

    private Installation installed;
    private Path home;

    @BeforeEach
    void install() throws Exception {
        installed = Installation.in(folder);
        home = installed.home();
    }

    @AfterEach
    void stop() throws Exception {
        installed.stop();
    }

    private Outcome start(String script, Map<String, String> environment) throws Exception {
        return installed.run(script, environment, "start");
    }

    /** In a container, the script receives the signal. The password file in conf/ also applies with an embedded RocketMQ. */
    @Test
    @Tag("slow")
    void signalToTheScriptThatStaysEndsAllInOrder() throws Exception {
        installEmbedded();
        Files.writeString(home.resolve("conf/service.conf"), "auth=file\nusersFile=conf/no-users");
        Files.createFile(home.resolve("conf/no-users"));
        Map<String, String> own = Map.of(
                "MQTT_AUTH", "",
                "MQTT_EMBEDDED_NAMESRV_PORT", Integer.toString(FreePorts.one()),
                "MQTT_EMBEDDED_BROKER_PORT", Integer.toString(FreePorts.last(3)));

        Process script = installed.begin(Installation.GATEWAY, own, "start", "--foreground", "--embedded");
        await().atMost(2, TimeUnit.MINUTES)
                .until(() -> !script.isAlive()
                        || (Files.exists(home.resolve("run/gateway.ready"))
                                && Files.notExists(home.resolve("run/mqtt.sh.starting"))));
        assertThat(script.isAlive()).as(installed.output()).isTrue();
        ProcessHandle gateway =
                ProcessHandle.of(Long.parseLong(installed.pid())).orElseThrow();
        String server = installed.ready().replaceAll("(?s).*mqtt (tcp://[^,]*),.*", "$1");
        try (MqttClient client = new MqttClient(server, "client", new MemoryPersistence())) {
            assertThatThrownBy(client::connect).extracting("reasonCode").isEqualTo((int)
                    MqttException.REASON_CODE_FAILED_AUTHENTICATION);
        }

        Outcome refused = installed.run(Installation.GATEWAY, Map.of("MQTT_MAX_CONN", "lots"), "restart");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("MQTT_MAX_CONN: lots (expected: ", "the gateway was not restarted");
        assertThat(gateway.isAlive()).isTrue();

        script.destroy();

        assertThat(script.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(script.exitValue()).isZero();
        assertThat(gateway.onExit()).succeedsWithin(Duration.ofSeconds(10));
        assertThat(home.resolve("run")).isEmptyDirectory();
    }

    @Test
    void statusAndCheckNameAnEmbeddedRocketMqThatHasDied() throws Exception {
        Files.writeString(Files.createDirectories(home.resolve("run")).resolve("embedded.pid"), "0\n");
        String port = Integer.toString(FreePorts.one());
        Map<String, String> own = Map.of("MQTT_AUTH", "", "MQTT_NAMESRV_ADDR", "", "MQTT_EMBEDDED_NAMESRV_PORT", port);

        assertThat(installed.run(Installation.GATEWAY, own, "status").output())
                .contains("embedded RocketMQ: has died; bin/mqtt.sh start --embedded starts it again");
        assertThat(installed.run(Installation.GATEWAY, own, "check").output())
                .contains("no name server answers: 127.0.0.1:" + port);
    }

    private void installEmbedded() throws IOException {
        Installation.writeClassPath(
                Files.createDirectories(home.resolve("lib-embedded")).resolve("rocketmq.jar"));
        Files.copy(Path.of("../conf/logback-embedded.xml"), home.resolve("conf/logback-embedded.xml"));
    }

    @Test
    void portOfTheEmbeddedRocketMqInUseIsNamedWithItsVariable() throws Exception {
        installEmbedded();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            Map<String, String> ports = Map.of(
                    "MQTT_EMBEDDED_NAMESRV_PORT",
                    port,
                    "MQTT_EMBEDDED_BROKER_PORT",
                    Integer.toString(FreePorts.last(3)));

            Outcome refused = installed.run(Installation.GATEWAY, ports, "start", "--embedded");

            assertThat(refused.exitCode()).isEqualTo(3);
            assertThat(refused.output())
                    .contains("name server: port " + port + " cannot be bound", "MQTT_EMBEDDED_NAMESRV_PORT=" + port);
        }
    }

    @Test
    void failedStartPrintsTheReasonAndRemovesItsFiles() throws Exception {
        Outcome refused = start(Installation.GATEWAY, Map.of("MQTT_MQTT_PORT", "none"));

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("MQTT_MQTT_PORT: none (expected: 0..65535, or off)");
        assertThat(home.resolve("run")).isEmptyDirectory();
    }

    /** A script replaces Java. RocketMQ never becomes ready. */
    @Test
    void aMistakeInTheConfigurationIsPrintedBeforeTheEmbeddedRocketMqIsReady() throws Exception {
        Files.createDirectories(home.resolve("lib-embedded"));
        Path java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case "$*" in
                    -version) echo 'openjdk version "25.0.1"' >&2 ;;
                    *role=embedded*) exec tail -f /dev/null ;;
                    *) echo 'cannot start: a mistake'; exit 2 ;;
                esac
                """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        Outcome refused = installed.run(
                Installation.GATEWAY, Map.of("JAVA_HOME", folder.resolve("java").toString()), "start", "--embedded");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("cannot start: a mistake", "the gateway did not start");
        assertThat(home.resolve("run")).isEmptyDirectory();
    }

    @Test
    void configurationOfTheInstallationAppliesBesideOtherFilesOfTheHome() throws Exception {
        Files.writeString(home.resolve("conf/connect.conf"), "maxConn=none");
        Path other = folder.resolve("other");
        Files.createDirectories(other.resolve("conf/tls"));
        Files.createFile(other.resolve("conf/tls/server.pem"));
        Files.createFile(other.resolve("conf/users"));

        Outcome refused = start(Installation.GATEWAY, Map.of("MQTT_HOME", other.toString()));

        assertThat(refused.output()).contains("maxConn: none (expected: ");
    }

    @Test
    void homeWithOneConfigurationFileDoesNotHideTheOthers() throws Exception {
        Files.writeString(home.resolve("conf/connect.conf"), "maxConn=5");
        Path other = folder.resolve("other");
        Files.createFile(Files.createDirectories(other.resolve("conf")).resolve("service.conf"));

        Outcome refused = start(Installation.GATEWAY, Map.of("MQTT_HOME", other.toString()));

        assertThat(refused.output()).contains(other.resolve("conf/connect.conf") + ": missing, so the settings in ");
    }

    /** A script that never becomes ready replaces Java. */
    @Test
    void slowStartPrintsTheCurrentStep() throws Exception {
        Path java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                [ "$1" != -version ] || { echo 'openjdk version "25.0.1"' >&2; exit; }
                echo starting: the first thing
                echo starting: name servers a:1
                while :; do sleep 0.1; done
                """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

        Outcome refused = start(
                Installation.GATEWAY,
                Map.of("JAVA_HOME", folder.resolve("java").toString(), "MQTT_START_TIMEOUT", "5"));

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output())
                .contains("the gateway was not ready after 5 s (MQTT_START_TIMEOUT), waiting for: name servers a:1;");
        assertThat(home.resolve("run")).isEmptyDirectory();
    }

    /** A script replaces Java. It writes a cache, crashes with it, and prints its options without it. */
    @Test
    void startIsRepeatedWithoutACacheWithWhichJavaCrashes() throws Exception {
        Path java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case "$*" in
                    -version) echo 'openjdk version "25.0.1"' >&2 ;;
                    *AOTMode=create*) for word; do case $word in -XX:AOTCache=*) echo cache >"${word#*=}" ;; esac; done ;;
                    *role=gateway-trial*) ;;
                    *-XX:AOTCache=*) exit 134 ;;
                    *) echo "cannot start: $*"; exit 2 ;;
                esac
                """);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        Map<String, String> own = Map.of(
                "JAVA_HOME", folder.resolve("java").toString(),
                "MQTT_JAVA_OPTS", "-XX:+UseZGC",
                "MQTT_META_JAVA_OPTS", "");
        assertThat(installed.run(Installation.GATEWAY, own, "archive").output()).endsWith(".aot\n");

        for (Outcome second : List.of(
                start(Installation.GATEWAY, own), installed.run(Installation.GATEWAY, own, "start", "--foreground"))) {
            assertThat(second.exitCode()).isEqualTo(2);
            assertThat(second.output())
                    .containsOnlyOnce("exit code 134; trying again without the archive")
                    .contains("-XX:+UseZGC")
                    .doesNotContain("UseG1GC");
        }
    }

    @Test
    void oldProcessIdIsIgnored() throws Exception {
        Files.createDirectories(home.resolve("run"));
        Files.writeString(
                home.resolve("run/gateway.pid"), ProcessHandle.current().pid() + "\n");

        assertThat(installed.mqtt("status").exitCode()).isEqualTo(3);
        assertThat(installed.mqtt("stop")).isEqualTo(new Outcome(0, "not running\n"));
    }

    @Test
    void stopDoesNotWaitForATrialRun() throws Exception {
        // Ignores SIGTERM, and has the arguments by which the script knows its processes.
        String command = "trap '' TERM; exec sh -c 'echo; read -r line' -Dmqtt.role=gateway-trial"
                + " \"-Dmqtt.home=$(pwd -P)\" -Dmqtt.logs=none";
        Process trial =
                new ProcessBuilder("sh", "-c", command).directory(home.toFile()).start();
        try {
            assertThat(trial.getInputStream().read()).isEqualTo('\n');
            Files.writeString(
                    Files.createDirectory(home.resolve("run")).resolve("gateway-trial.pid"), trial.pid() + "\n");

            assertThat(installed.mqtt("stop"))
                    .isEqualTo(new Outcome(
                            0, "not running\nthe writer of the class archive (pid " + trial.pid() + ") is stopped\n"));
        } finally {
            trial.destroyForcibly();
        }
    }

    @Test
    @Tag("slow")
    void passwdChangesThePasswordFile() throws Exception {
        assertThat(passwd("one\n", "--stdin", "alice").output()).endsWith("/conf/users: alice added\n");
        assertThat(passwd("two\n", "--stdin", "alice").output()).endsWith(": alice has a new password\n");
        assertThat(Files.readAllLines(home.resolve("conf/users")))
                .singleElement()
                .asString()
                .startsWith("alice:$argon2id$");

        Path other = folder.resolve("other");
        assertThat(passwd("three\n", "-f", other.toString(), "--stdin", "bob").exitCode())
                .isZero();
        assertThat(passwd("", "-f", other.toString(), "-d", "bob").output()).endsWith(": bob deleted\n");
        assertThat(passwd("", "-d", "bob").exitCode()).isEqualTo(1);
        assertThat(passwd("", "--stdin", "carol"))
                .isEqualTo(new Outcome(1, "passwd: no password (expected: at least one character)\n"));
        assertThat(passwd("", "--stdin").exitCode()).isEqualTo(64);
        assertThat(passwd("x\n", "--stdin", "alice", "password").exitCode()).isEqualTo(64);
    }

    private Outcome passwd(String input, String... words) throws Exception {
        Files.writeString(folder.resolve("input"), input);
        String[] all = new String[words.length + 1];
        all[0] = "passwd";
        System.arraycopy(words, 0, all, 1, words.length);
        return installed.mqtt(all);
    }

    @Test
    void wrongOptionOfJavaNamesItsVariable() throws Exception {
        Map<String, String> wrong = Map.of("MQTT_JAVA_OPTS", "-Xmx1gg");

        for (Outcome refused : List.of(
                start(Installation.GATEWAY, wrong),
                installed.run(Installation.GATEWAY, wrong, "start", "--foreground"))) {
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.output()).contains("-Xmx1gg", "MQTT_JAVA_OPTS");
        }
    }

    @Test
    void wrongTimeoutIsRefusedBeforeTheStart() throws Exception {
        assertThat(start(Installation.GATEWAY, Map.of("MQTT_START_TIMEOUT", "1m")))
                .isEqualTo(new Outcome(2, "mqtt.sh: MQTT_START_TIMEOUT: 1m (expected: a whole number of seconds)\n"));
    }

    @Test
    void unknownCommandsAreRefused() throws Exception {
        assertThat(installed.mqtt("begin").exitCode()).isEqualTo(64);
        assertThat(installed.mqtt("--embedded", "start").output()).startsWith("mqtt.sh: --embedded is not a command");
        assertThat(installed.run(Installation.MEMBER, Map.of(), "begin").exitCode())
                .isEqualTo(64);
    }

    @Test
    @Tag("slow")
    void memberStartStatusStop() throws Exception {
        Map<String, String> self = Map.of(
                "MQTT_SELF_ADDRESS",
                FreePorts.address(),
                "MQTT_META_EXPORTER_PORT",
                "0",
                "MQTT_CLUSTER_SECRET",
                "the secret of a test");

        Outcome started = start(Installation.MEMBER, self);
        assertThat(started.exitCode()).as(started.output()).isZero();
        assertThat(started.output()).contains("ready: meta " + self.get("MQTT_SELF_ADDRESS"));
        assertThat(home.resolve("logs/meta.log")).isNotEmptyFile();
        assertThat(home.resolve("data/meta")).isNotEmptyDirectory();
        assertThat(start(Installation.MEMBER, self).output()).contains("already running");
        assertThat(member("status").output()).contains("metadata member: running (pid ", "sessions=0");
        assertThat(installed.mqtt("status").output()).isEqualTo("gateway: not running\n");

        assertThat(installed.run(Installation.MEMBER, self, "restart").output()).contains("is stopped", "ready: meta ");
        Outcome refused = member("restart");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("selfAddress: not set", "keeps running");

        assertThat(member("stop").output()).contains("is stopped");
        assertThat(member("status")).isEqualTo(new Outcome(3, "metadata member: not running\n"));
    }

    private Outcome member(String command) throws Exception {
        return installed.run(Installation.MEMBER, Map.of(), command);
    }

    @Test
    void memberWithoutSelfAddressPrintsTheReason() throws Exception {
        Outcome refused = start(Installation.MEMBER, Map.of());

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output()).contains("meta.conf: selfAddress: not set (expected: host:port");
        assertThat(home.resolve("run")).isEmptyDirectory();
    }
}
