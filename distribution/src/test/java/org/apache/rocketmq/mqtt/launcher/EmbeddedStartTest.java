// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.SharedRocketMq;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code mqtt.sh start --embedded} with a shell script in place of the embedded RocketMQ. The RocketMQ of the tests
 * listens on its port.
 */
@Tag("slow")
final class EmbeddedStartTest {

    private static final String NEVER_READY = "";
    private static final String READY = "for last; do :; done; echo ready >\"$last\"";

    @TempDir
    private Path folder;

    private Installation installed;

    @BeforeEach
    void install() throws Exception {
        installed = Installation.in(folder);
        Files.createDirectories(installed.home().resolve("lib-embedded"));
    }

    @AfterEach
    void stop() throws Exception {
        installed.stop();
    }

    @Test
    void gatewayDoesNotUseAnotherRocketMqOnThePort() throws Exception {
        Outcome refused = start(Map.of(
                "JAVA_HOME", javaWith(NEVER_READY),
                "MQTT_EMBEDDED_NAMESRV_PORT", port(),
                "MQTT_NAME_SERVER_TIMEOUT_MS", "200"));

        assertThat(refused.exitCode()).isEqualTo(4);
        assertThat(refused.output()).contains("cannot start: the embedded RocketMQ was not ready after 200 ms");
        assertThat(installed.home().resolve("run")).isEmptyDirectory();
    }

    @Test
    void gatewayUsesThePortOfTheEmbeddedRocketMqThatRuns() throws Exception {
        String java = javaWith(READY);
        Outcome first = start(Map.of("JAVA_HOME", java, "MQTT_EMBEDDED_NAMESRV_PORT", port()));
        assertThat(first.exitCode()).as(first.output()).isZero();
        ProcessHandle gateway =
                ProcessHandle.of(Long.parseLong(installed.pid())).orElseThrow();
        gateway.destroyForcibly();
        assertThat(gateway.onExit()).succeedsWithin(Duration.ofSeconds(10));

        Outcome second = start(Map.of("JAVA_HOME", java, "MQTT_EMBEDDED_NAMESRV_PORT", "1"));

        assertThat(second.exitCode()).as(second.output()).isZero();
        assertThat(second.output()).contains("rocketmq 127.0.0.1:" + port());
    }

    private static String port() {
        return Integer.toString(SharedRocketMq.get().nameServerPort());
    }

    private Outcome start(Map<String, String> environment) throws Exception {
        return installed.run(Installation.GATEWAY, environment, "start", "--embedded");
    }

    /** A folder for JAVA_HOME, where Java runs these commands as the embedded RocketMQ and then waits for a signal. */
    private String javaWith(String commands) throws IOException {
        Path java = Files.createDirectories(folder.resolve("java/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                case "$*" in
                    *role=embedded*) %s ;;
                    *) exec '%s/bin/java' "$@" ;;
                esac
                while :; do sleep 0.1; done
                """.formatted(commands, System.getProperty("java.home")));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        return folder.resolve("java").toString();
    }
}
