// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GatewayFilesTest {

    private final Path folder;
    private final Path installation;
    private final Path copy;

    GatewayFilesTest(@TempDir Path temporary) throws IOException {
        folder = temporary.toRealPath();
        installation = folder.resolve("gateway");
        copy = create("broker/lib/plugin.jar");
        create("gateway/lib/mqtt-distribution-2.jar");
    }

    @Test
    void linkLeadsToTheInstallation() throws Exception {
        Path link =
                Files.createSymbolicLink(copy.resolveSibling("link.jar"), create("gateway/broker-plugin/plugin.jar"));

        assertThat(GatewayFiles.find(link, "").home).isEqualTo(installation);
        assertThat(GatewayFiles.find(link, folder.toString()))
                .extracting(files -> files.installation, files -> files.home)
                .containsExactly(installation, folder);
    }

    @Test
    void copyNeedsTheInstallationInTheVariable() throws Exception {
        assertThat(GatewayFiles.find(copy, installation.toString()).installation)
                .isEqualTo(installation);
        assertThatThrownBy(() -> GatewayFiles.find(copy, "")).hasMessageStartingWith("MQTT_HOME: not set");
        assertThatThrownBy(() -> GatewayFiles.find(copy, folder.toString()))
                .hasMessageContaining("expected: the installation folder");
        assertThatThrownBy(() -> GatewayFiles.find(copy, folder + "/missing"))
                .hasMessageEndingWith("missing (expected: a folder)");
    }

    @ParameterizedTest
    @CsvSource({"1.8, 8", "21, 21"})
    void namesAnOldJava(String version, String shown) {
        assertThatThrownBy(() -> GatewayFiles.requireJava(version))
                .hasMessage("the broker runs on Java " + shown + " (expected: 25 or later)");
    }

    private Path create(String name) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.createFile(folder.resolve(name));
    }
}
