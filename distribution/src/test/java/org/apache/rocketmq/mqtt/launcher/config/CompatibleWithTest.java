// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CompatibleWithTest {

    @ParameterizedTest
    @CsvSource({"2, d44a9946", "3, 9dc8cae3", "4, 2.0.0", "5, 2.1.0", "6, 2.2.0"})
    void formatMeansTheSameAsItsRelease(String format, String release) {
        assertThat(Feature.compatibleWith(read(format))).isEqualTo(Feature.compatibleWith(read(release)));
    }

    @Test
    void format5LacksOnlyFormat6() {
        assertThat(EnumSet.complementOf(EnumSet.copyOf(Feature.compatibleWith(read("5")))))
                .containsExactly(Feature.FORMAT_6);
    }

    @Test
    void newestFormatRestrictsNothing() {
        assertThat(read(Integer.toString(DataFormat.NEWEST))).isEqualTo("none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "a5cdf23", "7", "2.0"})
    void otherValuesAreRefusedWithThePageThatListsThem(String value) {
        assertThatThrownBy(() -> read(value))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("docs/operation/upgrade.md");
    }

    private static String read(String value) {
        return ConfigurationReader.read(Path.of("no-such-folder"), Map.of("MQTT_COMPATIBLE_WITH", value))
                .get(ClusterKeys.COMPATIBLE_WITH);
    }
}
