// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.config.Settings;
import org.apache.rocketmq.mqtt.launcher.e2e.RestApi;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Starts gateways with plug-ins that were compiled against earlier builds. Their sources and {@code record-plugins.sh}
 * are in {@code distribution/src/test/former}. Each plug-in notes which of its parts the gateway has used.
 */
final class FormerExtensionsTest {

    @ParameterizedTest
    @CsvSource({
        "a5cdf23, Wrapping, sessionStore authenticator scheduler",
        "a5cdf23, Replacing, metadata gateways stalls ports scheduler",
        "d44a9946, Replacing, sessionStore gateways stalls ports scheduler"
    })
    void gatewayUsesThePluginAndAppliesBans(String release, String extension, String parts, @TempDir Path home)
            throws Exception {
        Settings settings = Settings.load(
                home.resolve("conf"), home, TestEnvironment.ofGateway(Map.of("MQTT_EXTENSION", "plugin." + extension)));
        URL jar = Path.of("src/test/resources/former/plugin-of-" + release + ".jar")
                .toUri()
                .toURL();
        try (URLClassLoader plugin = new URLClassLoader(new URL[] {jar}, Gateway.class.getClassLoader());
                Gateway gateway = start(settings, plugin)) {
            connect(gateway, "welcome");
            ban(gateway, home, "banned");

            MqttException refused = catchThrowableOfType(MqttException.class, () -> connect(gateway, "banned"));

            assertThat(refused.getReasonCode()).isEqualTo(MqttException.REASON_CODE_NOT_AUTHORIZED);
            Collection<?> used = (Collection<?>)
                    plugin.loadClass("plugin.Used").getField("PARTS").get(null);
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(List.<Object>copyOf(used)).containsAll(List.of(parts.split(" "))));
        }
    }

    private static Gateway start(Settings settings, ClassLoader plugin) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(plugin);
        try {
            return Gateway.start(settings);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static void ban(Gateway gateway, Path home, String client) throws IOException, InterruptedException {
        assertThat(RestApi.of(gateway, home)
                        .send("PUT", "/bans/client/" + client, "{}")
                        .statusCode())
                .isBetween(200, 201);
    }

    private static void connect(Gateway gateway, String clientId) throws MqttException {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false);
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        try (MqttClient client = new MqttClient(
                "tcp://127.0.0.1:" + gateway.mqttAddress().getPort(), clientId, new MemoryPersistence())) {
            client.connect(options);
            client.disconnect();
        }
    }
}
