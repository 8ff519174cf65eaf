// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the package's postinst in a temporary root folder, with stand-ins for systemd, the services and the clock. */
final class DebianUpgradeTest {

    @TempDir
    private Path root;

    @BeforeEach
    void prepareHost() throws IOException {
        for (String folder : List.of(
                "bin",
                "run/systemd/system",
                "var/log/rocketmq-mqtt",
                "var/lib/rocketmq-mqtt",
                "var/lib/rocketmq-mqtt-meta")) {
            Files.createDirectories(root.resolve(folder));
        }
        Files.writeString(
                root.resolve("postinst"),
                Files.readString(Path.of("debian/control/postinst")).replaceAll(" /(var|run|etc)/", " ./$1/"));
        Files.writeString(root.resolve("clock"), "0");
        command("date", "cat clock");
        command("sleep", "echo $(($(cat clock) + 10)) >clock");
        command("systemctl", "true");
        command("deb-systemd-invoke", "echo \"$2 at $(cat clock)\" >>restarts");
        readyAt("rocketmq-mqtt-meta", 20);
        readyAt("rocketmq-mqtt", 50);
        readyAt("rocketmq-mqtt-front", 0);
    }

    @Test
    void eachServiceRestartsWhenTheOneBeforeItIsReady() throws Exception {
        assertThat(upgrade()).doesNotContain("not ready");
        assertThat(restarts())
                .containsExactly(
                        "rocketmq-mqtt-meta.service at 0",
                        "rocketmq-mqtt.service at 20",
                        "rocketmq-mqtt-front.service at 50");
    }

    @Test
    void serviceThatDoesNotRunIsNotAwaited() throws Exception {
        command("systemctl", "[ \"$3\" != rocketmq-mqtt-meta.service ]");

        assertThat(upgrade()).doesNotContain("not ready");
        assertThat(restarts()).containsExactly("rocketmq-mqtt.service at 0", "rocketmq-mqtt-front.service at 50");
    }

    @Test
    void frontKeepsRunningIfTheGatewayIsNotReadyInTime() throws Exception {
        readyAt("rocketmq-mqtt", 1000);

        assertThat(upgrade()).contains("rocketmq-mqtt is not ready", "systemctl restart rocketmq-mqtt-front");
        assertThat(restarts()).containsExactly("rocketmq-mqtt-meta.service at 0", "rocketmq-mqtt.service at 20");
    }

    private String upgrade() throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "postinst", "configure", "1.0").directory(root.toFile());
        builder.environment().put("PATH", root.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        Outcome outcome = Outcome.of(builder);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private List<String> restarts() throws IOException {
        return Files.readAllLines(root.resolve("restarts"));
    }

    private void readyAt(String service, int second) throws IOException {
        command(service, "[ \"$1\" = ready ] && [ \"$(cat clock)\" -ge " + second + " ]");
    }

    private void command(String name, String body) throws IOException {
        Path file = Files.writeString(root.resolve("bin").resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
