// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.ds.broker.ClusterAccess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BrokerTlsTest {

    @TempDir
    Path home = Path.of("");

    @Test
    void isOffByDefault() {
        assertThat(load(Map.of())).isEqualTo(new ClusterAccess.Tls(false, "", "", ""));
        assertThat(load(Map.of("MQTT_ROCKETMQ_TLS", "true")).isOn()).isTrue();
    }

    @Test
    void relativePathsBeginAtTheHome() throws IOException {
        Path trust = Files.createFile(home.resolve("ca.pem"));
        Path certificate = Files.createFile(home.resolve("gateway.pem"));
        Path key = Files.createFile(home.resolve("gateway.key"));

        assertThat(load(Map.of(
                        "MQTT_ROCKETMQ_TLS", "true",
                        "MQTT_ROCKETMQ_TLS_TRUST", "ca.pem",
                        "MQTT_ROCKETMQ_TLS_CERTIFICATE", certificate.toString(),
                        "MQTT_ROCKETMQ_TLS_KEY", "gateway.key")))
                .isEqualTo(new ClusterAccess.Tls(true, trust.toString(), certificate.toString(), key.toString()));
    }

    @Test
    void missingFileIsAFault() {
        assertThat(faults(Map.of("MQTT_ROCKETMQ_TLS", "true", "MQTT_ROCKETMQ_TLS_TRUST", "ca.pem")))
                .singleElement()
                .asString()
                .isEqualTo("environment: MQTT_ROCKETMQ_TLS_TRUST: " + home.resolve("ca.pem")
                        + " (expected: a file that exists; to create it, see docs/guides/tls.md)");
    }

    @Test
    void certificateNeedsItsKey() throws IOException {
        Files.createFile(home.resolve("gateway.pem"));

        assertThat(faults(Map.of("MQTT_ROCKETMQ_TLS", "true", "MQTT_ROCKETMQ_TLS_CERTIFICATE", "gateway.pem")))
                .singleElement()
                .asString()
                .endsWith("rocketmqTlsKey: not set (expected: a file, because rocketmqTlsCertificate is set)");
    }

    @Test
    void filesWithoutTlsAreAFault() throws IOException {
        Files.createFile(home.resolve("ca.pem"));

        assertThat(faults(Map.of("MQTT_ROCKETMQ_TLS_TRUST", "ca.pem")))
                .singleElement()
                .asString()
                .endsWith("MQTT_ROCKETMQ_TLS_TRUST: ca.pem (expected: not set, or rocketmqTls=true)");
    }

    private List<String> faults(Map<String, String> environment) {
        return TestSettings.faults(() -> load(environment));
    }

    private ClusterAccess.Tls load(Map<String, String> environment) {
        return TestSettings.load(home, environment).store().access().tls();
    }
}
