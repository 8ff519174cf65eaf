// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RevocationStepsTest {

    @TempDir
    private Path home;

    private List<String> steps(Map<String, String> keys) {
        return new RevocationSteps(Settings.load(home, home, keys)).steps();
    }

    @Test
    void namesOnlyTheFoldersThatAreOpen() throws IOException {
        Path meta = Files.createDirectories(home.resolve("data/meta"));
        Path node = Files.createDirectories(home.resolve("data/node"));
        Files.setPosixFilePermissions(meta, PosixFilePermissions.fromString("rwxr-x---"));
        Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rwx------"));

        assertThat(steps(Map.of("MQTT_AUTH", "anonymous")))
                .singleElement()
                .asString()
                .contains(meta.toString())
                .doesNotContain(node.toString());
    }

    @Test
    void namesTheUsersFileOnlyIfThereIsOne() throws IOException {
        AtomicFile.writeSecret(home.resolve("users"), new byte[0]);

        assertThat(steps(Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "none")))
                .isEmpty();
        assertThat(steps(Map.of("MQTT_AUTH", "file", "MQTT_USERS_FILE", "users")))
                .singleElement()
                .asString()
                .contains("leaves usersFile");
    }
}
