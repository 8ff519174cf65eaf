// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.SessionStore.Claim;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CommitTimerTest {

    private static final int INTERVAL_MILLIS = 1_000;

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final CommitTimer timer = new CommitTimer(
            metadata, channel.eventLoop(), TestSettings.defaults().build());

    /** When each session has changed. They are written in this order. */
    private final List<Integer> changedAt = new ArrayList<>();

    /** How many sessions were written together. */
    private final List<Integer> steps = new ArrayList<>();

    private int nowMillis;
    private int written;

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @Test
    void aSteadyLoadIsWrittenInSmallSteps() {
        for (int i = 0; i < 3_000; i++) {
            change(1);
            pass(2);
        }

        assertThat(steps).containsOnly(CommitTimer.MIN_STEP);
    }

    @Test
    void aBroadcastIsSpreadOverTheIntervalBesideASteadyLoad() {
        change(2_000);
        for (int i = 0; i < 1_000; i++) {
            change(1);
            pass(2);
        }

        assertThat(steps).allMatch(step -> step <= 110);
    }

    @Test
    void aFewSessionsShareOneWriteInEachInterval() {
        for (int i = 0; i < 30; i++) {
            change(1);
            pass(100);
        }

        assertThat(steps).containsExactly(10, 10, 10);
    }

    private void change(int sessions) {
        for (int i = 0; i < sessions; i++) {
            Claim claim = metadata.claim(new ClientId("c" + changedAt.size()), false, null)
                    .toCompletableFuture()
                    .join()
                    .claim();
            timer.open(claim, new ChannelOwner(channel), List.of(), fault -> {
                        throw new AssertionError(fault);
                    })
                    .add(new SessionChange.Moved(new QueueName("q"), "b", 1));
            changedAt.add(nowMillis);
        }
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            nowMillis++;
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
            int total = metadata.writes();
            if (total > written) {
                steps.add(total - written);
                written = total;
            }
            if (written < changedAt.size()) {
                assertThat(nowMillis - changedAt.get(written)).as("age").isLessThan(INTERVAL_MILLIS);
            }
        }
    }
}
