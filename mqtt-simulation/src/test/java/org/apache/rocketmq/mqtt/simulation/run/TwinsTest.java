// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.port.internal.Feature;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first seeds whose clusters can have tenants, with twins of their clients. */
final class TwinsTest {
    static LongStream seeds() {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> Plans.of(seed).variant().features().contains(Feature.FLEETS))
                .limit(Integer.getInteger("seeds", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bothTenantsKeepAllGuarantees(long seed) {
        Plan<Variant> plan = Plans.of(seed);
        Outcome outcome = Run.of(new Plan<>(seed, Twins.addTo(plan.variant()), plan.steps()));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get(Twins.DELIVERIES)).isPositive();
    }
}
