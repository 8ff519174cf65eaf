// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SpreadTest {
    @Test
    void hasTheMedianOfOddAndEvenCounts() {
        assertThat(Spread.of(List.of(8.0, 1.0, 2.0))).contains(new Spread(1, 2, 8));
        assertThat(Spread.of(List.of(8.0, 1.0, 2.0, 3.0))).contains(new Spread(1, 2.5, 8));
        assertThat(Spread.of(List.of())).isEmpty();
    }

    @Test
    void showsTwoDigits() {
        assertThat(Spread.rounded(0.00312)).isEqualTo("0.0031");
        assertThat(Spread.rounded(1.25)).isEqualTo("1.3");
        assertThat(Spread.rounded(12_345)).isEqualTo("12,000");
        assertThat(Spread.rounded(0.5)).isEqualTo("0.50");
        assertThat(Spread.rounded(5)).isEqualTo("5.0");
        assertThat(Spread.rounded(100)).isEqualTo("100");
    }
}
