// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.simulation.faults.Family;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first seeds, and some with rare situations. */
final class SeedsTest {
    /** {@code .ci/run} goes on with the next seeds, in a JVM with the optimizing compiler. */
    private static final int SEEDS = 4;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    /** A queue starts again in a new log generation, while another queue of its session has a later message. */
    @Test
    void keepsTheOrderAcrossQueuesAfterAFailover() {
        List<Family> faults = List.of(Family.FAILOVER, Family.FAILOVER, Family.CRASH, Family.PLANNED, Family.BROKER);

        assertThat(Run.of(Plans.of(870169, null, faults, null, Plans.Start.NEW)).findings())
                .isEmpty();
    }

    /** It holds the duty for delayed messages, and retained messages of a publisher that has moved. */
    @Test
    void aGatewayThatHasSteppedBackLetsNoOtherWaitForItsMessages() {
        assertThat(Run.of(Plans.of(20310119, null, null)).findings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                1005, // a binding is removed while a gateway that has stepped back still tries to store messages
                1007, // a will is due to a gateway that steps back
                1028, // a client has first tried a gateway without the metadata
                1057 // requests of closed clients wait for a queue that their gateway has given up
            })
    void takesOverFromASickHost(long seed) {
        assertThat(Run.of(Plans.of(seed, null, List.of(Family.SICK_HOST))).findings())
                .as("mqtt-simulation/simulate.sh --faults sick_host --seed %d", seed)
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsAllGuarantees(long seed) {
        assertThat(Run.of(Plans.of(seed)).findings())
                .as("mqtt-simulation/simulate.sh --seed %d", seed)
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                31415042, // with waitForSlave, a slave that lags becomes the master
                31415097,
                8710041, // a queue with a bucket is read at a slave that lags
                8710520, // a gateway dies while its new AMQP queue waits for the route
                8710178 // a gateway loses its lease, and another restores its burst with other numbers
            })
    void keepsAllGuaranteesInRareSituations(long seed) {
        assertThat(Run.of(Plans.of(seed, null, null, null, Plans.Start.NEW)).findings())
                .as("mqtt-simulation/simulate.sh --age new --seed %d", seed)
                .isEmpty();
    }
}
