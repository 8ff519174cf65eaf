// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineupTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        install("rocketmq-5.5.1/rocketmq-broker-5.5.1.jar");
        install("HiveMq/HiveMq.class");
        install("Moquette/Moquette.class");
        install("bin/mosquitto");
    }

    private Path install(String name) throws IOException {
        Path parent = Files.createDirectories(folder.resolve(name).getParent());
        assertThat(Files.createFile(folder.resolve(name)).toFile().setExecutable(true))
                .isTrue();
        return parent;
    }

    private Lineup lineup(String... arguments) throws IOException, UsageException {
        List<String> all =
                new ArrayList<>(List.of("--distribution", folder.toString(), "--libraries", folder.toString()));
        all.addAll(List.of(arguments));
        return new Lineup(Options.of("servers").parse(all), new OtherServers(folder, List.of(folder.resolve("bin"))));
    }

    private List<String> titles(String... arguments) throws IOException, UsageException {
        return lineup(arguments).columns().stream().map(Column::title).toList();
    }

    @Test
    void takesAnUnmodifiedBrokerAndAllInstalledServers() throws Exception {
        assertThat(titles())
                .containsExactly(
                        "this gateway, broker 5.5.1",
                        "RocketMQ SDK, broker 5.5.1",
                        "HiveMQ CE",
                        "mosquitto",
                        "Moquette");
        assertThat(lineup().leftOut())
                .containsExactly("RabbitMQ is left out: rabbitmq-server is not installed, or not in PATH");
        install("bin/rabbitmq-server");
        assertThat(lineup().leftOut()).containsExactly("RabbitMQ is left out: epmd is not installed, or not in PATH");
        install("bin/epmd");
        assertThat(titles()).contains("RabbitMQ");
    }

    @Test
    void theShortFormHasTheSdkAndMoquetteOnlyByName() throws Exception {
        assertThat(titles("--short")).containsExactly("this gateway, broker 5.5.1", "HiveMQ CE", "mosquitto");
        assertThat(lineup("--short").leftOut())
                .contains("Moquette is left out: --short has it only if --servers names it");
        assertThat(titles("--short", "--servers", "moquette")).containsExactly("Moquette");
    }

    @Test
    void measuresGatewayAndBaselineWithEachBroker() throws Exception {
        Path release = install("release/lib/rocketmq-broker-4.9.7.jar");
        assertThat(titles("--servers", "gateway", "--baseline", folder.toString(), "--rocketmq", release + ",embedded"))
                .containsExactly(
                        "this gateway, broker 4.9.7",
                        "this gateway, embedded broker",
                        "baseline, broker 4.9.7",
                        "baseline, embedded broker");
    }

    @Test
    void refusesWhatItCannotStart() {
        assertThatThrownBy(() -> lineup("--servers", "gateway,rabbitmq"))
                .hasMessage("--servers: rabbitmq: rabbitmq-server is not installed, or not in PATH");
        assertThatThrownBy(() -> lineup("--servers", "emqx")).hasMessageStartingWith("--servers: emqx (expected:");
        assertThatThrownBy(() -> lineup("--servers", "baseline")).hasMessage("--baseline:  (expected: a folder)");
        assertThatThrownBy(() -> lineup("--rocketmq", folder.toString()))
                .hasMessageEndingWith("(expected: a folder with rocketmq-broker-VERSION.jar)");
        assertThatThrownBy(() -> lineup("--rocketmq", "embedded", "--gateways", "2"))
                .hasMessage("--gateways: 2 (expected with the embedded broker: 1)");
        assertThatThrownBy(() -> lineup("--gateway-env", "maxConn=1"))
                .hasMessage("--gateway-env: maxConn=1 (expected: MQTT_NAME=VALUE)");
        assertThatThrownBy(() -> lineup("--rocketmq", "5.5.1,5.5.1"))
                .hasMessage("--rocketmq: 5.5.1 twice (expected: each release once)");
    }

    @Test
    void looksBehindTheSystemsWrapperOfRabbitMq() {
        assertThat(OtherServers.programFolders("/opt/bin:/usr/sbin:/sbin::/usr/bin"))
                .extracting(Path::toString)
                .startsWith("/opt/bin", "/usr/bin", "/usr/lib/rabbitmq/bin", "/usr/sbin");
    }
}
