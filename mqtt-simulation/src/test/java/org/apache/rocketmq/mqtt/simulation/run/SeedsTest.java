// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first seeds, without any choice among them. */
final class SeedsTest {
    /** {@code .ci/run} goes on with the next seeds, in a JVM with the optimizing compiler. */
    private static final int SEEDS = 10;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsAllGuarantees(long seed) {
        assertThat(Run.of(Plans.of(seed)).findings())
                .as("mqtt-simulation/simulate.sh --seed %d", seed)
                .isEmpty();
    }
}
