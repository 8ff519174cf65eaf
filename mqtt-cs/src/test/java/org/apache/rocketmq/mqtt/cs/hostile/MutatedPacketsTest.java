// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.hostile.Mutator;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.apache.rocketmq.mqtt.cs.TestClient;
import org.apache.rocketmq.mqtt.cs.TestGateway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends mutated packets of real clients to a gateway in memory: see {@link FuzzRun}. */
final class MutatedPacketsTest {

    private static final long SEED = Long.getLong("seed", 20_261_121L);
    private static final long PACKETS = Long.getLong("hostile.packets", 40_000);
    private static final Path SAVED = Path.of("src/test/resources/hostile");

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void survivesMutatedPackets(ClientTransport transport) {
        FuzzRun run = new FuzzRun(SEED, transport);
        run.run(
                switch (transport) {
                    case TCP -> PACKETS;
                    case WEBSOCKET, PROXY -> PACKETS / 4;
                    case TLS, TLS_HELLO -> PACKETS / 16; // the handshake takes most of the time
                });
        String expected = transport == ClientTransport.TLS_HELLO ? "tls" : "malformed";
        assertThat(run.toString())
                .contains("mqtt_connects[result, accepted]", "mqtt_protocol_errors[reason, " + expected + "]");
    }

    /** The ClientHello is valid before it is mutated. */
    @Test
    void answersAValidClientHello() {
        try (TestGateway gateway = new TestGateway()) {
            TestClient client = gateway.open(TlsPair::ofGateway);
            client.send(ClientHello.valid());
            assertThat(client.receivedBytes()).startsWith("160303").contains("140303000101");
            assertThat(client.isOpen()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void acceptsClientsWithTls(String protocol) {
        try (TestGateway gateway = new TestGateway()) {
            TestClient client = gateway.open(TlsPair::ofGateway);
            TlsClientWriter writer = TlsClientWriter.withoutErrors(client, protocol);
            writer.write(Bytes.connect("c"));
            gateway.run();
            assertThat(gateway.count("mqtt_connects", "result", "accepted")).isOne();
            writer.write(Bytes.publish("a", "m", 1, 7));
            writer.end();
            assertThat(client.isOpen()).isFalse();
            assertThat(gateway.fakes.store.appended()).hasSize(1);
        }
    }

    static Stream<Path> saved() {
        try (Stream<Path> files = Files.list(SAVED)) {
            return files.sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Scenarios that have caused an error. */
    @ParameterizedTest
    @MethodSource("saved")
    void survivesSavedScenarios(Path saved) throws IOException {
        try (FuzzedGateway gateway = new FuzzedGateway()) {
            gateway.run(Scenario.parse(Files.readString(saved)));
        }
    }

    @Test
    void createsTheSameScenariosFromTheSameSeed() {
        List<String> one = Stream.iterate(0L, n -> n + 1)
                .limit(200)
                .map(number -> Scenario.of(new Mutator(7), number, ClientTransport.WEBSOCKET)
                        .toString())
                .toList();
        List<String> other = Stream.iterate(0L, n -> n + 1)
                .limit(200)
                .map(number -> Scenario.of(new Mutator(7), number, ClientTransport.WEBSOCKET)
                        .toString())
                .toList();
        assertThat(other).isEqualTo(one);
        assertThat(Scenario.parse(one.get(3)).toString()).isEqualTo(one.get(3));
    }

    @Test
    void findsNoErrorInHarmlessScenarios() {
        assertThat(ScenarioReducer.faultOf(Scenario.of(new Mutator(1), 1, ClientTransport.TCP)))
                .isNull();
        Scenario idle = new Scenario(ClientTransport.TCP, List.of(List.of()), Scenario.Ending.SILENCE, false, false, 0);
        assertThat(ScenarioReducer.faultOf(idle)).isNull();
    }
}
