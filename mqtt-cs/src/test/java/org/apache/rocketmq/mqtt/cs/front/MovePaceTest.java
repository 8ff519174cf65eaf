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
}
