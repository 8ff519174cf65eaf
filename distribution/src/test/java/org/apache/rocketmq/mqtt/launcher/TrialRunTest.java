// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The background job of {@code bin/classes.sh} that writes the archives of classes. */
final class TrialRunTest {

    /** Runs for long. Meanwhile the gateway crashes, and its next start writes another process id. */
    private static final String JAVA = """
            #!/bin/sh
            echo $$ >trial
            echo 0 >run/gateway.pid
            exec sleep 60
            """;

    private static final String WRITER = """
            INSTALL=$1 SCRIPT=test MQTT_HOME=.
            . "$INSTALL/bin/common.sh"
            JAVA=./java MAIN=gateway EMBEDDED=$2 OWNER=$$
            mkdir run
            echo $$ >run/gateway.pid
            write_archives
            """;

    @ParameterizedTest
    @ValueSource(strings = {"", "yes"})
    void endsWithItsGateway(String embedded, @TempDir Path home) throws Exception {
        Files.setPosixFilePermissions(
                Files.writeString(home.resolve("java"), JAVA), PosixFilePermissions.fromString("rwx------"));
        String install = Path.of("../distribution").toAbsolutePath().toString();

        Process writer = new ProcessBuilder("sh", "-c", WRITER, "sh", install, embedded)
                .directory(home.toFile())
                .start();

        try {
            assertThat(writer.waitFor(20, SECONDS)).isTrue();
            long trial = Long.parseLong(Files.readString(home.resolve("trial")).trim());
            assertThat(ProcessHandle.of(trial)).isEmpty();
        } finally {
            writer.descendants().forEach(ProcessHandle::destroyForcibly);
            writer.destroyForcibly();
        }
    }
}
