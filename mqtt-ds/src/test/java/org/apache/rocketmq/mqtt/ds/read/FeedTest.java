// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Follows a feed at a broker that returns 32 entries for a pull, and never answers a held one. */
final class FeedTest {

    private static final String NAME = "%LMQ%~n%a%";

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = new Cluster(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);
    private final List<Long> read = new CopyOnWriteArrayList<>();
    private final AtomicInteger heldPulls = new AtomicInteger();
    private final AtomicInteger gaps = new AtomicInteger();
    private volatile List<Long> entries = List.of(); // their commit-log offsets
    private volatile long firstKept;
    private volatile long start;
    private Feed feed;

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(1_000_000)
                .answers(RequestCode.GET_MAX_OFFSET, request -> end())
                .answers(RequestCode.PULL_MESSAGE, this::pulled);
        done(cluster.start(60_000));
        Feed.Listener listener = new Feed.Listener() {
            @Override
            public void onEntries(QueueAddress of, long first, PullResponse pulled, long logGeneration) {
                pulled.messages().forEach(entry -> read.add(entry.getCommitLogOffset()));
            }

            @Override
            public void onGap() {
                gaps.incrementAndGet();
            }
        };
        feed = new Feed(
                cluster.calls(),
                QueueAddress.ofLightQueue(Objects.requireNonNull(cluster.broker("broker-a")), NAME),
                () -> start,
                listener,
                Contexts.of(cluster.calls(), scheduler, new LmqMeters(meters), cluster.commitLogs()::refresh));
    }

    @AfterEach
    void close() {
        feed.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void readsALongBacklogInItsOrderFromItsStartOn() throws Exception {
        entries = LongStream.range(0, 1_000).map(i -> 100 * i).boxed().toList();
        start = 1_000;

        feed.start();
        done(feed.reach(99_900));

        assertThat(read).isEqualTo(entries.subList(10, 1_000));
    }

    @Test
    void leavesNoGapIfAPullThatWasSentAheadReturnsFewerEntries() throws Exception {
        entries = LongStream.range(0, 200).map(i -> 100 * i).boxed().toList();
        server.answers(RequestCode.PULL_MESSAGE, request -> {
            PullMessageRequestHeader asked = ScriptedQueue.askedBy(request);
            asked.setMaxMsgNums(10);
            return asked.getQueueOffset() == 32
                    ? new ScriptedQueue(entries, 0, List.of(NAME)).pulled(asked)
                    : pulled(request);
        });
        feed.start();

        done(feed.reach(19_900));

        assertThat(read).isEqualTo(entries);
        assertThat(gaps).hasValue(0);
    }

    @Test
    void reachesAMessageOfAnotherQueueOnlyBehindItsEarlierEntries() throws Exception {
        startAndHold();
        entries = List.of(100L, 200L);

        done(feed.reach(300));

        assertThat(read).containsExactly(100L, 200L);
    }

    @Test
    void passesAShownMessageOnlyAfterAPullThatBeganLater() {
        startAndHold();
        entries = List.of(100L, 200L);

        feed.readOn().accept(300);

        await().atMost(20, SECONDS).until(() -> feed.hasPassed(300));
        assertThat(read).containsExactly(100L, 200L);
    }

    @Test
    void leavesOneHeldPullAtTheBroker() throws Exception {
        startAndHold();

        done(feed.reach(100));
        await("the next held pull").atMost(20, SECONDS).until(() -> meters.count("mqtt_pulls", "kind", "gateway") >= 3);
        done(feed.reach(200));

        assertThat(heldPulls).hasValue(1);
    }

    @Test
    void findsAnAnnouncedEntryThatItsHeldPullHasMissed() throws Exception {
        startAndHold();
        entries = List.of(100L);
        CompletableFuture<Long> passed = new CompletableFuture<>();

        feed.await(100, passed::complete);

        assertThat(done(passed)).isEqualTo(100);
        await().atMost(20, SECONDS).until(() -> read.equals(List.of(100L)));
    }

    @Test
    void letsAReaderPullAnEntryThatNeverAppears() throws Exception {
        startAndHold();
        CompletableFuture<Long> passed = new CompletableFuture<>();

        feed.await(100, passed::complete);

        assertThat(done(passed)).isEqualTo(100);
    }

    @Test
    void reportsEntriesThatHaveExpired() throws Exception {
        startAndHold();
        firstKept = 2;
        entries = List.of(100L, 200L, 300L);

        done(feed.reach(300));

        assertThat(read).containsExactly(300L);
        assertThat(gaps).hasValue(1);
    }

    private void startAndHold() {
        feed.start();
        await().atMost(20, SECONDS).until(() -> heldPulls.get() == 1);
    }

    private RemotingCommand end() {
        RemotingCommand answer = RemotingCommand.createResponseCommand(GetMaxOffsetResponseHeader.class);
        answer.setCode(ResponseCode.SUCCESS);
        ((GetMaxOffsetResponseHeader) answer.readCustomHeader()).setOffset((long) entries.size());
        return answer;
    }

    private @Nullable RemotingCommand pulled(RemotingCommand request) {
        PullMessageRequestHeader asked = ScriptedQueue.askedBy(request);
        List<Long> now = entries;
        if (asked.getQueueOffset() == now.size() && asked.getSuspendTimeoutMillis() > 0) {
            heldPulls.incrementAndGet();
            return null;
        }
        asked.setMaxMsgNums(Math.min(32, asked.getMaxMsgNums()));
        return new ScriptedQueue(now, firstKept, List.of(NAME)).pulled(asked);
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
