// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.LightQueues.QueueListener;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.TestSettings;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerListener;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.ScriptedServer;
import org.apache.rocketmq.mqtt.ds.broker.TestClusters;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.Buckets;
import org.apache.rocketmq.mqtt.ds.fetch.LateCopies;
import org.apache.rocketmq.mqtt.ds.fetch.LmqMeters;
import org.apache.rocketmq.mqtt.ds.fetch.OtherQueues;
import org.apache.rocketmq.mqtt.ds.fetch.QueueReader;
import org.apache.rocketmq.mqtt.ds.fetch.RecentBursts;
import org.apache.rocketmq.mqtt.ds.fetch.ScriptedQueue;
import org.apache.rocketmq.mqtt.ds.format.MessageCodec;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.GetMaxOffsetResponseHeader;
import org.apache.rocketmq.remoting.protocol.header.PullMessageRequestHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads from a broker that loses messages, or stores one during a check. */
final class SharedQueueReaderTest {

    private static final QueueName QUEUE = new QueueName("%LMQ%t");

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler");
    private final CountingMeters meters = new CountingMeters();
    private final ScriptedServer server = new ScriptedServer();
    private final Cluster cluster = TestClusters.of(
            List.of(server.address()),
            TestSettings.OPEN,
            new InMemoryMetadata(new InMemoryRoutes()),
            scheduler,
            meters);

    private volatile List<Long> queue = List.of(); // commit-log offsets of its messages
    private volatile long firstKept;
    private Broker broker;
    private QueueReader calls;
    private QueueReaderContext context;
    private SharedQueueReader reader;
    private final SubscribedQueue subscribed = new SubscribedQueue(QUEUE, (queue, at, start) -> reader);

    @BeforeEach
    void connect() throws Exception {
        server.lists(Map.of("broker-a", server.address()))
                .endsAt(100_000)
                .answers(RequestCode.GET_MAX_OFFSET, this::end)
                .answers(RequestCode.PULL_MESSAGE, this::pulled);
        done(cluster.start(60_000));
        broker = Objects.requireNonNull(cluster.broker("broker-a"));
        LmqMeters lmqMeters = new LmqMeters(meters);
        calls = new QueueReader(
                cluster.calls(),
                Buckets.ownQueue(cluster.calls(), broker, QUEUE),
                lmqMeters,
                new RecentBursts(),
                new LateCopies(),
                QueueReader.Replication.NOT_AWAITED);
        context = Contexts.of(cluster.calls(), scheduler, lmqMeters, cluster.commitLogs()::refresh);
        reader = new SharedQueueReader(subscribed, calls, 0, context);
    }

    @AfterEach
    void close() {
        reader.close();
        cluster.close();
        server.close();
        scheduler.close();
    }

    @Test
    void waitsWithItsPullWhileTheBrokerIsBusyWithOthers() {
        CompletableFuture<Void> others = new CompletableFuture<>();
        while (!broker.queuePulls().hasWaiting()) {
            var _ = broker.queuePulls().run(() -> others);
        }
        queue = List.of(100L, 200L, 300L); // more than the search brings

        reader.check();
        await().atMost(20, SECONDS).until(() -> reader.window.start() != null);
        assertThat(meters.count("mqtt_pulls", "kind", "tail")).isZero();

        others.complete(null);
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 3);
        assertThat(meters.count("mqtt_pulls", "kind", "tail")).isPositive();
    }

    @Test
    void tellsOtherQueuesOfAMessageOfQos2AlthoughALaterOneIsAnnounced() {
        Message once = new Message(new TopicName("t"), Payload.EMPTY, Qos.EXACTLY_ONCE, false, null);
        ScriptedQueue both = new ScriptedQueue(
                List.of(100L, 200L), 0, List.of(QUEUE.value(), "%LMQ%#"), Map.of(0, MessageCodec.encode(once, "a")));
        queue = both.entries();
        server.answers(RequestCode.PULL_MESSAGE, request -> both.pulled(ScriptedQueue.askedBy(request)));
        List<Long> told = new CopyOnWriteArrayList<>();
        OtherQueues others = (other, at, position) -> told.add(position);
        reader = new SharedQueueReader(
                subscribed,
                calls,
                0,
                Contexts.of(cluster.calls(), scheduler, context.meters(), context.refresh(), others));

        reader.onArrival(200, null, null);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 2);
        assertThat(told).containsExactly(100L);
    }

    @Test
    void readsAllMessagesOfABrokerWithANewDisk() throws Exception {
        cluster.listen(restartingTheReader());
        readThreeMessages();
        replaceThemBySix();
        await().atMost(20, SECONDS).until(() -> reader.view.window().generation() == 1);
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 6);
    }

    @Test
    void lostEntriesThatWaitedForTheFeedStartNoFurtherLogGeneration() throws Exception {
        CompletableFuture<Long> awaited = new CompletableFuture<>();
        CompletableFuture<Void> feed = new CompletableFuture<>();
        QueueReaderContext withLateFeed = Contexts.of(
                cluster.calls(), scheduler, context.meters(), context.refresh(), context.otherQueues(), (at, last) -> {
                    awaited.complete(last);
                    return feed;
                });
        reader = new SharedQueueReader(subscribed, calls, 0, withLateFeed);
        cluster.listen(restartingTheReader());
        queue = List.of(99_000L, 99_100L, 99_200L);
        reader.check();
        assertThat(done(awaited)).isEqualTo(99_200);

        replaceThemBySix();
        feed.complete(null);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 6);
        done(cluster.commitLogs().refresh(broker));
        assertThat(broker.logGeneration()).isEqualTo(1);
        assertThat(broker.mark()).isEqualTo(broker.positionOf(600));
    }

    @Test
    void rejectsAnOldOffsetOfASlowConsumerAfterADiskChange() throws Exception {
        readThreeMessages();
        replaceThemBySix();
        assertThatThrownBy(() -> done(reader.view.fetch(1, 10))).hasMessageContaining("offsets have changed");
        await("the rejected fetch restarts the reader")
                .atMost(20, SECONDS)
                .until(() -> reader.view.window().end() == 6);
        assertThat(done(reader.view.fetch(0, 10)).messages()).hasSize(6);
        assertThat(done(reader.view.locate(broker.positionOf(200)))).isEqualTo(2);
    }

    @Test
    void doesNotRepeatMessagesThatAShortenedCommitLogKept() throws Exception {
        cluster.listen(restartingTheReader());
        readThreeMessages();
        queue = List.of(99_000L, 99_150L, 99_250L, 99_350L); // the log was cut at 99,100
        server.endsAt(99_100);
        done(cluster.commitLogs().refresh(broker));
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 4);
        assertThat(reader.view.window().first()).isEqualTo(1);
    }

    @Test
    void takesEntriesOfTheFeedThatFollowItsLastOneWithoutAPull() {
        readThreeMessages();
        long pulls = pulls();

        feed(3, 99_300, 99_400);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 5);
        assertThat(reader.view.window().get(4).commitLogOffset()).isEqualTo(99_400);
        assertThat(pulls()).isEqualTo(pulls);
    }

    @Test
    void pullsAMessageThatTheFeedLacks() {
        readThreeMessages();
        queue = List.of(99_000L, 99_100L, 99_200L, 99_250L, 99_300L);

        feed(4, 99_300);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 5);
        assertThat(reader.view.window().get(3).commitLogOffset()).isEqualTo(99_250);
    }

    @Test
    void aNewReaderTakesTheFirstEntryOfAQueueWithoutARequest() {
        feed(0, 99_000);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 1);
        assertThat(pulls()).isZero();
        assertThat(searches()).isZero();
    }

    @Test
    void aNewReaderSearchesItsStartIfTheFirstEntryOfTheQueueIsTooOld() {
        reader = new SharedQueueReader(subscribed, calls, 99_050, context);
        queue = List.of(99_000L, 99_100L);

        feed(0, 99_000, 99_100);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 2);
        assertThat(reader.window.start()).extracting(QueueWindow.Start::offset).isEqualTo(1L);
    }

    @Test
    void aNewReaderSearchesItsStartIfTheQueueHasEarlierEntries() {
        reader = new SharedQueueReader(subscribed, calls, 99_050, context);
        queue = List.of(99_000L, 99_100L);

        feed(1, 99_100);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 2);
        assertThat(reader.window.start()).extracting(QueueWindow.Start::offset).isEqualTo(1L);
    }

    @Test
    void anEntryOfTheFeedThatTheBrokerHasDroppedFromANewQueueTakesNoOffset() {
        Brokers.keepQueuesInFiles(broker);
        feed(0, 99_000);

        queue = List.of(99_100L);
        reader.onArrival(99_100, null, null);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 1);
        assertThat(reader.view.window().get(0).commitLogOffset()).isEqualTo(99_100);
    }

    @Test
    void aReaderThatAnOldEntryOfTheFeedHasOpenedFindsItsStart() {
        reader = new SharedQueueReader(subscribed, calls, 99_050, context);
        queue = List.of(99_000L);

        feed(0, 99_000);

        await().atMost(20, SECONDS).until(() -> reader.window.start() != null);
    }

    @Test
    void anEntryOfTheFeedHoldsBackOtherQueuesUntilItIsInTheWindow_MQTT_4_6_0_5() {
        readThreeMessages();

        reader.expect(new FeedEntry(new MessageExt(), 3, 99_300, 99_300, null));

        assertThat(reader.view.unreadFrom()).isLessThanOrEqualTo(99_300);
    }

    @Test
    void pullsAnEntryThatTheFeedShowsDuringAPull() {
        readThreeMessages();
        server.beforeNextAnswer(RequestCode.PULL_MESSAGE, () -> {
            queue = List.of(99_000L, 99_100L, 99_200L, 99_300L);
            feed(3, 99_300);
        });

        reader.check();

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 4);
    }

    @Test
    void givesUpAnAnnouncedMessageThatNeverAppears() {
        DelayedTasks timers = new DelayedTasks();
        reader = new SharedQueueReader(
                subscribed, calls, 0, Contexts.of(cluster.calls(), timers, context.meters(), context.refresh()));
        readThreeMessages();

        reader.onArrival(99_300, null, null);

        await().pollInterval(Duration.ofMillis(1)).atMost(20, SECONDS).until(() -> {
            timers.run();
            return reader.view.unreadFrom() == Long.MAX_VALUE;
        });
        Contexts.awaitSteps(reader);
        assertThat(reader.latestArrival()).isEqualTo(99_200);
    }

    @Test
    void pullsUntilAnAnnouncedMessageIsIndexed() {
        readThreeMessages();
        long pulls = pulls();
        reader.onArrival(99_300, null, null);
        await().atMost(20, SECONDS).until(() -> pulls() >= pulls + 3);

        queue = List.of(99_000L, 99_100L, 99_200L, 99_300L);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 4);
    }

    @Test
    void aReturningSubscriberThatMissedNothingGetsItsNextMessageFromTheFeed() throws Exception {
        queue = List.of(99_000L, 99_100L, 99_200L);
        subscribed.add(returning(99_201));
        subscribed.readMissed(broker, calls, null, EarlyEnds.NOT_ASKED);
        done(subscribed.searched());
        long searches = searches();

        feed(3, 99_300);

        assertThat(reader.view.window().end()).isEqualTo(4);
        assertThat(pulls()).isZero();
        assertThat(searches()).isEqualTo(searches);
    }

    @Test
    void aRunningSearchHoldsBackTheOtherQueuesOfASession_MQTT_4_6_0_5() throws Exception {
        SubscribedQueue.Subscriber subscriber = returning(99_000);
        CompletableFuture<Void> mayBegin = new CompletableFuture<>();
        subscribed.add(subscriber);

        subscribed.readMissed(broker, calls, null, search -> mayBegin.thenCompose(begun -> search.apply(0)));
        assertThat(subscribed.expectsMessages(subscriber, broker.name())).isTrue();

        CompletionStage<Void> searched = subscribed.searched();
        mayBegin.complete(null);
        done(searched);
        assertThat(subscribed.expectsMessages(subscriber, broker.name())).isFalse();
    }

    @Test
    void aSearchInTheFormerLogIsRepeated() throws Exception {
        CompletableFuture<Found> inFormerLog = new CompletableFuture<>();
        subscribed.add(returning(99_201));
        subscribed.readMissed(broker, calls, null, search -> inFormerLog);
        replaceThemBySix();

        inFormerLog.complete(new Found(3, 3, 99_201));

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 6);
    }

    @Test
    void theEndThatASlaveHasToldIsNotKeptForTheNextReader() {
        CompletableFuture<Found> atSlave = new CompletableFuture<>();
        subscribed.add(returning(99_201));
        subscribed.readMissed(broker, calls, null, search -> atSlave);
        Brokers.remove(broker);

        atSlave.complete(new Found(3, 3, 99_201));

        assertThat(subscribed.restAt(broker)).isNull();
    }

    @Test
    void anOffsetThatNoEntryHasProvedGetsACheckWithTheRenewal() {
        subscribed.add(returning(99_201));
        subscribed.readMissed(broker, calls, null, search -> CompletableFuture.completedStage(new Found(3, 3)));

        subscribed.renewOffsets(0);

        assertThat(subscribed.checks.areDue()).isTrue();
    }

    @Test
    void aSearchThatBeganBehindTheEarliestSubscriberIsRepeated() {
        queue = List.of(99_000L, 99_100L, 99_200L);

        reader.startAt(new Found(2, 3, 99_101), calls.offsetGeneration());

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 3);
        assertThat(reader.window.start()).extracting(QueueWindow.Start::offset).isEqualTo(0L);
    }

    @Test
    void aNoticeFromTheFormerLogIsNotAwaited() throws Exception {
        replaceThemBySix();

        reader.onArrival(99_300, null, null);

        assertThat(reader.latestArrival()).isNotEqualTo(99_300);
    }

    @Test
    void anEntryOfTheFeedFromTheFormerLogIsNotAppended() throws Exception {
        long former = calls.offsetGeneration();
        replaceThemBySix();
        reader.check();
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 6 && reader.countSweep(1) >= 0);
        queue = List.of(0L, 100L, 200L, 300L, 400L, 500L, 550L);
        MessageExt lost = new MessageExt();
        lost.setTopic("t");
        lost.setBody(new byte[] {1});
        lost.setCommitLogOffset(580);
        lost.putUserProperty("INNER_MULTI_DISPATCH", QUEUE.value());
        long position = broker.positionOf(580);

        reader.onFed(List.of(new FeedEntry(lost, 6, position, position, null)), former);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 7);
        assertThat(reader.latestArrival()).isEqualTo(broker.positionOf(550));
    }

    @Test
    void tellsOtherQueuesOfAMessageThatWasNotAnnounced() {
        ScriptedQueue both = new ScriptedQueue(List.of(100L, 200L), 0, List.of(QUEUE.value(), "%LMQ%#"));
        queue = both.entries();
        server.answers(RequestCode.PULL_MESSAGE, request -> both.pulled(ScriptedQueue.askedBy(request)));
        List<Long> told = new CopyOnWriteArrayList<>();
        OtherQueues others = (other, at, position) -> told.add(position);
        reader = new SharedQueueReader(
                subscribed,
                calls,
                0,
                Contexts.of(cluster.calls(), scheduler, context.meters(), context.refresh(), others));

        reader.onArrival(100, null, null);

        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 2);
        assertThat(told).containsExactly(200L);
    }

    @Test
    void pulledEntriesWaitUntilTheFeedHasPassedThem_MQTT_4_6_0_5() throws Exception {
        CompletableFuture<Long> awaited = new CompletableFuture<>();
        CompletableFuture<Void> feed = new CompletableFuture<>();
        QueueReaderContext withLateFeed = Contexts.of(
                cluster.calls(), scheduler, context.meters(), context.refresh(), context.otherQueues(), (at, last) -> {
                    awaited.complete(last);
                    return feed;
                });
        reader = new SharedQueueReader(subscribed, calls, 0, withLateFeed);
        queue = List.of(99_000L);

        reader.check();
        assertThat(done(awaited)).isEqualTo(99_000);
        assertThat(reader.window.end()).isZero();

        feed.complete(null);
        await().atMost(20, SECONDS).until(() -> reader.window.end() == 1);
    }

    @Test
    void stopsWaitingForAnAnnouncedMessageThatTheBrokerHasLost() throws Exception {
        readThreeMessages();
        reader.onArrival(99_300, null, null);
        server.endsAt(99_250);
        done(cluster.commitLogs().refresh(broker));

        reader.check();

        await().atMost(20, SECONDS).until(() -> reader.latestArrival() == 99_200);
    }

    @Test
    void pullsASecondMessageThatWasAnnouncedWhileItWaitedForTheFeed() {
        Feed.Listener ignoring = new Feed.Listener() {
            @Override
            public void onEntries(QueueAddress of, long first, PullResponse entries, long logGeneration) {}

            @Override
            public void onGap() {}
        };
        Feed stuck =
                new Feed(cluster.calls(), QueueAddress.ofLightQueue(broker, "%LMQ%feed"), () -> 0, ignoring, context);
        readThreeMessages();
        queue = List.of(99_000L, 99_100L, 99_200L, 99_300L);

        reader.onArrival(99_300, null, stuck);
        reader.onArrival(99_400, null, stuck);
        await().atMost(20, SECONDS).until(() -> reader.window.end() == 4);
        queue = List.of(99_000L, 99_100L, 99_200L, 99_300L, 99_400L);

        await().atMost(20, SECONDS).until(() -> reader.window.end() == 5);
    }

    private void feed(int firstOffset, long... positions) {
        List<FeedEntry> entries = new ArrayList<>();
        for (long position : positions) {
            MessageExt stored = new MessageExt();
            stored.setTopic("t");
            stored.setBody(new byte[] {1});
            stored.setCommitLogOffset(position);
            stored.putUserProperty("INNER_MULTI_DISPATCH", QUEUE.value());
            entries.add(new FeedEntry(stored, firstOffset + entries.size(), position, position, null));
        }
        entries.forEach(reader::expect);
        reader.onFed(entries, calls.offsetGeneration());
        Contexts.awaitSteps(reader);
    }

    private long pulls() {
        return meters.count("mqtt_pulls", "kind", "tail");
    }

    private ScriptedQueue scripted() {
        return new ScriptedQueue(queue, firstKept, List.of(QUEUE.value()));
    }

    @Test
    void aCheckDuringAnotherIsNotLost() {
        AtomicBoolean first = new AtomicBoolean(true);
        server.answers(RequestCode.GET_MAX_OFFSET, request -> {
            RemotingCommand answer = end(request);
            if (first.getAndSet(false)) {
                queue = List.of(99_000L);
                reader.check();
            }
            return answer;
        });
        reader.check();
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 1);
    }

    @Test
    void readsWhatAReturningSubscriberMissed() {
        queue = List.of(99_000L, 99_100L, 99_200L);
        SubscribedQueue resumed =
                new SubscribedQueue(QUEUE, (of, at, start) -> new SharedQueueReader(of, calls, start, context));
        resumed.add(returning(99_100));

        resumed.readMissed(broker, calls, null, EarlyEnds.NOT_ASKED);
        resumed.onArrival(broker, 99_200, null, null);

        QueueWindow window = Objects.requireNonNull(resumed.readers().get(broker)).window;
        await().atMost(20, SECONDS).until(() -> window.end() == 3);
        assertThat(window.messages().first()).isEqualTo(1);
        assertThat(meters.count("mqtt_queue_searches"))
                .as("the reader joins the search")
                .isOne();
    }

    @Test
    void aReturningSubscriberThatMissedNothingGetsNoReader() throws Exception {
        queue = List.of(99_000L, 99_100L, 99_200L);
        subscribed.add(returning(99_201));
        subscribed.readMissed(broker, calls, null, EarlyEnds.NOT_ASKED);
        assertThat(done(calls.locate(broker.positionOf(99_201))).isAtEnd())
                .as("the later of two searches")
                .isTrue();
        assertThat(subscribed.readers()).isEmpty();
    }

    @Test
    void countsTheEntriesThatHaveExpiredFromAnOffsetOn() throws Exception {
        queue = List.of(99_000L, 99_100L, 99_200L, 99_300L);
        firstKept = 3;
        assertThat(done(calls.expiredFrom(1))).isEqualTo(2);
        assertThat(done(calls.expiredFrom(3))).isZero();
        firstKept = 4;
        assertThat(done(calls.expiredFrom(1))).isEqualTo(3);
    }

    @Test
    void aReturningSubscriberOfAnUnchangedQueueNeedsNoRequestForExpiredEntries() throws Exception {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        server.answers(RequestCode.GET_MAX_OFFSET, request -> {
            asked.orTimeout(20, SECONDS).join();
            return end(request);
        });
        subscribed.add(returning(99_000));
        subscribed.readMissed(broker, calls, null, EarlyEnds.NOT_ASKED);
        CompletionStage<Long> expired = subscribed.expiredFrom(broker, calls, 0);
        asked.complete(null);
        assertThat(done(expired)).isZero();
        assertThat(searches()).isEqualTo(1);
        assertThat(server.asked()).doesNotContain(RequestCode.QUERY_CONSUME_QUEUE);
    }

    @Test
    void aNewSubscriberOfAnIdleQueueNeedsNoSearch() throws Exception {
        subscribed.add(returning(0));
        queue = List.of(99_000L, 99_100L);
        reader.check();
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 2);
        readThreeMessages();
        await("the reader drops its messages")
                .atMost(20, SECONDS)
                .until(() -> reader.view.window().size() == 0);
        long searches = searches();
        assertThat(done(reader.view.locate(broker.positionOf(99_201)))).isEqualTo(3);
        assertThat(searches()).isEqualTo(searches);
        assertThat(done(reader.view.locate(broker.positionOf(99_200)))).isEqualTo(2);
        assertThat(searches()).isEqualTo(searches + 1);
    }

    private long searches() {
        return server.asked().stream()
                .filter(code -> code == RequestCode.GET_MAX_OFFSET)
                .count();
    }

    private SubscribedQueue.Subscriber returning(long position) {
        StartPoint from = new StartPoint(Map.of(broker.name(), broker.positionOf(position)));
        return new SubscribedQueue.Subscriber(from, true, shared -> {}, Runnable::run);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, true", "true, false"})
    void anIdleReaderIsClosedAndTheNextContinuesBehindIt(boolean messageComesMeanwhile, boolean isAnnounced) {
        SubscribedQueue own =
                new SubscribedQueue(QUEUE, (of, at, start) -> new SharedQueueReader(of, calls, start, context));
        List<Long> received = new CopyOnWriteArrayList<>();
        Runnable publish = () -> {
            queue = List.of(100L, 200L);
            if (isAnnounced) {
                own.onArrival(broker, 200, null, null);
            } else {
                own.check(broker);
            }
        };
        QueueListener listener = new QueueListener() {
            private volatile @Nullable SharedQueue released;

            @Override
            public void onNews(SharedQueue shared) {
                MessageWindow window = shared.window();
                for (long at = window.first(); at < window.end() && !shared.equals(released); at++) {
                    received.add(window.get(at).commitLogOffset());
                }
            }

            @Override
            public boolean onIdle(SharedQueue shared, long position) {
                released = shared;
                if (messageComesMeanwhile) {
                    publish.run();
                }
                return true;
            }
        };
        own.add(new SubscribedQueue.Subscriber(StartPoint.EARLIEST, true, listener, Runnable::run));
        queue = List.of(100L);
        own.onArrival(broker, 100, null, null);
        SharedQueueReader first = Objects.requireNonNull(own.readers().get(broker));

        await().atMost(20, SECONDS).until(() -> {
            own.closeIdleReaders(new RecentArrivals(1, System::nanoTime));
            return first.isClosed();
        });
        if (!messageComesMeanwhile) {
            assertThat(own.readers()).isEmpty();
            publish.run();
        }

        await().atMost(20, SECONDS).until(() -> received.contains(200L));
        assertThat(received).containsExactly(100L, 200L);
    }

    @Test
    void aWindowKeepsItsMessagesUntilItsOnlySubscriberHasPassedAllOfThem() {
        subscribed.add(returning(0));
        reader.window.append(List.of(StoredMessage.undeliverable(0, 100, 0), StoredMessage.undeliverable(1, 200, 0)));

        reader.view.reached(1);
        assertThat(reader.view.window().size()).isEqualTo(2);
        reader.view.reached(2);
        assertThat(reader.view.window().size()).isZero();

        subscribed.add(returning(0));
        reader.window.append(List.of(StoredMessage.undeliverable(2, 300, 0)));
        reader.view.reached(3);
        assertThat(reader.view.window().size())
                .as("the other subscriber may need it")
                .isOne();
    }

    @Test
    void offsetsAreRenewedOrDroppedEachDay() {
        SubscribedQueue read =
                new SubscribedQueue(QUEUE, (of, at, start) -> new SharedQueueReader(of, calls, start, context));
        SubscribedQueue resting = new SubscribedQueue(QUEUE, (of, at, start) -> reader);
        queue = List.of(100L);
        read.add(returning(0));
        read.onArrival(broker, 100, null, null);
        resting.add(returning(200));
        resting.readMissed(broker, calls, null, EarlyEnds.NOT_ASKED);
        await().atMost(20, SECONDS).until(() -> resting.restAt(broker) != null && hasRead(read));
        SweepPlan plan = new SweepPlan(List.of(read, resting));
        plan.startWith(List.of(broker));
        plan.takeRegular(List.of(broker), 0);

        plan.takeRegular(List.of(broker), SweepPlan.RENEWAL_NANOS - 1);
        assertThat(resting.restAt(broker)).isNotNull();
        plan.takeRegular(List.of(broker), SweepPlan.RENEWAL_NANOS);

        assertThat(resting.restAt(broker)).isNull();
        assertThat(plan.takeRegular(List.of(broker), SweepPlan.RENEWAL_NANOS + DueChecks.DELAY_NANOS))
                .filteredOn(check -> !check.isSample())
                .containsExactly(new SweepPlan.Check(read, broker, false));
    }

    private boolean hasRead(SubscribedQueue subscribers) {
        return Objects.requireNonNull(subscribers.readers().get(broker))
                        .view
                        .window()
                        .end()
                == 1;
    }

    private void readThreeMessages() {
        queue = List.of(99_000L, 99_100L, 99_200L);
        reader.onArrival(ArrivalListener.UNKNOWN, null, null);
        await().atMost(20, SECONDS).until(() -> reader.view.window().end() == 3);
        await("the end of its turn").atMost(20, SECONDS).until(() -> reader.countSweep(1) >= 0);
    }

    private void replaceThemBySix() throws Exception {
        queue = List.of(0L, 100L, 200L, 300L, 400L, 500L);
        server.endsAt(600);
        done(cluster.commitLogs().refresh(broker));
        assertThat(broker.logGeneration()).isEqualTo(1);
    }

    private BrokerListener restartingTheReader() {
        return new BrokerListener() {
            @Override
            public void onLoss(Broker lost) {
                reader.check();
            }
        };
    }

    private RemotingCommand end(RemotingCommand request) {
        RemotingCommand answer = RemotingCommand.createResponseCommand(GetMaxOffsetResponseHeader.class);
        answer.setCode(ResponseCode.SUCCESS);
        ((GetMaxOffsetResponseHeader) answer.readCustomHeader()).setOffset((long) queue.size());
        return answer;
    }

    /** @return null to hold the pull for ever */
    private @Nullable RemotingCommand pulled(RemotingCommand request) {
        PullMessageRequestHeader asked = ScriptedQueue.askedBy(request);
        ScriptedQueue now = scripted();
        boolean isAtEnd = asked.getQueueOffset() == now.entries().size();
        return isAtEnd && asked.getSuspendTimeoutMillis() > 0 ? null : now.pulled(asked);
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(20, SECONDS);
    }
}
