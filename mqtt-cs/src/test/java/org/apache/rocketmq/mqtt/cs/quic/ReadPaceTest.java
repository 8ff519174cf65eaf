// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.quic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadPaceTest {
    private static final long ROUND_TRIP = 1_000;

    private final AtomicLong clock = new AtomicLong();
    private final Semaphore spare = new Semaphore(0);
    private final ReadPace pace = new ReadPace(clock::get, () -> ROUND_TRIP, spare);

    @ParameterizedTest
    @CsvSource({"0, 256", "1000, 1024", "100000, 8192"})
    void twoRoundTripsCarryLessThanHalfOfTheWindowThatCanBeSpared(int spareKilobytes, int windowKilobytes) {
        spare.release(spareKilobytes << 10);
        int most = 0;
        Random random = new Random(1);
        TreeMap<Long, Integer> reads = new TreeMap<>();
        for (int i = 0; i < 10_000; i++) {
            long now = clock.addAndGet(random.nextInt(windowKilobytes / 8) == 0 ? random.nextInt(3_000) : 0);
            int bytes = 1 + random.nextInt(ReadPace.MAX_READ_BYTES);
            reads.merge(now, bytes, Integer::sum);
            clock.addAndGet(pace.delayAfter(bytes));

            most = Math.max(
                    most,
                    reads.tailMap(now - 2 * ROUND_TRIP, false).values().stream()
                            .mapToInt(each -> each)
                            .sum());
        }
        pace.close();

        assertThat(most >> 10).isBetween(windowKilobytes / 5, windowKilobytes / 2 - 1);
        assertThat(spare.availablePermits()).isEqualTo(spareKilobytes << 10);
    }

    @Test
    void neitherDelaysASlowerClientNorGivesItALargerWindow() {
        spare.release(1 << 20);
        for (int i = 0; i < 100; i++) {
            clock.addAndGet(ROUND_TRIP / 2);
            assertThat(pace.delayAfter(ReadPace.MAX_READ_BYTES)).isZero();
        }
        assertThat(spare.availablePermits()).isEqualTo(1 << 20);
    }
}
