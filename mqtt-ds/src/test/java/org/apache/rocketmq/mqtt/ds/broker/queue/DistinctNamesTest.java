// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DistinctNamesTest {

    private static DistinctNames devices(int from, int to) {
        DistinctNames names = new DistinctNames(12);
        for (int i = from; i < to; i++) {
            var _ = names.add("%LMQ%dev%" + i + "%cmd%");
        }
        return names;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 5_000, 9_000, 12_000, 13_000, 20_000, 200_000})
    void estimatesWithinFivePercent(int count) {
        assertThat(devices(0, count).estimate()).isCloseTo(count, withinPercentage(5));
    }

    @Test
    void countsTheNamesOfTwoGatewaysOnce() {
        DistinctNames one = devices(0, 6_000);
        DistinctNames other = devices(3_000, 9_000);
        for (int i = 0; i < other.wordCount(); i++) {
            one.merge(i, other.word(i));
        }
        assertThat(one.estimate()).isEqualTo(devices(0, 9_000).estimate());
        assertThat(one.add("%LMQ%dev%8000%cmd%")).isFalse();
    }

    @Test
    void keepsItsStoredFormat() {
        assertThat(devices(0, 1).word(298)).isEqualTo(1L << 30);
    }
}
