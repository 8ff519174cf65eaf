// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.peer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.mqtt.common.internal.topic.LmqNames;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryCluster;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Peers.Service;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.bucket.BucketUse;
import org.apache.rocketmq.mqtt.ds.directory.InterestedNodes;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.read.ArrivalListener.Recipients;
import org.apache.rocketmq.mqtt.ds.read.MissedMessageSweep;
import org.apache.rocketmq.mqtt.ds.read.ReadSettings;
import org.apache.rocketmq.mqtt.ds.read.SubscribedQueues;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a gateway tells another one before it sends a message to a broker, and after the answer. */
final class RecipientsTest {

    private static final TopicFilter FILTER = new TopicFilter("a/+");
    private static final QueueName QUEUE = LmqNames.of(FILTER);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final InMemoryRoutes routes = new InMemoryRoutes();
    private final InMemoryMetadata metadata = new InMemoryMetadata(routes);
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster =
            TestClusters.of(List.of(server.address()), TestSettings.OPEN, metadata, scheduler, meters);
    private final SubscribedQueues queues = new SubscribedQueues(
            "own",
            true,
            new ReadSettings("dispatch", "notices", Duration.ofSeconds(1), 1 << 20),
            cluster,
            new BucketUse(metadata, "own", new InMemoryRoutes(), null, scheduler),
            new RecentBursts(),
            filter -> CompletableFuture.completedStage(null),
            QueueReader.Replication.NOT_AWAITED,
            scheduler,
            meters);
    private final InMemoryCluster gateways = new InMemoryCluster();
    private final InMemoryCluster.Member own = gateways.join("own");
    private final List<ArrivalNotice> sent = new CopyOnWriteArrayList<>();
    private final ArrivalExchange exchange = new ArrivalExchange(
            own,
            own,
            new InterestedNodes(routes),
            queues,
            new MissedMessageSweep(queues, cluster, scheduler, meters),
            cluster,
            (node, at, notices) -> new CompletableFuture<>(),
            true,
            scheduler,
            meters);
    private final Broker broker = Brokers.named("broker-a");

    @BeforeEach
    void start() {
        gateways.join("other").serve(Service.MESSAGES, (node, request) -> {
            sent.addAll(MessageNotices.decode(request).notices());
            return CompletableFuture.completedStage(Payload.EMPTY);
        });
        exchange.start();
        routes.listen(exchange);
    }

    @AfterEach
    void close() {
        queues.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void aMessageNamesTheFeedOfASubscriber() {
        routes.addElsewhere(FILTER, "other");
        Recipients to = exchange.recipientsOf(List.of(QUEUE), broker);
        exchange.onStored(QUEUE, broker, 7, null, to);
        assertThat(to.feeds()).containsExactly(LmqNames.ofNodeQueue("other").value());
        assertThat(sent).containsExactly(new ArrivalNotice(QUEUE, "broker-a", 7).inFeed());
    }

    @Test
    void aGatewayThatSubscribesDuringTheSendIsNotified() {
        Recipients to = exchange.recipientsOf(List.of(QUEUE), broker);
        routes.addElsewhere(FILTER, "other");
        exchange.onStored(QUEUE, broker, 7, null, to);
        assertThat(sent).containsExactly(new ArrivalNotice(QUEUE, "broker-a", 7));
    }

    @Test
    void aNoticeMovesTheKnownEndOfTheLogBehindItsMessage() throws Exception {
        server.lists(Map.of("broker-a", server.address())).endsAt(100);
        cluster.start(600_000).toCompletableFuture().get(20, SECONDS);

        exchange.receive("other", () -> new MessageNotices(1, List.of(new ArrivalNotice(QUEUE, "broker-a", 700))));

        assertThat(queues.recentPoint().at("broker-a")).isGreaterThan(700);
    }

    @Test
    void aGatewayLearnsBeforeTheSendThatItsFeedIsLeftOut() {
        routes.addElsewhere(FILTER, "other");
        Brokers.reachQuota(broker);
        assertThat(exchange.recipientsOf(List.of(QUEUE), broker).feeds()).isEmpty();
        assertThat(sent).containsExactly(ArrivalNotice.signal(ArrivalNotice.FEED_LEFT_OUT, "broker-a"));
    }
}
