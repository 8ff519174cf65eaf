// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script gives mqttctl only a few jars, whereas the tests of its classes have all. */
@Tag("packaged")
final class CtlScriptTest {

    private static final String SCRIPT =
            PackagedGateway.FOLDER.resolve("bin/mqttctl").toString();

    @Test
    void readsTheCertificateForHttps(@TempDir Path folder) throws IOException {
        Path certificate = Files.writeString(folder.resolve("empty.pem"), "");
        ProcessBuilder status = new ProcessBuilder(SCRIPT, "status");
        status.environment().put("MQTT_ADMIN_URL", "https://127.0.0.1:" + FreePorts.one());
        status.environment().put("MQTT_ADMIN_CERTIFICATE", certificate.toString());

        Outcome outcome = Outcome.of(status);

        assertThat(outcome.exitCode()).isOne();
        assertThat(outcome.output())
                .contains("mqttctl: MQTT_ADMIN_CERTIFICATE: " + certificate)
                .doesNotContain("Exception", "SLF4J");
    }

    @Test
    void namesAJavaThatIsTooOld(@TempDir Path folder) throws IOException {
        Path java = Files.createDirectory(folder.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"17.0.15\"' >&2\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        ProcessBuilder status = new ProcessBuilder(SCRIPT, "status");
        status.environment().put("JAVA_HOME", folder.toString());

        Outcome outcome = Outcome.of(status);

        assertThat(outcome.exitCode()).isOne();
        assertThat(outcome.output()).contains("mqttctl: " + java + " is Java 17.0.15 (expected: 25 or later");
    }

    /** The shell writes the name, so the locale of this test does not matter. */
    @ParameterizedTest
    @ValueSource(strings = {"LC_ALL=C", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
    void argumentsAndOutputAreUtf8InAnyLocale(String locale, @TempDir Path folder) throws IOException {
        Path commands = Files.writeString(folder.resolve("commands"), """
                unset LC_ALL LC_CTYPE LANG
                printf 'user anna\\ntopic deny 工厂/机密/#\\n' >规则
                env %s "$1" import 规则 --print rules
                code=$?
                rm 规则
                exit $code
                """.formatted(locale));

        Outcome outcome = Outcome.of(new ProcessBuilder(
                        "sh",
                        commands.toString(),
                        Path.of(SCRIPT).toAbsolutePath().toString())
                .directory(folder.toFile()));

        assertThat(outcome.output()).contains("deny both user=anna topic=\"工厂/机密/#\"", "note: 规则");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void versionIsAlsoACommand() throws IOException {
        assertThat(Outcome.of(SCRIPT, "version").output()).contains("rocketmq-mqtt ");
    }
}
