// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerAdmin.CommitLogEnds;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReplicationWaiterTest {

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final Broker broker = Brokers.named("broker-a");
    private volatile CompletionStage<CommitLogEnds> ends = CompletableFuture.completedStage(new CommitLogEnds(100, 90));
    private final ReplicationWaiter replication = new ReplicationWaiter(asked -> ends, scheduler);

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void completesWhenASlaveHasTheMessage() throws Exception {
        CompletableFuture<Void> message = replication.await(broker).toCompletableFuture();
        assertThat(message).isNotDone();
        ends = CompletableFuture.completedStage(new CommitLogEnds(200, 100));
        message.get(20, SECONDS);
    }

    @Test
    void failsWhenTheMasterIsGone() {
        CompletableFuture<Void> message = replication.await(broker).toCompletableFuture();
        ends = CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no answer"));
        Brokers.remove(broker);
        assertThatThrownBy(() -> message.get(20, SECONDS)).hasMessageContaining("is away");
    }
}
