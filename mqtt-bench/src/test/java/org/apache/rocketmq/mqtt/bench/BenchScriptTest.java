// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BenchScriptTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"quic, /dev/null", "tls, system.pem"})
    void clientsOfQuicDoNotReadTheCertificatesOfTheSystem(String transport, String expected) throws Exception {
        Path bench = script("mqtt-bench/bench.sh", Files.readString(Path.of("bench.sh")));
        script("distribution/bin/java.sh", Files.readString(Path.of("../distribution/bin/java.sh")));
        script("build.sh", "#!/bin/sh\n");
        script("bin/java", "#!/bin/sh\necho \"$SSL_CERT_FILE\"\n");
        ProcessBuilder command = new ProcessBuilder(bench.toString(), "connect", "--over", transport);
        command.environment().put("JAVA_HOME", folder.toString());
        command.environment().put("SSL_CERT_FILE", "system.pem");

        Process process = command.redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8)).isEqualTo(expected + "\n");
        assertThat(process.waitFor()).isZero();
    }

    private Path script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
        return file;
    }
}
