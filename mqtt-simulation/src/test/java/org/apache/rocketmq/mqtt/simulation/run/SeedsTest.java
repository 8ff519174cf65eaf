// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first seeds, and some with rare situations. */
final class SeedsTest {
    /** {@code .ci/run} goes on with the next seeds, in a JVM with the optimizing compiler. */
    private static final int SEEDS = 10;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @ValueSource(longs = {31415042, 31415097}) // with waitForSlave, a slave that lags becomes the master
    void keepsAllGuarantees(long seed) {
        assertThat(Run.of(Plans.of(seed)).findings())
                .as("mqtt-simulation/simulate.sh --seed %d", seed)
                .isEmpty();
    }
}
