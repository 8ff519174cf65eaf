// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Node;
import org.apache.rocketmq.mqtt.bench.faults.Layout.Role;
import org.apache.rocketmq.mqtt.bench.faults.Programs.Stage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
    /** Only brokers have a port for replication, so that there may be more gateways than brokers. */
    @Test
    void preparesAllProcessesOfAClusterWithOneBroker(@TempDir Path work) throws IOException {
        Layout layout = new Layout(77, 3, 1, 0, Replication.NONE, Wiring.DIRECT, List.of(1, 2, 3, 4, 5, 6, 7));
        Commands commands = new Commands(
                layout,
                new Programs(work, Optional.empty(), Optional.empty()),
                work,
                Map.of("MQTT_DELIVER_FROM_MEMORY", "false"),
                Map.of("storeType", "other"));
        for (Node node : layout.nodes()) {
            assertThat(commands.prepare(node, Stage.CURRENT).command()).contains("-Dmqtt.role=" + node);
            assertThat(commands.home(node).resolve("hosts")).isNotEmptyFile();
        }
        assertThat(commands.prepare(new Node(Role.GATEWAY, 1), Stage.CURRENT).environment())
                .containsEntry("MQTT_DELIVER_FROM_MEMORY", "false");
        Node broker = new Node(Role.BROKER, 1);
        assertThat(commands.home(broker).resolve("rocketmq.conf"))
                .content()
                .contains("haListenPort=6", "storeType=other");
    }

    @Test
    void gatewaysGetFurtherGroupsAtTheEndOfAnUpgrade(@TempDir Path work) throws IOException {
        Layout layout = new Layout(77, 1, 1, 2, Replication.NONE, Wiring.DIRECT, List.of(1, 2, 3, 4, 5, 6, 7));
        Commands commands =
                new Commands(layout, new Programs(work, Optional.of(work), Optional.empty()), work, Map.of(), Map.of());
        String second = "meta-4.faults:4,meta-5.faults:4,meta-6.faults:4";

        assertThat(commands.prepare(Node.named("meta-5"), Stage.CURRENT).environment())
                .containsEntry("MQTT_MEMBERS_ADDRESS", second);
        assertThat(commands.prepare(Node.named("gateway-1"), Stage.COMPATIBLE).environment())
                .doesNotContainKey("MQTT_META_GROUPS");
        assertThat(commands.prepare(Node.named("gateway-1"), Stage.CURRENT).environment())
                .containsEntry("MQTT_META_ADDR", "meta-1.faults:4,meta-2.faults:4,meta-3.faults:4")
                .containsEntry("MQTT_META_GROUPS", second + ";meta-7.faults:4,meta-8.faults:4,meta-9.faults:4");
    }

    @Test
    void eachProgramStartsWithTheArchiveOfItsOwnJars(@TempDir Path work) throws IOException {
        Path run = Files.createDirectory(work.resolve("run"));
        Path ofGateway = Files.createFile(run.resolve("lib.17.aot"));
        Path ofBroker = Files.createFile(run.resolve("lib-embedded.25.aot"));

        assertThat(Programs.archiveOf(work.resolve("lib"))).containsExactly("-XX:AOTCache=" + ofGateway);
        assertThat(Programs.archiveOf(work.resolve("lib-embedded"))).containsExactly("-XX:AOTCache=" + ofBroker);
        assertThat(Programs.archiveOf(work.resolve("other/lib"))).isEmpty();
    }

    private static Commands withController(Path work) {
        Layout layout =
                new Layout(77, 1, 2, 0, Replication.CONTROLLER, Wiring.DIRECT, List.of(1, 2, 3, 4, 5, 6, 7, 8, 9));
        Programs programs = new Programs(Path.of("/new"), Optional.of(Path.of("/old")), Optional.of(Path.of("/rmq")));
        return new Commands(layout, programs, work, Map.of(), Map.of());
    }

    private static Properties settings(Commands commands, String name) throws IOException {
        Node node = Node.named(name);
        assertThat(commands.prepare(node, Stage.FORMER).command()).contains("/rmq/*:/rmq");
        Properties settings = new Properties();
        try (Reader in = Files.newBufferedReader(commands.home(node).resolve("rocketmq.conf"))) {
            settings.load(in);
        }
        return settings;
    }

    @Test
    void theControllerElectsOnlyTheMasterOfTheFirstBroker(@TempDir Path work) throws IOException {
        Commands commands = withController(work);
        assertThat(settings(commands, "names-1")).containsEntry("controllerDLegerPeers", "n0-127.77.0.51:9");
        for (String replica : List.of("broker-1", "slave-1")) {
            assertThat(settings(commands, replica))
                    .containsEntry("brokerName", "broker-1")
                    .containsEntry("brokerId", "-1")
                    .containsEntry("controllerAddr", "127.77.0.51:9")
                    .containsEntry("allAckInSyncStateSet", "true");
        }
        assertThat(settings(commands, "broker-2")).doesNotContainKeys("enableControllerMode", "brokerRole");
    }

    @Test
    void anUpgradeChangesTheProgramAndThenClosesTheWayBack(@TempDir Path work) throws IOException {
        Commands commands = withController(work);
        Node gateway = new Node(Role.GATEWAY, 1);
        ProcessBuilder former = commands.prepare(gateway, Stage.FORMER);
        assertThat(former.command()).contains("/old/lib/*", "/old/conf");
        assertThat(former.environment()).doesNotContainKey("MQTT_COMPATIBLE_WITH");
        ProcessBuilder compatible = commands.prepare(gateway, Stage.COMPATIBLE);
        assertThat(compatible.command()).contains("/new/lib/*", "/old/conf");
        assertThat(compatible.environment()).containsEntry("MQTT_COMPATIBLE_WITH", "6");
        ProcessBuilder current = commands.prepare(gateway, Stage.CURRENT);
        assertThat(current.command()).isEqualTo(compatible.command());
        assertThat(current.environment()).doesNotContainKey("MQTT_COMPATIBLE_WITH");
    }
}
