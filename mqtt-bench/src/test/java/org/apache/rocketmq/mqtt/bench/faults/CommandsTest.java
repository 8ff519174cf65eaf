// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
    /** Only brokers have a port for replication, so that there may be more gateways than brokers. */
    @Test
    void preparesAllProcessesOfAClusterWithOneBroker(@TempDir Path work) throws IOException {
        Layout layout = new Layout(77, 3, 1, false, false, List.of(1, 2, 3, 4, 5, 6));
        Commands commands = new Commands(layout, work, work, false);
        for (Node node : layout.nodes()) {
            assertThat(commands.prepare(node).command()).contains("-Dmqtt.role=" + node);
            assertThat(commands.home(node).resolve("hosts")).isNotEmptyFile();
        }
        assertThat(commands.prepare(new Node(Role.GATEWAY, 1)).environment())
                .containsEntry("MQTT_DELIVER_FROM_MEMORY", "false");
        Node broker = new Node(Role.BROKER, 1);
        assertThat(commands.home(broker).resolve("rocketmq.conf")).content().contains("haListenPort=5");
    }
}
