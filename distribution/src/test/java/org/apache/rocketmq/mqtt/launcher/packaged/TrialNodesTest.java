// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.common.file.FormerFolder;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.apache.rocketmq.mqtt.meta.member.MemberFiles;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The home of {@code start --embedded --nodes 3} has no metadata itself: its nodes have it. */
@Tag("slow")
@Tag("packaged")
final class TrialNodesTest {
    @Test
    void aBackupHasTheMetadataAndARestoreGivesItToEachNode(@TempDir Path home) throws Exception {
        Path nodes = home.resolve("data/nodes");
        FormerFolder.unpack("/former/data-of-7b9975c0.zip", Files.createDirectories(nodes.resolve("1")));
        Files.createDirectory(nodes.resolve("2"));
        Files.createDirectory(nodes.resolve("3"));
        PackagedGateway cluster = PackagedGateway.in(home);
        String backup = home.resolve("nodes.zip").toString();

        Outcome saved = cluster.run("mqtt.sh", "backup", backup);
        Outcome restored = cluster.run("mqtt.sh", "restore", backup);

        assertThat(saved.exitCode()).as(saved.output()).isZero();
        assertThat(restored.exitCode()).as(restored.output()).isZero();
        for (String node : List.of("1", "2", "3")) {
            assertThat(nodes.resolve(node).resolve("data/meta").resolve(MemberFiles.RESTORED))
                    .exists();
        }
    }
}
