// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class WarmUpTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void storesAndReadsMessagesAndLeavesNoFilesEvenAfterACrash(@TempDir Path data) throws Exception {
        SharedRocketMq.get(); // prepares the JVM
        Path index = Files.createDirectories(data.resolve("warm-up/store/lightqueues"));
        Files.writeString(index.resolve("CURRENT"), "damaged");

        try (WarmUp warmUp = WarmUp.begin(EmbeddedOptions.in(data), PATIENCE)) {
            assertThat(warmUp.done()).succeedsWithin(PATIENCE).isEqualTo(true);
        }

        assertThat(data).isEmptyDirectory();
    }
}
