// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues.Interest;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A session that has just resumed asks a broker with RocksDB for the ends of its queues. */
final class UnannouncedMessagesTest {

    private static final long LOG_END = 1_000;

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster =
            TestClusters.of(List.of(server.address()), TestSettings.OPEN, metadata, scheduler, meters);
    private final BucketUse buckets = new BucketUse(metadata, "n", new InMemoryRoutes(), null, scheduler);
    private final SubscribedQueues queues = new SubscribedQueues(
            "n",
            true,
            new ReadSettings("dispatch", "notices", Duration.ofSeconds(1), 1 << 20),
            cluster,
            buckets,
            new RecentBursts(),
            filter -> CompletableFuture.completedStage(null),
            QueueReader.Replication.NOT_AWAITED,
            scheduler,
            meters);

    @AfterEach
    void close() {
        queues.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void theEndOfAQueueCountsOnlyBehindAMarker() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .reports(
                        Map.of("commitLogMaxOffset", "" + LOG_END, "bootTimestamp", "1", "brokerVersionDesc", "V5_5_0"),
                        "enableLmq=true\nenableMultiDispatch=true\nstoreType=defaultRocksDB")
                .hasEmptyQueues()
                .answers(
                        RequestCode.QUERY_CONSUME_QUEUE,
                        request -> ScriptedServer.code(ResponseCode.SYSTEM_ERROR, "0@%LMQ%a is not exist!"))
                .storesAt(LOG_END)
                .showsMarkerAt(LOG_END);
        done(cluster.start(60_000));
        Broker broker = Objects.requireNonNull(cluster.broker("broker-a"));
        await().until(() -> !broker.fillsQueuesInOrder() && broker.takesMessages() && broker.hasFirstMark());
        buckets.poll();
        Interest interest = queues.watch(new QueueName("%LMQ%a"), StartPoint.EARLIEST, queue -> {}, Runnable::run);
        done(interest.findUnannounced("broker-a"));

        server.answers(RequestCode.SEND_MESSAGE_V2, request -> ScriptedServer.code(ResponseCode.NO_PERMISSION, "no"));

        assertThatThrownBy(() -> done(interest.findUnannounced("broker-a"))).hasMessageContaining("refuses a marker");
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(20, SECONDS);
    }
}
