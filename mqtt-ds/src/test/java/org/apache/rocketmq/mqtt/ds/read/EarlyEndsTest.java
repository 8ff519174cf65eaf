// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The queue of a returning session has two entries at the early question, and may change before its search. */
final class EarlyEndsTest {
    private static final QueueName QUEUE = new QueueName("%LMQ%t");

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());
    private final CompletableFuture<Void> feedIsRead = new CompletableFuture<>();
    private final List<Long> passedByFeed = new CopyOnWriteArrayList<>();
    private final List<Long> shownEnds = new CopyOnWriteArrayList<>();
    private final EarlyEnds ends = new EarlyEnds(cluster.calls(), this::readFeed, new DelayedTasks());
    private Broker broker;

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address())).endsAt(100_000).queuesEndAt(2);
        done(cluster.start(60_000));
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void theFeedPassesTheLastEntryOnlyIfTheQueueHasNotGrownSinceTheQuestion_MQTT_4_6_0_5() throws Exception {
        ends.ask(QUEUE, broker, null);
        searchFinds(200, 300);
        assertThat(passedByFeed).isEmpty();

        ends.ask(QUEUE, broker, null);
        searchFinds(200);
        assertThat(passedByFeed).containsExactly(200L);
    }

    @Test
    void anEndThatTheSessionKnowsStartsNoPullOfTheFeed() throws Exception {
        ends.ask(QUEUE, broker, new KnownEntry(broker.logGeneration(), 1, 200));

        searchFinds(300);

        assertThat(shownEnds).containsExactly(0L);
        assertThat(feedIsRead).isNotDone();
    }

    @Test
    void theEndOfAFormerLogIsNotUsed() throws Exception {
        ends.ask(QUEUE, broker, null);
        done(feedIsRead);
        server.endsAt(600);
        done(cluster.commitLogs().refresh(broker));

        searchFinds(200);

        assertThat(shownEnds).containsExactly(0L);
    }

    private LongConsumer readFeed(Broker at) {
        feedIsRead.complete(null);
        return passedByFeed::add;
    }

    /** @param positions of the entries from offset 1 on */
    private void searchFinds(long... positions) throws Exception {
        List<MessageExt> entries = new ArrayList<>();
        for (long position : positions) {
            MessageExt entry = new MessageExt();
            entry.setCommitLogOffset(position);
            entries.add(entry);
        }
        long end = 1L + entries.size();
        PullResponse pulled = new PullResponse(PullResponse.Outcome.FOUND, entries, end, 0, end);
        done(ends.take(QUEUE, broker).thenSearch(shownEnd -> {
            shownEnds.add(shownEnd);
            return CompletableFuture.completedStage(new Found(1, end, 101, pulled));
        }));
    }

    private static void done(CompletionStage<?> stage) throws Exception {
        stage.toCompletableFuture().get(20, SECONDS);
    }
}
