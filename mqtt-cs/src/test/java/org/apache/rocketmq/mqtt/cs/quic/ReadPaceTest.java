// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ReadPaceTest {
    private static final long ROUND_TRIP = 1_000;

    private final AtomicLong clock = new AtomicLong();
    private final ReadPace pace = new ReadPace(clock::get, () -> ROUND_TRIP);

    @Test
    void noTwoRoundTripsCarryHalfOfTheLargestWindow() {
        Random random = new Random(1);
        TreeMap<Long, Integer> reads = new TreeMap<>();
        for (int i = 0; i < 5_000; i++) {
            long now = clock.addAndGet(random.nextInt(20) == 0 ? random.nextInt(3_000) : 0);
            int bytes = 1 + random.nextInt(ReadPace.MAX_READ_BYTES);
            reads.merge(now, bytes, Integer::sum);
            clock.addAndGet(pace.delayAfter(bytes));

            assertThat(reads.tailMap(now - 2 * ROUND_TRIP, false).values().stream()
                            .mapToInt(each -> each)
                            .sum())
                    .isLessThan(128 << 10);
        }
    }

    @Test
    void doesNotDelayASlowerClient() {
        for (int i = 0; i < 100; i++) {
            clock.addAndGet(ROUND_TRIP / 2);
            assertThat(pace.delayAfter(ReadPace.MAX_READ_BYTES)).isZero();
        }
    }
}
