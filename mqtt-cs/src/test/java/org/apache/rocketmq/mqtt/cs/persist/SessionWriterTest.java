// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.persist;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.SessionChange;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.TopicFilter;
import org.apache.rocketmq.mqtt.common.port.Claims;
import org.apache.rocketmq.mqtt.common.port.InMemoryMetadata;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.port.Overridden;
import org.apache.rocketmq.mqtt.common.port.SessionStore;
import org.apache.rocketmq.mqtt.cs.ChannelOwner;
import org.apache.rocketmq.mqtt.cs.ConnectSettings;
import org.apache.rocketmq.mqtt.cs.Slices;
import org.apache.rocketmq.mqtt.cs.TestSettings;
import org.apache.rocketmq.mqtt.cs.persist.SessionWriter.QueueProgress;
import org.junit.jupiter.api.Test;

final class SessionWriterTest {

    private static final ClientId CLIENT = new ClientId("c");
    private static final QueueName QUEUE = new QueueName("q");

    private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryRoutes());

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ConnectSettings settings = TestSettings.defaults().build();

    private record Progress(QueueName queue, String broker, long sentUpTo, List<Long> sentAhead)
            implements QueueProgress {}

    /** A store that answers the writes when a stage completes. */
    private SessionStore answering(CompletableFuture<Void> answers) {
        SessionStore.Pack late = (claim, changes) ->
                metadata.writeTaken(claim, changes).thenCombine(answers, (notTaken, answered) -> notTaken);
        return Overridden.of(SessionStore.class, metadata, "newPack", none -> late);
    }

    private SessionWriter open(SessionStore store) {
        channel.freezeTime();
        return new CommitTimer(store, channel.eventLoop(), settings)
                .open(
                        store.claim(Claims.of(CLIENT, false, null))
                                .toCompletableFuture()
                                .join()
                                .claim(),
                        new ChannelOwner(channel),
                        List.of(),
                        fault -> {
                            throw new AssertionError(fault);
                        });
    }

    /** A session that has sent two messages ahead and has flushed since. */
    private SessionWriter flushed(SessionStore store) {
        SessionWriter writer = open(store);
        writer.progressed(new Progress(QUEUE, "b", 10, List.of(20L, 30L)));
        assertWritten(writer.flush());
        return writer;
    }

    @Test
    void flushesOfOneTaskShareAWrite() {
        SessionWriter writer = open(metadata);

        channel.eventLoop().execute(() -> {
            for (int position = 1; position <= 3; position++) {
                writer.add(new SessionChange.Moved(QUEUE, "b", position));
                writer.flush(() -> {});
            }
        });
        channel.runPendingTasks();

        assertThat(metadata.writes()).isEqualTo(1);
        assertThat(metadata.state(CLIENT).positions()).containsEntry(QUEUE, StartPoint.EARLIEST.with("b", 3));
    }

    private void assertWritten(CompletionStage<Void> flushed) {
        channel.runPendingTasks();
        assertThat(flushed).isCompleted();
    }

    @Test
    void theEndWritesWhatWasSentAhead() {
        SessionWriter writer = open(metadata);
        writer.progressed(new Progress(QUEUE, "b", 10, List.of(20L, 30L)));

        assertThat(metadata.state(CLIENT).after(writer.close()).sentAhead(QUEUE))
                .isEqualTo(Map.of("b", List.of(20L, 30L)));
    }

    @Test
    void eachCommitWritesWhatWasSentAhead() {
        SessionWriter writer = open(metadata);
        writer.progressed(new Progress(QUEUE, "b", 10, List.of(20L, 30L)));

        passCommitInterval();

        assertThat(metadata.state(CLIENT).sentAhead(QUEUE)).isEqualTo(Map.of("b", List.of(20L, 30L)));
        passCommitInterval();
        assertThat(metadata.writes()).isEqualTo(1);
        assertThat(writer.close()).isEmpty();
    }

    @Test
    void aFlushWritesWhatWasSentAhead() {
        SessionWriter writer = flushed(metadata);

        assertThat(metadata.state(CLIENT).sentAhead(QUEUE)).isEqualTo(Map.of("b", List.of(20L, 30L)));
        assertThat(writer.close()).isEmpty();
    }

    @Test
    void writesNothingOfAQueueThatTheSessionHasLeft() {
        SessionWriter writer = flushed(metadata);
        SessionChange left = new SessionChange.Unsubscribed(new TopicFilter("a"), QUEUE);

        writer.add(left);

        assertThat(writer.close()).containsExactly(left);
    }

    @Test
    void changeDuringAWriteWaitsForTheNextCommit() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        moveDuringAWrite(answers);

        answers.complete(null);
        assertThat(metadata.writes()).isEqualTo(1);

        passCommitInterval();
        assertSecondPositionIsStored();
    }

    @Test
    void commitDuringAWriteFollowsItAtOnce() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        moveDuringAWrite(answers);
        passCommitInterval();

        answers.complete(null);

        assertSecondPositionIsStored();
    }

    @Test
    void flushDuringAWriteFollowsItAtOnce() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        CompletionStage<Void> flushed = moveDuringAWrite(answers).flush();
        channel.runPendingTasks();

        answers.complete(null);

        assertThat(flushed).isCompleted();
        assertSecondPositionIsStored();
    }

    private SessionWriter moveDuringAWrite(CompletableFuture<Void> answers) {
        SessionWriter writer = open(answering(answers));
        writer.add(new SessionChange.Moved(QUEUE, "b", 10));
        passCommitInterval();
        writer.add(new SessionChange.Moved(QUEUE, "b", 20));
        return writer;
    }

    private void passCommitInterval() {
        channel.advanceTimeBy(settings.commitInterval().toMillis(), TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private void assertSecondPositionIsStored() {
        assertThat(metadata.writes()).isEqualTo(2);
        assertThat(metadata.state(CLIENT).positions()).containsEntry(QUEUE, StartPoint.EARLIEST.with("b", 20));
    }

    @Test
    void manyMovedQueuesDoNotWaitForTheTimer() {
        SessionWriter writer = open(metadata);
        for (int i = 1; i < Slices.SIZE; i++) {
            writer.progressed(new Progress(new QueueName("q" + i), "b", 5, List.of()));
        }
        channel.runPendingTasks();
        assertThat(metadata.writes()).isZero();

        writer.progressed(new Progress(QUEUE, "b", 5, List.of()));
        channel.runPendingTasks();

        assertThat(metadata.writes()).isOne();
    }

    @Test
    void aFlushWithoutNewChangesWaitsForTheWriteThatIsUnderWay() {
        CompletableFuture<Void> answers = new CompletableFuture<>();
        SessionWriter writer = open(answering(answers));
        writer.add(new SessionChange.Moved(QUEUE, "b", 5));
        var _ = writer.flush();
        channel.runPendingTasks();

        CompletionStage<Void> second = writer.flush();
        assertThat(second).isNotDone();
        answers.complete(null);
        channel.runPendingTasks();

        assertThat(second).isCompleted();
    }
}
