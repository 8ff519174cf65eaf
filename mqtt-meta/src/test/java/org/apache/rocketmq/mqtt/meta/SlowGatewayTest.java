// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.client.Metadata;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlowGatewayTest {

    /** Never renews a lease. */
    private record WithoutRepetitions(Scheduler timers) implements Scheduler {
        @Override
        public void after(long delayMillis, Runnable task) {
            timers.after(delayMillis, task);
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            return () -> {};
        }
    }

    @Test
    void keepsTheLeaseAtItsOwnMetadata(@TempDir Path directory) throws IOException, InterruptedException {
        MetaSettings settings = MetaSettings.alone(directory)
                .with(new MetaSettings.Timing(Duration.ofDays(1), Duration.ofMillis(500), Duration.ZERO, 100_000));
        CountingMeters meters = new CountingMeters();
        try (ThreadScheduler timers = new ThreadScheduler("test-scheduler");
                Metadata node = Metadata.embedded(settings, "node-1", "", meters, new WithoutRepetitions(timers))) {
            node.start(Duration.ofSeconds(20));
            long joined = counts(node).appliedIndex();

            // the leader looks for dead nodes with four entries in each lease
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> counts(node).appliedIndex() > joined + 6);

            assertThat(counts(node).nodes()).isOne();
            assertThat(meters.count("mqtt_meta_commands", "kind", "JoinNode")).isOne();
            assertThat(node.nodes().isLeaseSure()).isTrue();
        }
    }

    private static Answer.StatusCounts counts(Metadata node) {
        return node.counts().toCompletableFuture().join();
    }
}
