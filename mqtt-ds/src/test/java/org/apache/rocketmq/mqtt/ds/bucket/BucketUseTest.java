// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.LaggingRoutes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BucketUseTest {

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final LaggingRoutes runs = new LaggingRoutes(new InMemoryRoutes());
    private final DelayedTasks timers = new DelayedTasks();
    private final BucketUse reader = new BucketUse(metadata, "reader", runs, null, timers);
    private final BucketUse sender = new BucketUse(metadata, "sender", runs, null, timers);

    @BeforeEach
    void announce() {
        runs.run = 1;
        reader.poll();
        sender.poll();
        sender.beginWhen(() -> true);
        timers.run();
        assertThat(reader.isUnused()).isTrue();
        assertThat(sender.mayWrite()).isFalse();
    }

    @Test
    void senderWaitsUntilTheReaderKnows() {
        reader.poll();
        sender.poll();

        assertThat(reader.isUnused()).isFalse();
        assertThat(sender.mayWrite()).isTrue();
    }

    @Test
    void senderWaitsUntilTheLeaseOfASilentReaderHasEnded() {
        runs.hasAllFilters = false;
        assertThat(reader.isUnused()).isFalse();

        runs.haveRunsEnded = true;
        sender.poll();
        assertThat(sender.mayWrite()).isTrue();

        runs.hasAllFilters = true;
        runs.run = 2;
        assertThat(reader.isUnused()).as("in its next run").isFalse();
    }
}
