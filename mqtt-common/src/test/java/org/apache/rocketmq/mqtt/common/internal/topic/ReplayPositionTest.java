// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.common.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplayPositionTest {
    private static final long NOW = 1_900_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "earliest, 0",
        "latest, 1900000000000",
        "-30s, 1899999970000",
        "-15m, 1899999100000",
        "-2h, 1899992800000",
        "-1d, 1899913600000",
        "-999999999d, 0",
        "0, 0",
        "1800000000, 1800000000000",
        "1800000000123, 1800000000123",
        "1800000000123456, 1800000000123",
        "2027-01-15T08:00:00Z, 1800000000000",
        "2027-01-15T03:00:00-05:00, 1800000000000"
    })
    void readsTimes(String text, long millis) {
        assertThat(ReplayPosition.parse(text, NOW)).isEqualTo(ReplayPosition.since(millis));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "yesterday", "-5", "15m", "2027-01-15", "p", "p1", "p1~", "p1~.2", "p1~b.-2", "p1~%.2"})
    void namesTheFormsItExpects(String text) {
        assertThatThrownBy(() -> ReplayPosition.parse(text, NOW))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: earliest, latest");
    }

    @Test
    void aPositionFitsInOneLevelOfAFilter() {
        ReplayPosition position = ReplayPosition.since(NOW).with("a/+# ~.é", 7).with("b", Long.MAX_VALUE);

        assertThat(position.text()).doesNotContain("/", "+", "#", " ");
        assertThat(ReplayPosition.parse(position.text(), 0)).isEqualTo(position);
        assertThat(ReplayPosition.ofStored(position.stored())).isEqualTo(position);
    }
}
