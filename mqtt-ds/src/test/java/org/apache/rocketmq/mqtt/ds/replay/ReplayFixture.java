// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A scripted broker with queues, and the thread of the replays. Timers run when the test says so. */
abstract class ReplayFixture {
    final ScriptedServer server = new ScriptedServer();
    private final CountingMeters meters = new CountingMeters();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    final DelayedTasks timers = new DelayedTasks();
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    /** The commit-log offsets of the messages, by topic. */
    final Map<String, List<Long>> queues = new ConcurrentHashMap<>();

    Broker broker;

    @BeforeEach
    void connect() throws Exception {
        Map<String, String> masters = Map.of("broker-a", server.address());
        server.lists(masters)
                .routes(masters)
                .endsAt(100_000)
                .answers(RequestCode.GET_MAX_OFFSET, this::end)
                .answers(RequestCode.QUERY_CONSUME_QUEUE, this::positions)
                .answers(RequestCode.PULL_MESSAGE, request -> queueOf(request).pulled(ScriptedQueue.askedBy(request)));
        cluster.start(60_000).toCompletableFuture().get(20, SECONDS);
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
        thread.shutdownNow();
    }

    ReplayContext newContext() {
        return new ReplayContext(
                cluster,
                new ParentTopics("default", Set.of(), Set.of(), () -> true),
                new ReplaySettings(1, 1_000, 100, 0),
                MemoryBudget.ofGateway(0, meters),
                () -> 0,
                thread,
                timers,
                meters);
    }

    <T> T onThread(Callable<T> task) throws Exception {
        return thread.submit(task).get(20, SECONDS);
    }

    ScriptedQueue queueOf(RemotingCommand request) {
        return new ScriptedQueue(
                queues.getOrDefault(request.getExtFields().get("topic"), List.of()), 0, List.of("%LMQ%a"));
    }

    private RemotingCommand end(RemotingCommand request) {
        RemotingCommand answer = ScriptedServer.code(ResponseCode.SUCCESS, "");
        answer.addExtField("offset", Integer.toString(queueOf(request).entries().size()));
        return answer;
    }

    private RemotingCommand positions(RemotingCommand request) {
        ScriptedQueue queue = queueOf(request);
        return queue.positions(queue.entries().stream()
                .skip(Long.parseLong(request.getExtFields().get("index")))
                .limit(Long.parseLong(request.getExtFields().get("count")))
                .toList());
    }
}
