// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.launcher.pages.Page;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/start/tutorial.md as a {@link Reader}. */
@Tag("slow")
@Tag("packaged")
final class TutorialTest {

    @Test
    void commandsPrintWhatThePageShows(@TempDir Path home) throws Exception {
        Reader.needs("mosquitto_rr", "mosquitto-clients");
        List<Page.Block> blocks = Page.of("docs/start/tutorial.md").blocks();
        assertThat(blocks).map(Page.Block::language).contains("sh service", "text service");

        Reader reader = new Reader(home);
        try {
            for (Page.Block block : blocks) {
                if (block.language().equals("java excerpt")) {
                    assertThat(Files.readString(home.resolve("docs/example/Thermostat.java")))
                            .containsIgnoringWhitespaces(block.content());
                } else {
                    reader.follow(block);
                }
            }
        } finally {
            reader.leave();
        }
    }
}
