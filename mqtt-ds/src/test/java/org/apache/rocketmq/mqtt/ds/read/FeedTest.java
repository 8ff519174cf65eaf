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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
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
    private final Cluster cluster = TestClusters.of(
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
    private volatile boolean listenerFails;
    private Broker broker;
    private Feed feed;

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(1_000_000)
                .answers(RequestCode.GET_MAX_OFFSET, request -> end())
                .answers(RequestCode.PULL_MESSAGE, this::pulled);
        done(cluster.start(60_000));
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
        createFeed(scheduler);
    }

    private void createFeed(Scheduler timers) {
        Feed.Listener listener = new Feed.Listener() {
            @Override
            public void onEntries(QueueAddress of, long first, PullResponse pulled, long logGeneration) {
                if (listenerFails) {
                    throw new IllegalStateException("the listener of the test fails");
                }
                pulled.messages().forEach(entry -> read.add(entry.getCommitLogOffset()));
            }

            @Override
            public void onGap() {
                gaps.incrementAndGet();
            }
        };
        QueueReaderContext context =
                Contexts.of(cluster.calls(), timers, new LmqMeters(meters), cluster.commitLogs()::refresh);
        feed = new Feed(cluster.calls(), QueueAddress.ofLightQueue(broker, NAME), () -> start, listener, context);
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

    @Test
    void reportsEntriesThatAPullHasSkipped() throws Exception {
        startAndHold();
        entries = List.of(100L, 200L, 300L);
        server.answers(RequestCode.PULL_MESSAGE, request -> {
            PullMessageRequestHeader asked = ScriptedQueue.askedBy(request);
            asked.setQueueOffset(Math.max(2, asked.getQueueOffset()));
            return new ScriptedQueue(entries, 0, List.of(NAME)).pulled(asked);
        });

        assertThat(done(readWhenReached(300))).containsExactly(300L);
        assertThat(gaps).hasValue(1);
    }

    @Test
    void reportsADeletedFeedAndReadsTheNewOne() throws Exception {
        entries = List.of(100L, 200L);
        feed.start();
        done(feed.reach(200));

        entries = List.of(300L);

        assertThat(done(readWhenReached(300))).containsExactly(100L, 200L, 300L);
        assertThat(gaps).hasValue(1);
    }

    @Test
    void reportsEntriesThatItsListenerCannotHandle() throws Exception {
        listenerFails = true;
        entries = List.of(100L);
        feed.start();

        done(feed.reach(100));

        assertThat(gaps).hasValue(1);
    }

    @Test
    void ignoresTheLateAnswerToAHeldPullThatItHasGivenUp() throws Exception {
        startAndHold();
        entries = List.of(100L, 200L);
        done(feed.reach(200));
        await().atMost(20, SECONDS).until(() -> heldPulls.get() == 2);
        entries = List.of(100L, 200L, 300L);

        server.answerHeldPull(
                request -> new ScriptedQueue(List.of(100L), 0, List.of(NAME)).pulled(ScriptedQueue.askedBy(request)));
        server.answerHeldPull(this::pulledAtOnce);

        await().atMost(20, SECONDS).until(() -> read.contains(300L));
        assertThat(read).containsExactly(100L, 200L, 300L);
    }

    @Test
    void doesNotReachAMessageWithAnAnswerFromBeforeTheCall() throws Exception {
        startAndHold();
        CompletableFuture<CompletionStage<List<Long>>> reached = new CompletableFuture<>();
        server.beforeNextAnswer(RequestCode.PULL_MESSAGE, () -> {
            entries = List.of(100L, 200L);
            reached.complete(readWhenReached(300));
        });

        feed.restart();

        assertThat(done(done(reached))).containsExactly(100L, 200L);
    }

    @Test
    void doesNotReachAMessageBeforeTheEndOfTheFeed() throws Exception {
        startAndHold();
        entries = LongStream.range(0, 40).map(i -> 100 * i).boxed().toList();

        assertThat(done(readWhenReached(10_000))).isEqualTo(entries);
    }

    @Test
    void neitherPausesNorHoldsAPullWhileAReaderWaits() {
        startWithoutTimersAndDuringAPull(() -> {
            var _ = feed.reach(300);
        });

        await().atMost(20, SECONDS).until(() -> feed.hasPassed(300));
    }

    @Test
    void neitherPausesNorHoldsAPullThatAReaderIsGoingToNeed() {
        startWithoutTimersAndDuringAPull(() -> feed.readOn().accept(300));

        await().atMost(20, SECONDS).until(() -> feed.hasPassed(300));
    }

    @Test
    void doesNotPauseWhileSubscribersWait() {
        startWithoutTimersAndDuringAPull(() -> {
            entries = List.of(100L, 200L);
            feed.hurry(200);
        });

        await().atMost(20, SECONDS).until(() -> feed.hasPassed(200));
    }

    @Test
    void endsItsPauseWhenSubscribersWait() {
        DelayedTasks timers = new DelayedTasks();
        createFeed(timers);
        entries = List.of(100L);
        feed.start();
        await("the pause").atMost(20, SECONDS).until(() -> !timers.isEmpty());
        entries = List.of(100L, 200L);

        feed.hurry(200);

        await().atMost(20, SECONDS).until(() -> feed.hasPassed(200));
    }

    @Test
    void findsItsOffsetAgainIfTheLogIsCutDuringAPull() throws Exception {
        entries = List.of(100L, 990_000L);
        feed.start();
        await().atMost(20, SECONDS).until(() -> heldPulls.get() == 1);
        entries = List.of(100L, 990_000L, 990_100L);

        whileTheFeedIsBusy(() -> {
            server.answerHeldPull(this::pulledAtOnce);
            join(cluster.calls().pullLatest(QueueAddress.ofLightQueue(broker, NAME), 0, 1, 0)); // behind that answer
            entries = List.of(100L, 600_000L, 600_100L);
            server.endsAt(600_000);
            join(cluster.commitLogs().refresh(broker));
        });

        await().atMost(20, SECONDS).until(() -> read.contains(600_100L));
        assertThat(read).startsWith(100L, 990_000L).endsWith(600_000L, 600_100L);
    }

    /** Runs a task on this thread as a step of the feed, so that the feed's other steps wait for its end. */
    private void whileTheFeedIsBusy(Runnable task) {
        Thread own = Thread.currentThread();
        AtomicBoolean hasRun = new AtomicBoolean();
        await().pollInSameThread().atMost(60, SECONDS).until(() -> {
            feed.await(-1, passed -> {
                if (Thread.currentThread().equals(own)) {
                    task.run();
                    hasRun.set(true);
                }
            });
            return hasRun.get();
        });
    }

    private static void join(CompletionStage<?> stage) {
        assertThat(stage).succeedsWithin(Duration.ofSeconds(20));
    }

    /** The feed reads one entry, and an event happens while that answer is on its way. A pause would never end. */
    private void startWithoutTimersAndDuringAPull(Runnable event) {
        createFeed(new DelayedTasks());
        startAndHold();
        entries = List.of(100L);
        server.beforeNextAnswer(RequestCode.PULL_MESSAGE, event);
        feed.restart();
    }

    private CompletionStage<List<Long>> readWhenReached(long position) {
        return feed.reach(position).thenApply(reached -> List.copyOf(read));
    }

    private RemotingCommand pulledAtOnce(RemotingCommand request) {
        return new ScriptedQueue(entries, firstKept, List.of(NAME)).pulled(ScriptedQueue.askedBy(request));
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
