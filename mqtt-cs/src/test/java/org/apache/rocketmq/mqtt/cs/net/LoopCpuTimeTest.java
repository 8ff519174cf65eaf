// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LoopCpuTimeTest {
    @Test
    void countsEachMillisecondOnceAndKeepsTheRemainders() {
        AtomicLong nanos = new AtomicLong();
        List<Long> added = new ArrayList<>();
        LoopCpuTime time = new LoopCpuTime(nanos::get, added::add);

        for (long total : new long[] {600_000, 1_200_000, -1, 5_100_000}) {
            nanos.set(total);
            time.run();
        }

        assertThat(added).containsExactly(1L, 4L);
    }
}
