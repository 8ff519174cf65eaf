// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.launcher.pages.Page;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README of the archive as a {@link Reader}. */
@Tag("slow")
@Tag("packaged")
final class ArchiveReadmeTest {

    /** Stands for the address of the machine. A gateway on 127.0.0.1 would not answer there; macOS does not have it. */
    private static final String ADDRESS = OS.LINUX.isCurrentOs() ? "127.0.0.2" : "127.0.0.1";

    @Test
    void commandsPrintWhatThePageShows(@TempDir Path home) throws Exception {
        Reader.needs("mosquitto_pub", "mosquitto-clients");
        Reader.needs("openssl", "openssl");
        Page readme = Page.of(Page.ARCHIVE_README);
        assertThat(PackagedGateway.FOLDER.resolve("README.md"))
                .content()
                .contains(readme.blocks().get(0).content());

        Reader reader = new Reader(home);
        try {
            reader.run("cp -R '" + PackagedGateway.FOLDER.resolve("conf") + "' conf");
            for (Page.Block block : readme.blocks()) {
                List<String> lines = block.lines().stream()
                        .map(line -> line.replace("192.168.1.20", ADDRESS))
                        .toList();
                reader.follow(new Page.Block(block.page(), block.language(), lines));
                if (block.language().equals("sh service")) {
                    reader.run("until bin/mqttctl clients show kitchen | grep -q heating; do :; done");
                }
            }
        } finally {
            reader.leave();
        }
    }
}
