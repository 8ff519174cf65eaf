// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.file.FormerList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A stored log entry must have the same effect in each release: members of two releases apply one log during an upgrade, and a
 * backup is a snapshot and a log. If this test fails, correct the state machine and not the checksums.
 */
final class FormerReplayTest {

    static List<String> recordings() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/former"))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith("data-of-"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void aRecordedLogLeadsToTheRecordedChecksums(String recording, @TempDir Path folder) throws IOException {
        List<String> recorded = FormerList.read("checksums.txt").stream()
                .filter(line -> line.startsWith(recording + " "))
                .toList();

        assertThat(RecordedLog.replay(recording, folder)).isEqualTo(recorded);
    }
}
