// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttClientSslConfig;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.tls.TestAuthority;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.cs.Bytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole gateways stop, drain and crash behind a front. */
final class FrontTest {
    private final String nameServer = RocketMqUnderTest.nameServer();
    private Path folder;
    private Map<String, String> keys;
    private MqttClientSslConfig tls;

    @BeforeEach
    void issueCertificates(@TempDir Path temporary) throws Exception {
        folder = temporary;
        TestAuthority authority = TestAuthority.in(folder, "devices");
        TlsFiles files = authority.server("front").write(folder, "front");
        keys = new HashMap<>(Map.of(
                "MQTT_MQTT_TLS_PORT",
                "0",
                "MQTT_MQTT_WS_PORT",
                "0",
                "MQTT_TLS_CERTIFICATE",
                files.certificate().toString(),
                "MQTT_TLS_KEY",
                files.key().toString(),
                "MQTT_TLS_CLIENT_AUTH",
                "required",
                "MQTT_TLS_CLIENT_CA",
                authority.file().toString(),
                "MQTT_AUTH",
                "x509,anonymous",
                "MQTT_X509_AS",
                "user"));
        tls = MqttClientSslConfig.builder()
                .trustManagerFactory(authority.trust())
                .keyManagerFactory(authority.client("certified").keys())
                .build();
    }

    @Test
    @Tag("slow")
    void clientsWaitForTheRestartOfTheOnlyGateway() throws Exception {
        try (FrontUnderTest front = new FrontUnderTest(keys);
                GatewayProcess gateway = new GatewayProcess(folder.resolve("gateway"), nameServer, front.keysOf(0))) {
            assertThat(front.page("/readyz").status()).isEqualTo(503);
            gateway.start();
            front.awaitMetric("mqtt_front_gateways", 1);
            try (HeldFleet fleet = new HeldFleet(front, tls)) {
                assertThat(front.page("/readyz").status()).isEqualTo(200);
                fleet.assertUndisturbedBy(() -> {
                    gateway.stop();
                    front.awaitMetric("mqtt_front_waiting", HeldFleet.CONNECTIONS);
                    assertThat(front.page("/readyz").status()).isEqualTo(200);
                    gateway.start();
                });
            }
            assertCrashClosesClients(front, gateway);
        }
    }

    private static void assertCrashClosesClients(FrontUnderTest front, GatewayProcess gateway) throws IOException {
        front.awaitMetric("mqtt_front_connections", 0);
        try (PacketClient client = new PacketClient(front.address("mqtt").getPort())) {
            assertThat(client.begin("device", "user", "password")).isEqualTo("CONNACK 0");

            gateway.kill();

            assertThatThrownBy(client::receive).isInstanceOf(EOFException.class);
            front.awaitMetric("mqtt_front_closed_total{reason=\"link_lost\"}", 1);
        }
    }

    @Test
    void drainMovesClientsToASecondGatewayAndBackOverEncryptedLinks() throws Exception {
        TlsFiles link = TestAuthority.in(folder, "links").issue("link");
        keys.putAll(Map.of(
                "MQTT_FRONT_TLS",
                "true",
                "MQTT_FRONT_TLS_CERTIFICATE",
                link.certificate().toString(),
                "MQTT_FRONT_TLS_KEY",
                link.key().toString(),
                "MQTT_FRONT_TLS_TRUST",
                link.trust().toString()));
        try (MetaGroup metadata = MetaGroup.start(folder, 1, Map.of())) {
            keys.putAll(metadata.keys());
            try (FrontUnderTest front = new FrontUnderTest(keys);
                    GatewayUnderTest first = GatewayUnderTest.beside(nameServer, front.keysOf(0));
                    GatewayUnderTest second = GatewayUnderTest.beside(nameServer, front.keysOf(1))) {
                front.awaitMetric("mqtt_front_gateways", 2);
                try (HeldFleet fleet = new HeldFleet(front, tls)) {
                    fleet.assertUndisturbedBy(() -> {
                        call(first, "PUT", "/gateways/gateway-0/draining");
                        awaitAllClients(second);
                    });
                    fleet.assertUndisturbedBy(() -> {
                        call(first, "DELETE", "/gateways/gateway-0/draining");
                        call(second, "PUT", "/gateways/gateway-1/draining");
                        awaitAllClients(first);
                    });
                    assertThat(call(first, "GET", "/clients/tls-clean")).contains("\"certified\"");
                }
            }
        }
    }

    @Test
    void onlyAClientThatIsLostWhileItWaitsHasItsWillPublished() throws Exception {
        String topic = GatewayUnderTest.fresh() + "/will";
        try (FrontUnderTest front = new FrontUnderTest(Map.of());
                GatewayUnderTest gateway = GatewayUnderTest.beside(nameServer, front.keysOf(0))) {
            front.awaitMetric("mqtt_front_gateways", 1);
            int port = front.address("mqtt").getPort();
            try (PacketClient watcher = new PacketClient(port)) {
                watcher.begin("watcher", "user", "password");
                watcher.subscribe(topic, 1);
                try (PacketClient lost = new PacketClient(port);
                        PacketClient leaving = new PacketClient(port)) {
                    lost.beginWithWill("lost", "user", "password", topic, "lost");
                    leaving.beginWithWill("leaving", "user", "password", topic, "leaving");
                    call(gateway, "PUT", "/gateways/gateway-0/draining");
                    front.awaitMetric("mqtt_front_waiting", 3);
                    leaving.send(Bytes.disconnect());
                }

                call(gateway, "DELETE", "/gateways/gateway-0/draining");

                assertThat(watcher.receive().text()).endsWith(topic + " lost");
                await().atMost(FrontUnderTest.PATIENCE)
                        .until(() -> !call(gateway, "GET", "/clients").contains("leaving"));
                watcher.send(Bytes.publish(topic, "end", 1, 1));
                assertThat(watcher.receiveUntil(text -> text.endsWith(" end")))
                        .noneMatch(text -> text.endsWith(" leaving") || text.endsWith(" lost"));
            }
        }
    }

    private static void awaitAllClients(GatewayUnderTest gateway) {
        await().atMost(FrontUnderTest.PATIENCE)
                .untilAsserted(
                        () -> assertThat(gateway.metric("mqtt_connections ")).isEqualTo(HeldFleet.CONNECTIONS));
    }

    private static String call(GatewayUnderTest gateway, String method, String path)
            throws IOException, InterruptedException {
        return gateway.api().done(method, path, "");
    }
}
