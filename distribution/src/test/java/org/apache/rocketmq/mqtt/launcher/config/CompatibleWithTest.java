// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CompatibleWithTest {

    @ParameterizedTest
    @CsvSource({"6, true", "2.2.0, true", "none, false", "NONE, false"})
    void format6KeepsTheWayBack(String value, boolean keepsWayBack) {
        assertThat(read(value).metadata().keepsWayBack()).isEqualTo(keepsWayBack);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2", "d44a9946", "3", "4", "5", "2.1.0", "7", "2.0"})
    void otherValuesAreRefusedWithThePageThatHasTheSteps(String value) {
        assertThatThrownBy(() -> read(value))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("none, 6 or 2.2.0")
                .hasMessageContaining("docs/operation/upgrade.md");
    }

    private static Settings read(String value) {
        return TestSettings.load(Path.of("."), Map.of("MQTT_COMPATIBLE_WITH", value));
    }
}
