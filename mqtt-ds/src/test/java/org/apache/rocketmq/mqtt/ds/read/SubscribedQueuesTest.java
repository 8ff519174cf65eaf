// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Source;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages for which a subscriber gets no notice. */
final class SubscribedQueuesTest {
    private static final QueueName QUEUE = new QueueName("%LMQ%a");

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    private final SubscribedQueues queues = new SubscribedQueues(
            "n",
            false,
            new ReadSettings("dispatch", "notices", Duration.ofSeconds(1), 1 << 20),
            cluster,
            Buckets.unused(),
            new RecentBursts(),
            filter -> CompletableFuture.completedStage(null),
            QueueReader.Replication.NOT_AWAITED,
            scheduler,
            meters);
    private volatile List<Long> entries = List.of(); // their commit-log offsets
    private Broker broker;

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(1_000)
                .answers(RequestCode.GET_MAX_OFFSET, request -> {
                    RemotingCommand end = ScriptedServer.code(ResponseCode.SUCCESS, "");
                    end.addExtField(
                            "offset", Integer.toString(entriesFor(request).size()));
                    return end;
                })
                .answers(
                        RequestCode.PULL_MESSAGE,
                        request -> new ScriptedQueue(entriesFor(request), 0, List.of(QUEUE.value()))
                                .pulled(ScriptedQueue.askedBy(request)));
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
    }

    @AfterEach
    void close() {
        queues.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void aSubscriberLearnsOfAMessageThatArrivedBeforeItJoined() {
        arrive(QUEUE);

        try (Interest interest = watch()) {
            assertThat(interest.expectsMessages(broker.name())).isTrue();
        }
    }

    @Test
    void aSubscriberGetsACheckIfSuchAnArrivalMayBeForgotten() {
        arrive(QUEUE);
        for (int i = 0; i < 5_000; i++) {
            arrive(new QueueName("%LMQ%" + i));
        }

        try (Interest interest = watch()) {
            assertThat(interest.expectsMessages(broker.name())).isFalse();
            assertThat(queues.all()).singleElement().matches(queue -> queue.checks.areDue());
        }
    }

    @Test
    void aResumedSubscriberGetsWhatItsReaderLackedWhenTheMasterIsBack() {
        entries = List.of(900L);
        try (Interest interest = queues.resume(QUEUE, StartPoint.EARLIEST, Map.of(), queue -> {}, Runnable::run)) {
            SharedQueueReader reader = awaitRead(interest);
            entries = List.of(900L, 950L);

            queues.onAvailable(broker);

            await().atMost(20, SECONDS).until(() -> reader.window.end() == 2);
        }
    }

    @Test
    void aReaderFindsItsPlaceInTheNewLogWithoutANotice() throws Exception {
        entries = List.of(900L);
        arrive(QUEUE);
        try (Interest interest = watch()) {
            SharedQueueReader reader = awaitRead(interest);
            entries = List.of(100L, 200L);
            server.endsAt(300);
            cluster.commitLogs().refresh(broker).toCompletableFuture().get(20, SECONDS);

            queues.onLoss(broker);

            await().atMost(20, SECONDS).until(() -> reader.window.end() == 2);
        }
    }

    private SharedQueueReader awaitRead(Interest interest) {
        await().atMost(20, SECONDS).until(() -> interest.knownEntry(broker.name()) != null);
        SubscribedQueue queue = queues.all().iterator().next();
        await().atMost(20, SECONDS).until(() -> queue.readers().containsKey(broker));
        SharedQueueReader reader = Objects.requireNonNull(queue.readers().get(broker));
        await().atMost(20, SECONDS).until(() -> reader.window.end() == 1 && reader.countSweep(1) >= 0);
        return reader;
    }

    /** The feed is empty. */
    private List<Long> entriesFor(RemotingCommand request) {
        return QUEUE.value().equals(request.getExtFields().get("topic")) ? entries : List.of();
    }

    private void arrive(QueueName queue) {
        queues.onArrival(queue, broker, 900, null, Source.PEER, false);
    }

    private Interest watch() {
        return queues.watch(QUEUE, StartPoint.EARLIEST.with(broker.name(), 800), queue -> {}, Runnable::run);
    }
}
