// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.port.Bookmarks;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.backend.topic.AgreedStartPoints;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedLevels;
import org.apache.rocketmq.mqtt.ds.backend.topic.SubscribedTopics;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.body.TopicList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Forgetting of topics without subscriptions, and failed saves. The name server answers no request for queues. */
final class ShardReaderTest {

    private static final String CHECKPOINT = "feed/routed/t/broker-a/0";

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());
    private final ConditionalBookmarks bookmarks = new ConditionalBookmarks();
    private final AgreedStartPoints starts = new AgreedStartPoints(bookmarks);
    private final CountingMeters meters = new CountingMeters();
    private final Never scheduler = new Never();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster =
            TestClusters.of(List.of(server.address()), TestSettings.OPEN, bookmarks, scheduler, meters);
    private final SubscribedTopics subscribed =
            new SubscribedTopics(RoutedMessageHandler.NAME, cluster, starts, Runnable::run);
    private Runnable whileFound = () -> {};

    private final SubscribedLevels levels = new SubscribedLevels(
            topic -> false,
            topic -> CompletableFuture.completedStage(false),
            new SubscribedLevels.Listener() {
                @Override
                public void subscribed(String topic, boolean isLate) {
                    whileFound.run();
                }

                @Override
                public void unsubscribed(String level) {}
            },
            () -> 0);

    @AfterEach
    void close() {
        cluster.close();
        server.close();
    }

    @Test
    void keepsTheCheckpointsOfASubscribedTopicThatIsNotListed() {
        levels.add("t");
        begun().forgetUnsubscribed();
        assertThat(saved()).containsEntry(CHECKPOINT, 7L);
        assertThat(levels.demandOf("t")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"10, 20", "20, 10"})
    void aNewTopicIsReadFromTheEarlierOfItsOwnStartAndThatOfItsNamespace(long own, long ofNamespace) {
        ShardReader reader = begun();
        levels.add("new");
        reader.routed.readNamespace(
                AgreedStartPoints.allBeside("new"),
                new TopicStart(new StartPoint(Map.of("broker-a", ofNamespace)), false));
        reader.routed.onTopics(Set.of("new"));

        subscribed.add("new", new StartPoint(Map.of("broker-a", own)));
        reader.subscribed("new");

        assertThat(reader.routed.startOf("new"))
                .extracting(start -> start.from().marks())
                .isEqualTo(Map.of("broker-a", 10L));
    }

    @Test
    void aTopicIsReadForItsNamespaceWhenItsOwnSubscriptionEndsWithoutAStart() throws Exception {
        list("new");
        ShardReader reader = begun();
        levels.add("new");
        reader.routed.readNamespace(AgreedStartPoints.allBeside("new"), new TopicStart(StartPoint.EARLIEST, false));
        reader.discoverTopics();
        assertThat(reader.routed.topics()).isEmpty();

        levels.remove("new");
        reader.unsubscribed("new");

        assertThat(reader.routed.topics()).containsExactly("new");
    }

    @Test
    void aReaderAwaitsTheHandlerOfATopicThatIsJustBeingFound() throws Exception {
        ShardReader reader = begun();
        levels.add("new");

        assertThat(whileFinding("new", () -> reader.awaitsHandler("new", handler -> false)))
                .isTrue();
    }

    @Test
    void keepsTheCheckpointsOfATopicThatIsJustBeingFound() throws Exception {
        ShardReader reader = begun();
        levels.add("t");

        Map<String, Long> saved = whileFinding("t", () -> {
            reader.forgetUnsubscribed();
            return saved();
        });

        assertThat(saved).containsEntry(CHECKPOINT, 7L);
    }

    /** Another thread begins a task when the level has stopped waiting, and has no demand yet. */
    private <T> T whileFinding(String topic, Callable<T> task) throws Exception {
        FutureTask<T> result = new FutureTask<>(task);
        Thread asking = new Thread(result, "test-reader");
        whileFound = () -> {
            asking.start();
            await().atMost(20, TimeUnit.SECONDS).until(() -> asking.getState() == Thread.State.BLOCKED);
        };
        levels.onTopics(Set.of(topic));
        return result.get(20, TimeUnit.SECONDS);
    }

    private void list(String topic) throws Exception {
        TopicList list = new TopicList();
        list.setTopicList(Set.of(topic));
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100)
                .answers(RequestCode.GET_TOPICS_BY_CLUSTER, request -> {
                    RemotingCommand response = ScriptedServer.code(ResponseCode.SUCCESS, "");
                    response.setBody(list.encode());
                    return response;
                });
        cluster.start(60_000)
                .thenCompose(started -> cluster.routes().topics())
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    @Test
    void deletesTheEntriesOfATopicWithoutSubscriptions() {
        ShardReader reader = begun();
        reader.forgetUnsubscribed();
        assertThat(saved()).isEmpty();
        assertThat(reader.routed.topics()).isEmpty();
        assertThat(reader.end().toCompletableFuture()).isCompleted();
    }

    @Test
    void continuesToReadATopicWhoseEntriesAreInUse() {
        ShardReader reader = begun();
        bookmarks.answer = CompletableFuture.completedFuture(false);
        reader.forgetUnsubscribed();
        assertThat(reader.routed.topics())
                .as("later subscribers must not receive old messages")
                .containsExactly("t");
        reader.save();
        assertThat(saved()).containsEntry(CHECKPOINT, 7L);
        assertThat(reader.end().toCompletableFuture()).isCompleted();
        assertThat(reader.routed.topics()).isEmpty();
    }

    @Test
    void endsAfterAllDeletionsAreDone() {
        ShardReader reader = begun();
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        bookmarks.answer = slow;
        reader.forgetUnsubscribed();
        CompletableFuture<Void> end = reader.end().toCompletableFuture();
        assertThat(end).as("the deletion would affect the next reader").isNotDone();
        slow.complete(false);
        assertThat(end).isCompleted();
        assertThat(saved()).containsEntry(CHECKPOINT, 7L);
    }

    @Test
    void storesNoCheckpointWhileAnotherGatewayMayHaveTheShard() {
        ShardCheckpoints checkpoints = new ShardCheckpoints();
        Checkpoint read = new Checkpoint();
        read.next = 7;
        checkpoints.restore(Map.of(CHECKPOINT, read));
        FakeAssignment assignment = new FakeAssignment();
        assignment.sure = false;
        List<String> duties = new ArrayList<>();
        bookmarks.onSave = duties::add;
        CheckpointSaver saver = new CheckpointSaver(
                checkpoints,
                assignment,
                "feed/0",
                bookmarks,
                cluster.safeEnds(),
                Runnable::run,
                new LogThrottle(System::nanoTime));

        saver.save();
        assertThat(duties).isEmpty();

        assignment.sure = true;
        saver.save();
        assertThat(duties).containsExactly("feed/0");
    }

    @Test
    void logsAnOutageOfTheMetadataOnceAMinuteForAllShards() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>(); // other tests log at the same time
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(CheckpointSaver.class);
        logger.addAppender(lines);
        try {
            AtomicLong clock = new AtomicLong();
            LogThrottle warnings = new LogThrottle(clock::get);
            bookmarks.isAway = true;
            for (int shard = 0; shard < 5; shard++) {
                clock.set(TimeUnit.SECONDS.toNanos(shard * 15L));
                ShardCheckpoints checkpoints = new ShardCheckpoints();
                Checkpoint read = new Checkpoint();
                read.next = 7;
                checkpoints.restore(Map.of(CHECKPOINT, read));
                new CheckpointSaver(
                                checkpoints,
                                new FakeAssignment(),
                                "away/" + shard,
                                bookmarks,
                                cluster.safeEnds(),
                                Runnable::run,
                                warnings)
                        .save();
                assertThat(checkpoints.unsaved()).containsEntry(CHECKPOINT, 7L);
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(line -> String.valueOf(line.getArgumentArray()[0]))
                .filteredOn(duty -> duty.startsWith("away/"))
                .containsExactly("away/0", "away/4");
    }

    private ShardReader begun() {
        starts.agree("routed", "t", new StartPoint(Map.of("broker-a", 5L)))
                .toCompletableFuture()
                .join();
        metadata.saveIf(Map.of(), Map.of(CHECKPOINT, 7L)).toCompletableFuture().join();
        BackendContext.PullTerms pullTerms = new BackendContext.PullTerms(
                1_000,
                meters.counter("pulls"),
                meters.counter("failures"),
                meters.counter("skipped"),
                meters.counter("expired"),
                new LogThrottle(System::nanoTime),
                new AtomicLong());
        BackendContext context = new BackendContext(
                cluster,
                levels,
                bookmarks,
                scheduler,
                Runnable::run,
                subscribed,
                starts,
                topic -> true,
                topic -> true,
                new NoHandler("routed"),
                new NoHandler("peers"),
                pullTerms);
        ShardReader reader = new ShardReader(
                context, new TopicStart(StartPoint.EARLIEST, false), "feed/0", topic -> true, () -> true);
        reader.begin();
        return reader;
    }

    private Map<String, Long> saved() {
        return metadata.load("feed/").toCompletableFuture().join();
    }

    /** The test decides whether conditional writes succeed. */
    private final class ConditionalBookmarks implements Bookmarks {
        private CompletableFuture<Boolean> answer = CompletableFuture.completedFuture(true);
        private boolean isAway;
        private Consumer<String> onSave = duty -> {};

        @Override
        public CompletionStage<Map<String, Long>> load(String prefix) {
            return metadata.load(prefix);
        }

        @Override
        public CompletionStage<Void> save(String duty, Map<String, Long> entries) {
            onSave.accept(duty);
            return isAway
                    ? CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no majority"))
                    : metadata.save(duty, entries);
        }

        @Override
        public CompletionStage<Boolean> saveIf(Map<String, Long> expected, Map<String, Long> entries) {
            return answer.thenCompose(
                    is -> is ? metadata.saveIf(expected, entries) : CompletableFuture.completedStage(false));
        }
    }

    private record NoHandler(String name) implements BackendMessageHandler {
        @Override
        public PullFilter filter() {
            return PullFilter.ALL;
        }

        @Override
        public QueueHandler begin(Broker broker, ShardAssignment assignment) {
            return (stored, again) -> CompletableFuture.completedStage(null);
        }
    }

    private static final class Never implements Scheduler {
        @Override
        public void after(long delayMillis, Runnable task) {
            // these tests never retry
        }

        @Override
        public RepeatingTask every(long pauseMillis, Runnable task) {
            return () -> {};
        }
    }
}
