// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.faults;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** Chooses how long faults last. */
final class Durations {
    /** The time-outs, leases and intervals of the gateway and of RocketMQ, in milliseconds. */
    private static final long[] LIMITS = {
        100, 200, 500, 700, 1_000, 1_500, 2_000, 2_500, 3_000, 4_000, 5_000, 8_000, 10_000, 10_000, 15_000, 20_000,
        25_000, 30_000
    };

    /** The same for those that take long to simulate. */
    private static final long[] LONG_LIMITS = {60_000, 60_000, 120_000, 180_000, 600_000};

    private Durations() {}

    /** Most are just below or above a limit. The others also meet limits that are not listed. */
    static Duration random(RandomGenerator random) {
        int choice = random.nextInt(200);
        if (choice < 50) {
            return Duration.ofMillis(1 + random.nextLong(16L << random.nextInt(12)));
        }
        long[] limits = choice == 50 ? LONG_LIMITS : LIMITS;
        long limit = limits[random.nextInt(limits.length)];
        long distance = 1 + random.nextLong(limit / (random.nextBoolean() ? 50 : 4));
        return Duration.ofMillis(random.nextBoolean() ? limit - distance : limit + distance);
    }

    static String text(Duration time) {
        return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString() + " s";
    }
}
