// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LaunchTest {

    @TempDir
    private Path folder;

    @Test
    void readyFileReplacesTheOldOneAndLeavesNoOther() throws IOException {
        Path file = Files.writeString(folder.resolve("gateway.ready"), "ready: before");

        Launch.writeReadyFile(file, List.of("ready: now", "version 1"));

        assertThat(file).hasContent("ready: now\nversion 1\n");
        assertThat(folder).isDirectoryContaining(file::equals).isDirectoryNotContaining("glob:**.part");
    }
}
