// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.runtime.LogThrottle;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.broker.remoting.AsyncRemotingClient;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class MergingReaderTest {

    private static final long START = 9_000_000;

    private final CountingMeters meters = new CountingMeters();
    private final Broker broker = Brokers.knownTo(START);
    private final Broker otherBroker = Brokers.polled(Brokers.named("other"), START);
    private final QueueAddress address = new QueueAddress(broker, "t", 0);
    private final FakeConsumeQueue queue = new FakeConsumeQueue(broker, START);
    private final List<FakeConsumeQueue> three = List.of(queue, queue.sibling(1), queue.sibling(2));
    private final List<CompletableFuture<Map<Integer, Long>>> askedEnds = new ArrayList<>();
    private final FakeAssignment assignment = new FakeAssignment();
    private final ShardCheckpoints checkpoints = new ShardCheckpoints();
    private final AtomicLong clock = new AtomicLong();
    private final LogThrottle warnings = new LogThrottle(clock::get);
    private final DelayedTasks delayed = new DelayedTasks();
    private final List<String> handled = new ArrayList<>();
    private final Map<String, RuntimeException> faults = new HashMap<>();
    private final Map<String, CompletableFuture<Void>> waits = new HashMap<>();
    private CompletionStage<Void> prepared = CompletableFuture.completedStage(null);

    @Test
    void readsATopicFromItsBeginningThatWasCreatedAgainAndHasPassedTheCheckpoint() {
        MergingReader reader = started();
        queue.store("old 1");
        queue.store("old 2");
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
        checkpoints.load(checkpoints.unsaved(), "h", topic -> true);
        queue.held.clear();
        queue.messages.clear();
        handled.clear();
        List.of("new 1", "new 2", "new 3").forEach(queue::store);

        started();

        assertThat(handled).map(each -> each.substring(0, 5)).containsExactly("new 1", "new 2", "new 3");
        assertThat(checkpoint()).isEqualTo(broker.counted(3));
    }

    @Test
    void doesNotTakeAnOffsetThatAnEarlierReleaseHasCutForANewTopic() {
        queue.skipLog(1L << 50);
        MergingReader reader = started();
        queue.store("old 1");
        queue.store("old 2");
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
        Map<String, Long> saved = checkpoints.unsaved();
        assertThat(saved.values()).anyMatch(offset -> offset >= 1L << 50);
        saved.replaceAll((name, offset) -> offset % (1L << 50));
        checkpoints.load(saved, "h", topic -> true);
        queue.held.clear();
        handled.clear();
        queue.store("new");

        started();

        assertThat(handled).containsExactly("new");
    }

    @Test
    void countsAndSkipsAMessageThatCannotBeHandled() {
        faults.put("bad", new IllegalStateException("on purpose"));
        MergingReader reader = started();
        queue.store("bad");
        queue.store("good");
        assertThat(handled).containsExactly("bad", "good");
        assertThat(meters.discarded("feed_not_handled")).isEqualTo(1);
        assertThat(checkpoint()).isEqualTo(broker.counted(2));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void countsMessagesThatExpireBeforeTheyAreReadButNotFilteredOnes() {
        started();
        queue.answers.add(new PullResponse(PullResponse.Outcome.OFFSET_MOVED, List.of(), 3, 3, 5));
        queue.answers.add(new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), 5, 3, 5));
        for (int i = 0; i < 5; i++) {
            queue.add(new MessageExt());
        }

        queue.store("kept");

        assertThat(handled).containsExactly("kept");
        assertThat(meters.discarded("feed_expired")).isEqualTo(3);
    }

    @Test
    void pausesBetweenPullsOnlyWhileAllMessagesAreFromDevices() {
        MergingReader reader = started();
        for (int i = 0; i < PulledQueue.SKIPPED_BEFORE_PAUSES; i++) {
            assertThat(delayed.isEmpty()).isTrue();
            queue.storeOfDevice();
        }
        int pulls = queue.pulls;
        queue.storeOfDevice();
        queue.store("one");
        assertThat(queue.pulls).isEqualTo(pulls);

        delayed.run();
        queue.storeOfDevice();
        queue.store("two");

        assertThat(handled).containsExactly("one", "two");
        assertThat(checkpoint()).isEqualTo(broker.counted(queue.messages.size()));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void pullsAMessageAgainAfterATemporaryFailure() {
        faults.put("one", new GatewayException(Category.RETRY, "away"));
        MergingReader reader = started();
        queue.store("one");
        assertThat(checkpoint()).isEqualTo(broker.counted(0));
        faults.clear();
        delayed.run();
        assertThat(handled).containsExactly("one", "one");
        assertThat(meters.discarded("feed_not_handled")).isZero();
        assertThat(checkpoint()).isEqualTo(broker.counted(1));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void leavesFailedMessagesToTheNextReaderWhenTheAssignmentIsOver() {
        faults.put("one", new IllegalStateException("on purpose"));
        MergingReader reader = started();
        assignment.over = true;
        queue.store("one");
        assertThat(meters.discarded("feed_not_handled")).isZero();
        assertThat(checkpoint()).isEqualTo(broker.counted(0));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void handlesNewMessagesAtOffsetsThatTheBrokerLost() {
        MergingReader reader = started();
        store("a", "b", "c", "d");
        queue.lose(3);
        Brokers.endsAt(broker, queue.commitLogEnd());
        store("e", "f", "g", "h");
        assertThat(handled).containsExactly("a", "b", "c", "d", "e", "f", "g", "h");
        assertThat(checkpoint()).isEqualTo(broker.counted(5));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void readsATopicFromItsStartThatWasMissingAndHasPassedTheOldOffset() {
        MergingReader reader = started();
        store("a", "b");
        queue.messages.clear();
        RemotingCommand missing = RemotingCommand.createResponseCommand(ResponseCode.TOPIC_NOT_EXIST, "no topic");
        queue.held.remove().completeExceptionally(AsyncRemotingClient.refusal("pull", missing));
        delayed.run();
        assertThat(checkpoint()).isEqualTo(broker.counted(0));

        List.of("c", "d", "e").forEach(id -> addUnnoticed(0, id));
        queue.wake();

        assertThat(handled).containsExactly("a", "b", "c", "d", "e");
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void handlesAMessageAgainIfTheBrokerLostItsCopy() {
        CompletableFuture<Void> copied = new CompletableFuture<>();
        waits.put("a", copied);
        MergingReader reader = started();
        store("a");
        Brokers.endsAt(broker, queue.commitLogEnd() + FakeConsumeQueue.MESSAGE_BYTES);
        copied.complete(null);

        Brokers.endsAt(broker, queue.commitLogEnd());
        store("b");

        assertThat(handled).containsExactly("a", "a", "b");
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void handlesAMessageAgainIfAnotherBrokerLostItsEndWhileTheCopyWasUnderWay() {
        CompletableFuture<Void> copied = new CompletableFuture<>();
        waits.put("a", copied);
        MergingReader reader = started();
        store("a");
        Brokers.endsAt(otherBroker, START + FakeConsumeQueue.MESSAGE_BYTES);
        Brokers.endsAt(otherBroker, START);
        copied.complete(null);

        reader.goBackIfNeeded();

        assertThat(handled).containsExactly("a", "a");
    }

    @Test
    void goesBackFromTheCheckpointOfAnotherGatewayIfTheBrokerLostMessagesBeforeIt() {
        store("a", "b", "c");
        checkpoints.open("h", address).next = broker.counted(3);
        Brokers.endsAt(broker, queue.commitLogEnd());
        queue.lose(2);
        Brokers.endsAt(broker, queue.commitLogEnd());
        store("d", "e", "f");

        started();

        assertThat(handled).containsExactly("d", "e", "f");
    }

    @Test
    void dropsAMessageThatTheBrokerLosesWhileItsRoutesAreLookedUp() {
        CompletableFuture<Void> routes = new CompletableFuture<>();
        prepared = routes;
        started();
        store("lost");
        queue.lose(1);
        Brokers.endsAt(broker, queue.commitLogEnd());
        store("new");

        routes.complete(null);

        assertThat(handled).containsExactly("new");
    }

    @Test
    void handlesNothingWhileAnotherGatewayMayHaveTakenOver() {
        started();
        assignment.sure = false;
        store("a");
        assertThat(handled).isEmpty();

        assignment.sure = true;
        delayed.run();

        assertThat(handled).containsExactly("a");
    }

    @Test
    void ignoresThePullsOfFormerJobs() {
        assertThat(started().assign(List.of()).toCompletableFuture()).isCompleted();

        queue.held.remove().completeExceptionally(new GatewayException(Category.RETRY, "no answer"));

        assertThat(meters.count("mqtt_feed_failures")).isZero();
    }

    @Test
    void ignoresTheOffsetsThatItFindsForFormerJobs() {
        queue.answersSearches = new CompletableFuture<>();
        assertThat(started().assign(List.of()).toCompletableFuture()).isCompleted();

        queue.answersSearches.complete(null);

        assertThat(meters.count("mqtt_feed_failures")).isZero();
        assertThat(checkpoint()).isNull();
    }

    @Test
    void continuesAtTheCheckpointIfLaterMessagesWereLost() {
        store("a", "b", "c", "d");
        checkpoints.open("h", address).next = broker.counted(2);
        Brokers.endsAt(broker, queue.commitLogEnd());
        queue.lose(1);
        Brokers.endsAt(broker, queue.commitLogEnd());
        MergingReader reader = started();
        assertThat(handled).containsExactly("c");
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void doesNotMoveTheCheckpointForMessagesOfAnEarlierLogGeneration() {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        waits.put("a", slow);
        MergingReader reader = started();
        store("a");
        queue.lose(1);
        Brokers.endsAt(broker, queue.commitLogEnd());
        store("b");
        slow.complete(null);
        assertThat(handled).containsExactly("a", "b");
        assertThat(checkpoint()).isEqualTo(broker.counted(1));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void readsARecreatedQueueFromTheStart() {
        MergingReader reader = started();
        store("a", "b", "c");
        queue.messages.clear();
        store("d");
        delayed.run();
        assertThat(handled).containsExactly("a", "b", "c", "d");
        assertThat(checkpoint()).isEqualTo(broker.counted(1));
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void retriesAResponseWithoutMessagesAndNextOffset() {
        queue.answers.add(new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), 0, 0, 1));
        queue.answers.add(new PullResponse(PullResponse.Outcome.OFFSET_MOVED, List.of(), 0, 0, 1));
        MergingReader reader = started();
        assertThat(queue.pulls).isEqualTo(1);
        delayed.run();
        assertThat(queue.pulls).isEqualTo(2);
        store("a");
        delayed.run();
        assertThat(handled).containsExactly("a");
        assertThat(meters.count("mqtt_feed_failures")).isEqualTo(2);
        assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted();
    }

    @Test
    void logsAnOutageOfABrokerOnceAMinuteForAllItsQueues() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger(MergingReader.class);
        logger.addAppender(lines);
        try {
            for (int i = 0; i < 100; i++) {
                queue.answers.add(new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), 0, 0, 1));
            }
            List<MergingReader> readers = IntStream.range(0, 5)
                    .mapToObj(id -> started(new QueueAddress(broker, "t", id)))
                    .toList();
            IntStream.range(0, 10).forEach(time -> delayed.run());
            assertThat(lines.list).hasSize(1);
            clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
            delayed.run();
            assertThat(lines.list).hasSize(2);
            readers.forEach(reader ->
                    assertThat(reader.assign(List.of()).toCompletableFuture()).isCompleted());
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void pausesLongerWhileTheMessagesThatItPullsCannotBePrepared() {
        prepared = CompletableFuture.failedStage(new GatewayException(Category.RETRY, "no metadata"));
        started();
        store("a");
        IntStream.range(0, 10).forEach(time -> delayed.run());
        assertThat(warnings.isDue(broker))
                .as("it has warned at its longest pause")
                .isFalse();

        prepared = CompletableFuture.completedStage(null);
        delayed.run();

        assertThat(handled).containsExactly("a");
    }

    @Test
    void fetchesEarlierMessagesOfQueuesWhosePullsAreStillHeld() {
        startThree();
        addUnnoticed(2, "a");
        addUnnoticed(1, "b");
        queue.store("c");
        assertThat(handled).isEmpty();

        askedEnds.get(0).complete(FakeConsumeQueue.endsOf(three));

        assertThat(handled).containsExactly("a", "b", "c");
        assertThat(askedEnds).hasSize(1);
    }

    @Test
    void handlesAMessageOnceThatTheHeldPullBringsAgain() {
        startThree();
        addUnnoticed(1, "a");
        queue.store("b");
        askedEnds.get(0).complete(FakeConsumeQueue.endsOf(three));

        three.get(1)
                .held
                .remove()
                .complete(new PullResponse(PullResponse.Outcome.FOUND, three.get(1).messages, 1, 0, 1));

        assertThat(handled).containsExactly("a", "b");
        assertThat(askedEnds).hasSize(1);
    }

    @Test
    void trustsEndsOnlyForMessagesThatWereSeenBeforeTheRequest() {
        startThree();
        queue.store("a");
        Map<Integer, Long> ends = FakeConsumeQueue.endsOf(three);
        addUnnoticed(1, "b");
        three.get(2).store("c");

        askedEnds.get(0).complete(ends);
        assertThat(handled).containsExactly("a");

        askedEnds.get(1).complete(FakeConsumeQueue.endsOf(three));
        assertThat(handled).containsExactly("a", "b", "c");
    }

    @Test
    void doesNotTrustTheEndsOfASlaveForAMessageOfTheMaster() {
        Brokers.addSlave(broker, "127.0.0.1:2");
        startThree();
        addUnnoticed(1, "a");
        addUnnoticed(0, "b");
        Brokers.leaveOut(broker);
        MessageExt first = three.get(1).messages.remove(0); // the slave has neither message yet
        MessageExt second = queue.messages.remove(0);

        queue.held.remove().complete(new PullResponse(PullResponse.Outcome.FOUND, List.of(second), 1, 0, 1));
        answerEnds();
        assertThat(handled).isEmpty();

        three.get(1).messages.add(first);
        queue.messages.add(second);
        queue.wake();
        answerEnds();
        assertThat(handled).containsExactly("a", "b");
    }

    private void answerEnds() {
        for (int i = 0; i < askedEnds.size(); i++) {
            askedEnds.get(i).complete(FakeConsumeQueue.endsOf(three));
        }
    }

    @Test
    void asksForNoEndsWhileNothingIsBetweenTheMessagesInTheLog() {
        startThree();
        queue.store("a");
        askedEnds.get(0).complete(FakeConsumeQueue.endsOf(three));
        three.get(1).store("b");
        three.get(2).store("c");
        assertThat(handled).containsExactly("a", "b", "c");
        assertThat(askedEnds).hasSize(1);

        addUnnoticed(1, "d");
        queue.store("e");
        assertThat(handled).endsWith("c");
        askedEnds.get(1).complete(FakeConsumeQueue.endsOf(three));

        assertThat(handled).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void pullsEachQueueIfTheBrokerDoesNotTellTheEnds() {
        startThree();
        addUnnoticed(2, "a");
        queue.store("b");

        askedEnds.get(0).completeExceptionally(new GatewayException(Category.REFUSED, "no permission"));

        assertThat(handled).containsExactly("a", "b");
    }

    @Test
    void asksForNoEndsWhileAllMessagesAreFromDevices() {
        startThree();
        three.forEach(FakeConsumeQueue::storeOfDevice);

        assertThat(askedEnds).isEmpty();
        assertThat(checkpoint()).isEqualTo(broker.counted(1));
    }

    @Test
    void mergesABacklogWithoutWaitingForEnds() {
        List<String> sent = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        IntStream.range(0, 300).forEach(i -> addUnnoticed(i % 3, sent.get(i)));
        startThree();

        assertThat(handled).startsWith(sent.subList(0, 298).toArray(String[]::new));
        assertThat(askedEnds).hasSizeLessThanOrEqualTo(1);
    }

    private void store(String... ids) {
        List.of(ids).forEach(queue::store);
    }

    private MergingReader started() {
        return started(address);
    }

    private MergingReader started(QueueAddress address) {
        return started(List.of(address), at -> queue);
    }

    private void startThree() {
        started(
                IntStream.range(0, 3)
                        .mapToObj(id -> new QueueAddress(broker, "t", id))
                        .toList(),
                at -> three.get(at.queueId()));
    }

    private CompletionStage<Map<Integer, Long>> askForEnds(Broker at, String topic) {
        askedEnds.add(new CompletableFuture<>());
        return askedEnds.get(askedEnds.size() - 1);
    }

    /** The held pull does not end. */
    private void addUnnoticed(int queueId, String id) {
        MessageExt message = new MessageExt();
        message.setMsgId(id);
        three.get(queueId).add(message);
    }

    private MergingReader started(List<QueueAddress> addresses, Function<QueueAddress, ConsumeQueue> sources) {
        BackendContext.PullTerms pullTerms = BackendContext.PullTerms.of(1_000, "feed", meters, warnings);
        ShardContext context = new ShardContext(
                sources,
                this::askForEnds,
                () -> List.of(broker, otherBroker),
                checkpoints,
                assignment,
                delayed,
                Runnable::run,
                () -> Runnable::run,
                pullTerms,
                new SharedReaders());
        MergingReader reader = new MergingReader(addresses, context);
        assertThat(reader.assign(List.of(new ReaderJob(
                        new RecordingHandler(),
                        addresses.stream()
                                .map(each -> checkpoints.open("h", each))
                                .toList(),
                        START))))
                .isCompleted();
        return reader;
    }

    private @Nullable Long checkpoint() {
        return checkpoints.unsaved().get("feed/h/t/" + broker.name() + "/0");
    }

    /** Records the messages, and throws or waits as the test says. */
    private final class RecordingHandler implements BackendMessageHandler {
        @Override
        public PullFilter filter() {
            return PullFilter.ALL;
        }

        @Override
        public String name() {
            return "h";
        }

        @Override
        public CompletionStage<Void> prepare(List<MessageExt> pulled) {
            return prepared;
        }

        @Override
        public QueueHandler begin(Broker at, ShardAssignment current) {
            return (stored, again) -> handle(stored);
        }

        private CompletionStage<Void> handle(MessageExt stored) {
            handled.add(stored.getMsgId());
            RuntimeException fault = faults.get(stored.getMsgId());
            if (fault != null) {
                throw fault;
            }
            return waits.getOrDefault(stored.getMsgId(), CompletableFuture.completedFuture(null));
        }
    }
}
