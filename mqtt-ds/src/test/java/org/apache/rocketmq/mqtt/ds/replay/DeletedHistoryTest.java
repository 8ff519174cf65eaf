// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.Test;

final class DeletedHistoryTest {
    private static final TopicFilter TOPICS = new TopicFilter("a/#");

    private final Broker broker = Brokers.named("broker-a");
    private final CountingMeters meters = new CountingMeters();
    private final DelayedTasks tasks = new DelayedTasks();
    private long logStart = 1_000;
    private int requests;
    private final DeletedHistory deleted = new DeletedHistory(
            asked -> {
                requests++;
                return CompletableFuture.completedStage(logStart);
            },
            tasks::after,
            meters,
            System::nanoTime);

    @Test
    void countsOnlyPositionsBeforeTheStartOfTheLogWithOneRequest() {
        deleted.check(broker, TOPICS, 999);
        deleted.check(broker, TOPICS, 1_000);
        tasks.run();

        assertThat(meters.count("mqtt_replay_gaps")).isOne();
        assertThat(requests).isOne();
    }

    @Test
    void noticesALaterDeletion() {
        deleted.check(broker, TOPICS, 1_500);
        tasks.run();
        logStart = 2_000;
        deleted.check(broker, TOPICS, 1_600);
        tasks.run();

        assertThat(meters.count("mqtt_replay_gaps")).isOne();
    }
}
