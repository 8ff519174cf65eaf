// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unchanged {@code conf/} of 2.2.0 starts each kind of process. */
final class FormerConfigurationTest {

    private static final Path FILES = Path.of("src/test/resources/former/conf-of-2.2.0");

    @TempDir
    private Path home;

    @Test
    void setsOnlyWhatAreNowTheDefaults() {
        Map<Key<?>, String> set = ConfigurationReader.read(FILES, Map.of()).texts();

        assertThat(set).hasSize(13).allSatisfy((key, text) -> assertThat(text).isEqualTo(key.fallback()));
    }

    @Test
    void gatewayAcceptsIt() {
        assertThat(Settings.load(FILES, home, Map.of("MQTT_AUTH", "anonymous")).warnings())
                .isEmpty();
    }

    @Test
    void memberAcceptsIt() {
        assertThat(MemberSettings.load(FILES, home, Map.of("MQTT_SELF_ADDRESS", "127.0.0.1:8081"))
                        .warnings())
                .isEmpty();
    }

    @Test
    void frontAcceptsIt() {
        Map<String, String> keys = Map.of(
                "MQTT_FRONT_GATEWAYS", "127.0.0.1:7002", "MQTT_FRONT_SECRET", "the-secret-of-this-test-alone-1234");

        assertThat(FrontProcessSettings.load(FILES, home, keys).warnings()).isEmpty();
    }
}
