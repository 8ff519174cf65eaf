// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first start leads to archives of the loaded classes, and later starts use them. */
@Tag("slow")
@Tag("packaged")
final class ClassArchiveTest {

    private static final String OPTION = "-XX:(SharedArchiveFile|AOTCache)=";

    @TempDir
    private Path home;

    @Test
    void laterStartsUseTheArchivesEvenIfOneIsDamaged() throws Exception {
        PackagedGateway gateway = PackagedGateway.in(home);
        try {
            gateway.start();
            gateway.publish();
            assertThat(gateway.mqadmin("clusterList"))
                    .contains("DefaultCluster")
                    .doesNotContain("Exception");
            await().atMost(5, TimeUnit.MINUTES).until(() -> archives().size() == 2);
            gateway.stop();

            gateway.start();
            assertThat(commandLine(gateway, "gateway")).containsPattern(OPTION);
            assertThat(commandLine(gateway, "embedded")).containsPattern(OPTION);
            gateway.stop();

            for (Path archive : archives()) {
                damage(archive);
            }
            gateway.start();
            gateway.publish();
        } finally {
            gateway.kill();
        }
    }

    private static String commandLine(PackagedGateway gateway, String role) throws Exception {
        return gateway.process(role).info().commandLine().orElseThrow();
    }

    private List<Path> archives() {
        try (Stream<Path> files = Files.list(home.resolve("run"))) {
            return files.filter(file -> file.toString().endsWith(".aot")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fills the second half with zeros, as after a power failure. */
    private static void damage(Path archive) throws IOException {
        byte[] content = Files.readAllBytes(archive);
        Arrays.fill(content, content.length / 2, content.length, (byte) 0);
        Files.delete(archive);
        Files.write(archive, content);
    }
}
