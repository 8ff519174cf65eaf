// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DrainPaceTest {

    private static final Duration MOST = Duration.ofSeconds(10);

    @Test
    void closesFewConnectionsAtTheConfiguredRate() {
        assertThat(DrainPace.batch(5_000, 2_000, MOST)).isEqualTo(200);
        assertThat(DrainPace.batch(5, 1, Duration.ofMinutes(1))).isOne();
    }

    @Test
    void closesManyConnectionsWithinTheTimeout() {
        int batch = DrainPace.batch(100_000, 2_000, MOST);

        assertThat(100_000 / batch * DrainPace.PAUSE_MILLIS).isBetween(7_000L, 7_500L);
    }

    @Test
    void closesAllTogetherWithoutTime() {
        assertThat(DrainPace.batch(1_000, 1, Duration.ofMillis(1))).isEqualTo(1_000);
    }
}
