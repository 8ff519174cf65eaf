// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.pages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A gateway or member accepts each configuration example. The examples begin with the name of their file. Certificates come from the commands of
 * docs/guides/tls.md. Nothing is started.
 */
@Tag("slow")
final class ConfigurationExamplesTest {

    private static final String FILE = "# conf/";

    /** With a single address, a gateway does not look for the one that faces the members. */
    private static final Map<String, String> ENVIRONMENT = Map.of("MQTT_PEER_BIND_ADDRESS", "127.0.0.1");

    @TempDir
    private static Path home;

    @BeforeAll
    static void makeFilesThatExamplesName() throws Exception {
        Path conf = Files.createDirectory(home.resolve("conf"));
        for (Page.Block commands : Page.blocks("sh")) {
            if (commands.page().toString().startsWith("docs/guides/access.")) {
                continue; // GuidesTest runs them, and they write the same files
            }
            if (commands.page().toString().contains(".zh-CN")) {
                continue; // the English page has the same commands, and a certificate can be revoked only once
            }
            if (commands.content().contains("openssl req") || commands.content().contains("openssl ca")) {
                run(commands, Files.exists(conf.resolve("tls")) ? conf.resolve("tls") : home);
            }
        }
        for (Page.Block rules : Page.blocks("")) {
            if (rules.lines().get(0).equals(FILE + "acl.conf")) {
                Files.writeString(conf.resolve("acl.conf"), rules.content());
            }
        }
        write(conf.resolve("users"), "");
        write(conf.resolve("plugin.properties"), "prefix=meter-\n");
    }

    private static void run(Page.Block commands, Path folder) throws IOException, InterruptedException {
        Path output = home.resolve("output");
        Process process = new ProcessBuilder("sh", "-e", "-c", commands.content())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    }

    private static void write(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    static List<Page.Block> examples() throws IOException {
        return Page.blocks("properties");
    }

    @ParameterizedTest
    @MethodSource("examples")
    void isAccepted(Page.Block example, @TempDir Path conf) throws IOException {
        String file = example.lines().get(0).replaceFirst(FILE, "");
        write(conf.resolve(file), example.content().replace("=change-me", "=a-secret")); // as the reader must
        Map<String, String> environment = new HashMap<>(ENVIRONMENT);
        if (!example.content().matches("(?s).*\n(auth|username)=.*")) {
            environment.put("MQTT_AUTH", "anonymous");
        }

        assertThatCode(() -> {
                    if (file.equals("meta.conf")) {
                        MemberSettings.load(conf, home, environment);
                    } else {
                        assertThat(Settings.load(conf, home, environment).warnings())
                                .isEmpty();
                    }
                })
                .doesNotThrowAnyException();
    }
}
