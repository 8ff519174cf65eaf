// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.front;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MovePaceTest {
    @ParameterizedTest
    @CsvSource({"10, 8, 8", "200, 35, 40", "10000, 128, 128"})
    void followsTheRateOfTheGateway(int arrivalsPerSecond, int fewest, int most) {
        MovePace pace = new MovePace(128);

        for (int i = 0; i < 2_000; i++) {
            pace.moved(TimeUnit.SECONDS.toNanos(pace.moves()) / arrivalsPerSecond);
        }

        assertThat(pace.moves()).isBetween(fewest, most);
    }

    /** Each move takes a second, and the stop may take 25. */
    @ParameterizedTest
    @CsvSource({"80, 10, 8", "2500, 26, 100", "12800, 101, 128"})
    void spreadsSlowMovesOverTheStop(int all, int expectedSeconds, int expectedAtATime) {
        MovePace pace = new MovePace(128);
        int seconds = 0;
        int mostAtATime = 0;

        for (int unasked = all; unasked > 0; seconds++) {
            int asked = Math.min(unasked, pace.duringStop(all, 1 - seconds / 25.0, unasked, 0));
            unasked -= asked;
            mostAtATime = Math.max(mostAtATime, asked);
            pace.moved(TimeUnit.SECONDS.toNanos(1));
        }

        assertThat(seconds).isEqualTo(expectedSeconds);
        assertThat(mostAtATime).isEqualTo(expectedAtATime);
    }
}
