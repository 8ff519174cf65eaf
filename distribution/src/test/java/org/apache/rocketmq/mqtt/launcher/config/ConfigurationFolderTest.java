// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing in {@code conf/} of a home hides settings without a word. */
final class ConfigurationFolderTest {

    @TempDir
    private Path installation;

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        write(installation, "service.conf", "#topicQueues=4");
        write(installation, "connect.conf", "maxInflight=7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls/server.pem", "acl.conf", "users", "api-tokens", "logback.xml"})
    void otherFilesLeaveTheSettingsOfTheInstallation(String name) throws IOException {
        write(home, name, "");

        assertThat(load().connect().maxInflight()).isEqualTo(7);
    }

    @Test
    void fileOfTheHomeReplacesThatOfTheInstallation() throws IOException {
        write(home, "connect.conf", "");

        assertThat(load().connect().maxInflight()).isEqualTo(32);
    }

    @Test
    void refusesAFolderThatLacksAFileWithSettings() throws IOException {
        write(home, "meta.conf", "");

        assertThat(faults())
                .containsExactly(home.resolve("conf/connect.conf") + ": missing, so the settings in "
                        + installation.resolve("conf/connect.conf")
                        + " would not apply (expected: a copy of that file, or an empty file for the defaults)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"conf", "conf/connect.conf"})
    void refusesALinkToNothing(String name) throws IOException {
        Path link = home.resolve(name);
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, home.resolve("not-mounted"));

        assertThat(faults()).singleElement().asString().startsWith(link + ": cannot be read");
    }

    private static void write(Path folder, String name, String text) throws IOException {
        Path file = folder.resolve("conf").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private List<String> faults() {
        return TestSettings.faults(this::load);
    }

    private Settings load() {
        return Settings.load(
                ConfigurationFolder.choose(installation, home),
                home,
                Map.of("MQTT_AUTH", "anonymous", ConfigurationFolder.INSTALLATION, installation.toString()));
    }
}
