// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Listener;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.Listening;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If a port of a gateway is in use, the message names its setting. */
final class PortInUseTest {

    @TempDir
    private static Path folder;

    private static ServerSocket taken;
    private static TlsFiles files;

    @BeforeAll
    static void takePort() throws IOException {
        taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        files = TestAuthority.in(folder, "authority").issue("gateway");
    }

    @AfterAll
    static void freePort() throws IOException {
        taken.close();
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_MQTT_PORT, PORT",
        "MQTT_MQTT_TLS_PORT, PORT",
        "MQTT_MQTT_WS_PORT, PORT",
        "MQTT_MQTT_WSS_PORT, PORT",
        "MQTT_LISTENERS, plant=tcp://127.0.0.1:PORT",
        "MQTT_AMQP_PORT, PORT",
        "MQTT_AMQP_TLS_PORT, PORT",
        "MQTT_EXPORTER_PORT, PORT",
        "MQTT_CS_RPC_PORT, PORT"
    })
    void settingIsNamed(String variable, String value) {
        String port = Integer.toString(taken.getLocalPort());

        Map<String, String> environment = new HashMap<>(needsOf(variable));
        environment.put(variable, value.replace("PORT", port));

        StartException refused = refusalWith(environment);

        assertThat(refused.exitStatus()).isEqualTo(3);
        assertThat(refused)
                .hasMessage("cannot listen on 127.0.0.1:" + port
                        + ": Address already in use (expected: a free port; set " + variable + ")");
    }

    @Test
    void twoSettingsWithOnePortAreNamed() {
        String port = Integer.toString(taken.getLocalPort());

        StartException refused = refusalWith(Map.of("MQTT_MQTT_PORT", port, "MQTT_EXPORTER_PORT", port));

        assertThat(refused).hasMessageEndingWith("(expected: different ports; set MQTT_MQTT_PORT; MQTT_EXPORTER_PORT)");
    }

    @Test
    void trialGoesWithoutAnOptionalListenerAndSaysSo() {
        int port = taken.getLocalPort();
        Listener needed = Listener.tcp("mqtt", "127.0.0.1", port);
        List<Listener> listeners =
                List.of(needed, optional("mqtt-ws", port).withWebSocket("/"), optional("amqp", port));

        assertThat(Listening.toOpen(listeners)).containsExactly(needed);
        assertThat(Listening.warnings(listeners, Set.of("mqtt")))
                .allMatch(line -> line.contains("port " + port + " is in use"))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("WebSocket is off").contains("MQTT_MQTT_WS_PORT"),
                        line -> assertThat(line).startsWith("AMQP is off").contains("MQTT_AMQP_PORT"));
    }

    @Test
    void trialHasAnOptionalListenerOnAFreePort() {
        List<Listener> listeners = List.of(optional("amqp", 0));

        assertThat(Listening.toOpen(listeners)).isEqualTo(listeners);
        assertThat(Listening.warnings(listeners, Set.of("mqtt", "amqp"))).isEmpty();
    }

    private static Listener optional(String name, int port) {
        return Listener.tcp(name, "127.0.0.1", port).optional();
    }

    /** The settings without which the gateway does not use the port. */
    private static Map<String, String> needsOf(String variable) {
        return switch (variable) {
            case "MQTT_MQTT_TLS_PORT", "MQTT_MQTT_WSS_PORT", "MQTT_AMQP_TLS_PORT" ->
                Map.of(
                        "MQTT_TLS_CERTIFICATE", files.certificate().toString(),
                        "MQTT_TLS_KEY", files.key().toString());
            case "MQTT_CS_RPC_PORT" ->
                Map.of(
                        "MQTT_META_ADDR", "127.0.0.1:1",
                        "MQTT_CLUSTER_SECRET", "the secret of a test",
                        "MQTT_PEER_BIND_ADDRESS", "127.0.0.1");
            default -> Map.of();
        };
    }

    private static StartException refusalWith(Map<String, String> environment) {
        Settings settings = Settings.load(folder.resolve("no-conf"), folder, TestEnvironment.ofGateway(environment));
        return catchThrowableOfType(
                StartException.class, () -> Gateway.start(settings).close());
    }
}
