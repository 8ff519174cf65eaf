// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.model.KnownEntry;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session returns to a queue with five entries, at the log positions 100 to 500. */
final class TailSearchTest {
    private static final String NAME = "%LMQ%t";
    private static final List<Long> ENTRIES = List.of(100L, 200L, 300L, 400L, 500L);

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            new CountingMeters());
    private volatile int mostPerPull = 32;
    private Broker broker;

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100_000)
                .queuesEndAt(ENTRIES.size())
                .answers(RequestCode.PULL_MESSAGE, request -> {
                    PullMessageRequestHeader asked = ScriptedQueue.askedBy(request);
                    asked.setMaxMsgNums(Math.min(mostPerPull, asked.getMaxMsgNums()));
                    return new ScriptedQueue(ENTRIES, 0, List.of(NAME)).pulled(asked);
                });
        done(cluster.start(600_000));
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
        logBeginsAt(0);
    }

    @AfterEach
    void close() {
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void needsNoPullIfTheQueueEndsWithTheKnownEntry() throws Exception {
        assertThat(search(501, new KnownEntry(0, 4, 500))).isEqualTo(new Found(5, 5));
    }

    @Test
    void findsAKnownEntryThatTheSessionHasNotPassed() throws Exception {
        assertThat(search(500, new KnownEntry(0, 4, 500)).offset()).isEqualTo(4);
    }

    @Test
    void doesNotTrustTheOffsetOfAKnownEntryThatHasExpired() throws Exception {
        logBeginsAt(100);

        assertThat(search(51, new KnownEntry(0, 4, 50)).offset()).isZero();
    }

    @Test
    void doesNotTrustTheOffsetOfAKnownEntryFromAnotherLog() throws Exception {
        assertThat(search(51, new KnownEntry(1, 4, 50)).offset()).isZero();
    }

    @Test
    void searchesBeforeThePulledEntriesIfAllAreNew() throws Exception {
        assertThat(search(101, null).offset()).isOne();
    }

    @Test
    void searchesBehindThePulledEntriesIfAllAreOld() throws Exception {
        mostPerPull = 2;

        assertThat(search(401, new KnownEntry(0, 0, 100)).offset()).isEqualTo(4);
    }

    private void logBeginsAt(long position) {
        broker.logStart().reported(cluster.host().nanos(), position);
    }

    private Found search(long position, @Nullable KnownEntry known) throws Exception {
        QueueAddress queue = QueueAddress.ofLightQueue(broker, NAME);
        return done(new TailSearch(cluster.calls(), queue, position, (of, offset, pulled) -> {}, entry -> {}, null)
                .run(known, false, 0));
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
