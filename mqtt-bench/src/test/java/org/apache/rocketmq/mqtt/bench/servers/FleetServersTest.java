// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.bench.faults.FreePorts;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.common.process.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FleetServersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--kill | --kill: needs --nodes",
                "--nodes 3 --gateways 2 | --gateways: not with --nodes",
                "--user alice | --user and --password",
                "--nodes 3 --kill --kill-command true | --kill-command: only with --addresses",
                "--server mosquitto --over tls | --over: not with --server mosquitto",
                "--addresses 127.0.0.1 | --addresses: 127.0.0.1 (expected: host:port)",
                "--addresses 127.0.0.1:1 --nodes 3 | --nodes: not with --addresses",
                "--addresses 127.0.0.1:1 --kill --kill-command true | --kill and --start-command"
            })
    void refusesOptionsThatDoNotFitBeforeItStartsAServer(String words, String error, @TempDir Path work)
            throws UsageException {
        Options options = Options.of("mixed-fleet").parse(List.of(words.split(" ", -1)));

        assertThatThrownBy(() -> FleetServers.start(options, work))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(error);
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void aNodeThatCatchesUpIsNotBack(@TempDir Path work) throws Exception {
        Path script = Files.createDirectory(work.resolve("bin")).resolve("mqtt.sh");
        assertThat(Files.writeString(script, "#!/bin/sh\nread line\n").toFile().setExecutable(true))
                .isTrue();
        try (Processes processes = new Processes(work, "servers")) {
            ChildProcess node = new Distribution(work).begin(processes, "node", Distribution.Script.GATEWAY, Map.of());
            Path file = Files.createDirectory(processes.homeOf("node").resolve("run"))
                    .resolve("gateway.ready");
            assertThat(node.saysReady()).isFalse();
            Files.writeString(file, "waiting: behind the leader\n");
            assertThat(node.saysReady()).isFalse();
            Files.writeString(file, "ready: mqtt tcp://127.0.0.1:1883\n");
            assertThat(node.saysReady()).isTrue();
        }
    }

    @Test
    void runsTheUsersCommandsForTheChosenNode(@TempDir Path work) throws Exception {
        Path log = work.resolve("commands");
        int port = FreePorts.find(1).get(0);
        Options options = Options.of("mixed-fleet")
                .parse(List.of(
                        "--addresses",
                        "localhost:1,127.0.0.1:" + port,
                        "--kill",
                        "--kill-command",
                        "echo kill %d %h >>'" + log + "'",
                        "--start-command",
                        "echo start %d %h >>'" + log + "'"));

        try (FleetServers nodes = FleetServers.start(options, work);
                ServerSocket node = new ServerSocket()) {
            nodes.kill(1);
            node.bind(nodes.nodes().get(1).address());
            nodes.restart(1);

            assertThat(nodes.nameServer()).isEmpty();
        }
        assertThat(log).hasContent("kill 2 127.0.0.1\nstart 2 127.0.0.1");
    }
}
