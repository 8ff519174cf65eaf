// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;

final class BatchLimitTest {
    private final AtomicLong bytesOfAll = new AtomicLong();
    private final BatchLimit limit = new BatchLimit(bytesOfAll);

    @Test
    void followsTheSpeedOfTheLastBatch() {
        assertThat(limit.hasRoom(BatchLimit.FEWEST)).isFalse();

        limit.onDone(64, 0, MILLISECONDS.toNanos(40));
        assertThat(limit.hasRoom(BatchLimit.MOST - 1)).isTrue();
        assertThat(limit.hasRoom(BatchLimit.MOST)).isFalse();

        limit.onDone(1_000, 0, MILLISECONDS.toNanos(40_000));
        assertThat(limit.hasRoom(BatchLimit.FEWEST - 1)).isTrue();
        assertThat(limit.hasRoom(BatchLimit.FEWEST)).isFalse();
    }

    @Test
    void readersShareTheirMemoryButEachMayFillOneStep() {
        limit.onDone(64, 0, 1);
        BatchLimit other = new BatchLimit(bytesOfAll);
        MessageExt large = new MessageExt();
        large.setStoreSize((int) BatchLimit.MOST_BYTES);

        long bytes = other.take(large);
        assertThat(limit.hasRoom(BatchLimit.FEWEST - 1)).isTrue();
        assertThat(limit.hasRoom(BatchLimit.FEWEST)).isFalse();

        other.onDone(1, bytes, 1);
        assertThat(limit.hasRoom(BatchLimit.FEWEST)).isTrue();
    }
}
