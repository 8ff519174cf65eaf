// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.rocketmq.mqtt.launcher.config.EffectiveSettings.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EffectiveSettingsTest {

    private static Settings load(Map<String, String> environment) {
        return TestSettings.load(TestSettings.NO_FILES, environment);
    }

    private static Entry entry(Settings settings, String key) {
        return settings.effective().entries().stream()
                .filter(entry -> entry.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void showsTheNumbersThatZeroStandsFor() {
        Settings settings = load(Map.of());

        Map.of(
                        "nettyWorkerThreadNum", settings.connect().eventLoops(),
                        "maxUnansweredBytesOfNode", settings.connect().maxUnansweredBytesOfNode(),
                        "windowMemoryBytes", Math.max(settings.store().windowMemory(), 32L << 20),
                        "pendingMemoryBytes", Runtime.getRuntime().maxMemory() / 4)
                .forEach((key, used) -> {
                    assertThat(entry(settings, key).value()).isEqualTo(used.toString());
                    assertThat(entry(settings, key).note()).startsWith("in place of 0: ");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "MQTT_WINDOW_MEMORY_BYTES, 100000, windowMemoryBytes, 33554432, 'in place of 100000: the least possible'",
        "MQTT_WEBHOOK_URL, https://example.com, clientEvents, true, 'in place of false: webhookUrl is set'",
        "MQTT_MAX_INFLIGHT, 7, maxInflight, 7,",
        "MQTT_MAX_CONN, 7, maxConn, 7,"
    })
    void notesWhyAnotherValueApplies(String variable, String set, String key, String value, String note) {
        Entry entry = entry(load(Map.of(variable, set)), key);

        assertThat(entry.value()).isEqualTo(value);
        assertThat(entry.note()).isEqualTo(note);
    }

    @Test
    void showsThatAFrontHasThePortsOfASharedConfiguration() {
        Settings settings = load(Map.of(
                "MQTT_FRONT_GATEWAYS", "127.0.0.1:7002",
                "MQTT_FRONT_LINK_PORT", "7002",
                "MQTT_FRONT_SECRET", "the-secret-of-this-test-alone-1234"));

        assertThat(entry(settings, "mqttPort").value()).isEqualTo("off");
        assertThat(entry(settings, "frontLinkAddress").value()).isEqualTo("0.0.0.0");
    }
}
