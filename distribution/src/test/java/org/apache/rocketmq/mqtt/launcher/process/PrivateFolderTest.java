// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFolderTest {

    @TempDir
    private Path folder;

    private static Path withMode(Path path, String mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String modeOf(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") % (1 << 12));
    }

    @Test
    void onlyTheOwnerEntersANewOrExistingDataFolder() throws IOException {
        Path existing = withMode(Files.createDirectory(folder.resolve("existing")), "755");

        try (DataFolder old = DataFolder.open(existing);
                DataFolder created = DataFolder.open(folder.resolve("data/new"))) {
            assertThat(modeOf(old.path())).isEqualTo("700");
            assertThat(modeOf(created.path())).isEqualTo("700");
        }
        assertThat(existing.toFile().list()).containsExactly(DataFolder.LOCK);
    }

    @Test
    void theGroupKeepsTheLogsAndGetsNoNewRights() throws IOException {
        Path logs = withMode(Files.createDirectory(folder.resolve("logs")), "2755");
        Path link = Files.createSymbolicLink(folder.resolve("link"), logs);

        PrivateFolder.LOGS.restrict(link);
        assertThat(modeOf(logs)).isEqualTo("2750");

        PrivateFolder.LOGS.restrict(withMode(logs, "705"));
        assertThat(modeOf(logs)).isEqualTo("700");
    }

    @Test
    void aSharedFolderKeepsItsModeAndOwnEntriesAreRestricted() throws IOException {
        Path shared = withMode(Files.createDirectory(folder.resolve("shared")), "1777");
        Path raft = withMode(Files.createDirectory(shared.resolve("raft")), "755");
        Path audit = withMode(Files.createFile(shared.resolve("audit.jsonl")), "644");
        Path outside = withMode(Files.createFile(folder.resolve("outside")), "644");
        Files.createSymbolicLink(shared.resolve("link"), outside);

        PrivateFolder.DATA.restrict(shared);

        assertThat(modeOf(shared)).isEqualTo("1777");
        assertThat(modeOf(raft)).isEqualTo("700");
        assertThat(modeOf(audit)).isEqualTo("600");
        assertThat(modeOf(outside)).isEqualTo("644");
    }

    @Test
    void leavesTheVolumeAndTheFilesOfAnotherUserAlone() throws IOException {
        Path volume = withMode(Files.createDirectory(folder.resolve("volume")), "2775");
        Path foreign = withMode(Files.createFile(volume.resolve("foreign")), "644");

        PrivateFolder.DATA.restrict(volume, (int) Files.getAttribute(volume, "unix:uid") + 1);

        assertThat(modeOf(volume)).isEqualTo("2775");
        assertThat(modeOf(foreign)).isEqualTo("644");
    }
}
