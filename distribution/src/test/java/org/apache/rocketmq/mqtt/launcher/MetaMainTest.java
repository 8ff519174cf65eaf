// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.rocketmq.mqtt.embedded.FreePorts;
import org.apache.rocketmq.mqtt.launcher.config.MemberSettings;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.process.StartException;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Separate metadata members, and gateways that use them. */
final class MetaMainTest {

    private static final String SECRET = "the secret of a test";

    @TempDir
    Path folder = Path.of("");

    @Test
    void sessionContinuesOnAnotherGateway() throws Exception {
        try (MetaMain member = MetaMain.start(alone("member", FreePorts.address()))) {
            await().atMost(30, SECONDS)
                    .until(() -> page(member.adminAddress(), "/readyz").statusCode() == 200);
            String group = member.summary().replaceAll("meta ([^,]*),.*", "$1");
            try (Gateway first = Gateway.start(gateway("first", group))) {
                assertThat(connect(first)).isFalse();
            }
            try (Gateway second = Gateway.start(gateway("second", group))) {
                assertThat(connect(second)).isTrue();
                assertThat(page(second.adminAddress(), "/status").body())
                        .contains("metadata ready members=[" + group + "] over TLS");
            }
            assertThat(page(member.adminAddress(), "/status").body())
                    .contains("role=LEADER", "sessions=1", "connected=0");
        }
    }

    @Test
    void gatewayWithAnotherSecretIsRefused() throws Exception {
        String self = FreePorts.address();
        try (MetaMain member = MetaMain.start(alone("member", self))) {
            Settings stranger = gateway("stranger", self, Map.of("MQTT_CLUSTER_SECRET", "another text of a test"));

            StartException refused = catchThrowableOfType(
                    StartException.class, () -> Gateway.start(stranger).close());

            assertThat(refused.exitStatus()).isEqualTo(2);
            assertThat(refused)
                    .hasMessageStartingWith("clusterSecret: does not fit the certificate of " + self)
                    .hasMessageNotContaining("of a test");
            assertThat(member.details()).noneMatch(line -> line.startsWith("WARN"));
        }
    }

    @Test
    void firstMemberOfAGroupIsNotReady() throws Exception {
        String self = FreePorts.address();
        String all = self + "," + FreePorts.address() + "," + FreePorts.address();
        try (MetaMain member =
                MetaMain.start(settings("member", Map.of("MQTT_SELF_ADDRESS", self, "MQTT_MEMBERS_ADDRESS", all)))) {
            HttpResponse<String> ready = page(member.adminAddress(), "/readyz");

            assertThat(ready.statusCode()).isEqualTo(503);
            assertThat(ready.body()).startsWith("no group yet: ");
            await().atMost(30, SECONDS)
                    .untilAsserted(() -> assertThat(
                                    page(member.adminAddress(), "/readyz").body())
                            .contains("a new group begins when all of membersAddress run; no answer from"));
            assertThat(page(member.adminAddress(), "/status").body()).contains("figures not known");
        }
    }

    @Test
    void startPrintsVersionAndWarnings() throws Exception {
        Map<String, String> environment = Map.of("MQTT_SELF_ADDRESS", FreePorts.address(), "MQTT_SELF_ADRESS", "a:1");
        try (MetaMain member = MetaMain.start(settings("member", environment))) {
            String version = "version " + Version.text();

            assertThat(member.details()).contains(version).anyMatch(line -> line.matches("WARN .*MQTT_SELF_ADRESS.*"));
            assertThat(page(member.adminAddress(), "/status").body()).startsWith(version + "\n");
        }
    }

    @Test
    void unreachableGroupHasItsOwnExitCode() throws Exception {
        String unused = FreePorts.address();

        StartException refused = catchThrowableOfType(
                StartException.class,
                () -> Gateway.start(gateway("lonely", unused, Map.of("MQTT_META_TIMEOUT_MS", "500")))
                        .close());

        assertThat(refused.exitStatus()).isEqualTo(4);
        assertThat(refused).hasMessageContaining("metadata group " + unused);
    }

    @Test
    void folderInUseHasItsOwnExitCode() throws Exception {
        try (MetaMain member = MetaMain.start(alone("member", FreePorts.address()))) {
            StartException refused = catchThrowableOfType(
                    StartException.class,
                    () -> MetaMain.start(alone("member", FreePorts.address())).close());

            assertThat(refused.exitStatus()).isEqualTo(5);
            assertThat(refused)
                    .hasMessage(
                            folder.resolve("member/data/meta").toAbsolutePath() + ": another process uses this folder"
                                    + " (expected: it is stopped, or has its own MQTT_HOME)");
            assertThat(member.adminAddress().getPort()).isPositive();
        }
    }

    @Test
    void portInUseHasItsOwnExitCode() throws Exception {
        String self = FreePorts.address();
        try (MetaMain member = MetaMain.start(alone("member", self))) {
            StartException refused = catchThrowableOfType(
                    StartException.class,
                    () -> MetaMain.start(alone("other", self)).close());

            assertThat(refused.exitStatus()).isEqualTo(3);
            assertThat(refused)
                    .hasMessage("cannot listen on " + self
                            + ": Address already in use (expected: a free port; set MQTT_SELF_ADDRESS)");
            assertThat(member.adminAddress().getPort()).isPositive();
        }
    }

    @Test
    void portOfTheMonitoringPagesInUseIsNamedWithItsSetting() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());
            Map<String, String> same =
                    Map.of("MQTT_SELF_ADDRESS", FreePorts.address(), "MQTT_META_EXPORTER_PORT", port);

            StartException refused = catchThrowableOfType(
                    StartException.class,
                    () -> MetaMain.start(settings("member", same)).close());

            assertThat(refused.exitStatus()).isEqualTo(3);
            assertThat(refused)
                    .hasMessage("cannot listen on 127.0.0.1:" + port
                            + ": Address already in use (expected: a free port; set MQTT_META_EXPORTER_PORT)");
        }
    }

    private MemberSettings alone(String home, String self) {
        return settings(home, Map.of("MQTT_SELF_ADDRESS", self));
    }

    private MemberSettings settings(String home, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(Map.of("MQTT_META_EXPORTER_PORT", "0", "MQTT_CLUSTER_SECRET", SECRET));
        all.putAll(environment);
        return MemberSettings.load(folder.resolve("no-conf"), folder.resolve(home), all);
    }

    private Settings gateway(String home, String group) {
        return gateway(home, group, Map.of());
    }

    private Settings gateway(String home, String group, Map<String, String> environment) {
        Map<String, String> all = TestEnvironment.ofGateway(environment);
        all.putAll(Map.of("MQTT_META_ADDR", group, "MQTT_CS_RPC_PORT", "0"));
        all.putIfAbsent("MQTT_CLUSTER_SECRET", SECRET);
        return Settings.load(folder.resolve("no-conf"), folder.resolve(home), all);
    }

    /** Connects the same client each time. @return whether its session was present */
    private static boolean connect(Gateway gateway) throws MqttException {
        String server = "tcp://127.0.0.1:" + gateway.mqttAddress().getPort();
        try (MqttClient client = new MqttClient(server, "device", new MemoryPersistence())) {
            MqttConnectOptions options = new MqttConnectOptions();
            options.setCleanSession(false);
            boolean present = client.connectWithResult(options).getSessionPresent();
            client.disconnect();
            return present;
        }
    }

    private static HttpResponse<String> page(InetSocketAddress admin, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + admin.getPort() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
