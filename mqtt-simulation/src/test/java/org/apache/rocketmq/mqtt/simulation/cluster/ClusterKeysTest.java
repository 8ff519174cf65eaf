// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class ClusterKeysTest {
    @Test
    void hasTheKeysOfTheShippedFiles() throws IOException {
        Properties shipped = new Properties();
        for (String file : List.of("service.conf", "connect.conf", "meta.conf")) {
            try (Reader text = Files.newBufferedReader(Path.of("../conf", file))) {
                shipped.load(text);
            }
        }

        assertThat(shipped).containsExactlyInAnyOrderEntriesOf(ClusterKeys.SHIPPED);
    }
}
