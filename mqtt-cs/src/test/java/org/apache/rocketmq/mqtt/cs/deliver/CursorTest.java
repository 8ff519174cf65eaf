// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.cs.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.MessageWindow;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.apache.rocketmq.mqtt.common.model.StoredMessage;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.SharedQueue;
import org.apache.rocketmq.mqtt.common.port.SharedQueue.Slice;
import org.apache.rocketmq.mqtt.cs.FakePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test controls the window, the answers and the gaps of the queue. */
final class CursorTest {

    private static final QueueName QUEUE = new QueueName("q");

    private final FakePorts fakes = new FakePorts();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EmbeddedChannel loopThatStandsStill = new EmbeddedChannel();
    private final EventLoopDelivery loop = TestDelivery.onLoop(fakes, loopThatStandsStill.eventLoop());
    private final SessionDelivery session = TestDelivery.to(channel, loop, 8);
    private final HandMade queue = new HandMade();
    private final QueueSubscription subscription =
            session.subscribe(QUEUE, new StartPoint(Map.of("b", 1_000L)), Qos.AT_LEAST_ONCE);
    private final QueueDelivery cursor = subscription.at("b");
    private final BrokerMerge merge = session.merges.mergeOf(subscription, "b");

    @BeforeEach
    void start() {
        subscription.messagesArrived(queue);
    }

    @AfterEach
    void close() {
        session.close();
        loop.close();
        channel.flush();
        channel.finishAndReleaseAll();
    }

    private static final class HandMade implements SharedQueue {
        MessageWindow window = MessageWindow.emptyAt(0);
        CompletableFuture<Long> located = CompletableFuture.completedFuture(0L);
        CompletableFuture<Slice> fetched = new CompletableFuture<>();
        long fetchedFrom = -1;
        long locatedFrom = -1;
        long reached = -1;

        @Override
        public void reached(long offset) {
            reached = offset;
        }

        @Override
        public QueueName name() {
            return QUEUE;
        }

        @Override
        public String broker() {
            return "b";
        }

        @Override
        public MessageWindow window() {
            return window;
        }

        @Override
        public CompletionStage<Long> locate(long mark) {
            locatedFrom = mark;
            return located;
        }

        @Override
        public CompletionStage<Slice> fetch(long offset, int max) {
            fetchedFrom = offset;
            return fetched;
        }

        void setWindow(long first, int count, Qos qos) {
            window = MessageWindow.emptyAt(first).append(messages(first, count, qos), count, Long.MAX_VALUE);
        }
    }

    /** Offset n has log position 1000 + n. */
    private static List<StoredMessage> messages(long first, int count, Qos qos) {
        return IntStream.range(0, count)
                .mapToObj(i -> new StoredMessage(
                        new Message(new TopicName("a"), Payload.ofUtf8("m" + (first + i)), qos, false, null),
                        first + i,
                        1_000 + first + i,
                        0))
                .toList();
    }

    private static StoredMessage at(long offset) {
        return messages(offset, 1, Qos.AT_MOST_ONCE).get(0);
    }

    @Test
    void tellsTheQueueWhenItHasPassedTheWholeWindow() {
        queue.setWindow(0, 2, Qos.AT_LEAST_ONCE);

        assertThat(merge.deliver(1)).isOne();
        assertThat(queue.reached).isEqualTo(-1);
        assertThat(merge.deliver(10)).isOne();
        assertThat(queue.reached).isEqualTo(2);
    }

    @Test
    void passesTheWholeBurstWithItsLastMessageOfTheQueue() {
        Message message = at(0).message();
        List<StoredMessage> parts =
                List.of(StoredMessage.part(message, 0, 1_002, 0), StoredMessage.part(message, 0, 1_005, 0));
        queue.window =
                MessageWindow.emptyAt(0).append(List.of(StoredMessage.ofParts(0, 1_009, 0, parts)), 1, Long.MAX_VALUE);

        assertThat(merge.deliver(1)).isOne();
        assertThat(cursor.sentUpTo()).isEqualTo(1_003);
        assertThat(merge.deliver(1)).isOne();
        assertThat(cursor.sentUpTo()).isEqualTo(1_010);
    }

    @Test
    void isReleasedOnlyAtTheEndAndItsSuccessorContinuesThere() {
        queue.setWindow(0, 2, Qos.AT_LEAST_ONCE);
        assertThat(subscription.release("b")).isFalse();
        assertThat(merge.deliver(10)).isEqualTo(2);
        var position = subscription.position();

        assertThat(subscription.release("b")).isTrue();

        assertThat(subscription.position()).isEqualTo(position);
        assertThat(subscription.reachedOffsets()).isEqualTo(Map.of("b", 2L));
        HandMade next = new HandMade();
        next.setWindow(0, 3, Qos.AT_LEAST_ONCE);
        subscription.messagesArrived(next);
        assertThat(merge.deliver(10)).isEqualTo(1);
        assertThat(next.locatedFrom).isEqualTo(1_002);
    }

    @Test
    void reportsThePositionBehindTheLastSentMessage() {
        assertThat(cursor.sentUpTo()).isEqualTo(-1);
        queue.setWindow(0, 5, Qos.AT_LEAST_ONCE);
        assertThat(merge.deliver(3)).isEqualTo(3);
        assertThat(cursor.sentUpTo()).isEqualTo(1_003);
        assertThat(merge.deliver(10)).isEqualTo(2);
        assertThat(cursor.sentUpTo()).isEqualTo(1_005);
    }

    @Test
    void deliversNoMoreThanTheGivenNumber() {
        queue.setWindow(0, 5, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(3)).isEqualTo(3);
        assertThat(merge.stopReason).isEqualTo(MessageSource.StopReason.YIELDED);
        assertThat(merge.deliver(3)).isEqualTo(2);
        assertThat(merge.stopReason).isEqualTo(MessageSource.StopReason.IDLE);
    }

    @Test
    void skipsMessagesBeforeTheStartPosition() {
        queue.window = MessageWindow.emptyAt(0)
                .append(
                        List.of(
                                new StoredMessage(at(0).message(), 0, 900, 0),
                                new StoredMessage(at(1).message(), 1, 999, 0),
                                new StoredMessage(at(2).message(), 2, 1_000, 0)),
                        10,
                        Long.MAX_VALUE);
        assertThat(merge.deliver(10)).isEqualTo(1);
    }

    @Test
    void waitsForItsOffsetIfTheWindowHasNotReachedIt() {
        queue.located = new CompletableFuture<>();
        queue.setWindow(0, 3, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(10)).isZero();
        queue.located.complete(7L);
        assertThat(merge.deliver(10)).isZero();
        assertThat(fakes.meters.count("mqtt_cursor_resets")).isZero();
    }

    @Test
    void missesNothingAfterTheBrokerHasLostItsQueue() {
        queue.setWindow(0, 3, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(10)).isEqualTo(3);
        queue.window = MessageWindow.emptyAt(0, 1).append(secondEra(5), 5, Long.MAX_VALUE);
        assertThat(merge.deliver(10)).isEqualTo(5);
        assertThat(queue.locatedFrom).as("behind what was delivered").isEqualTo(1_003);
        assertThat(cursor.sentUpTo()).isEqualTo(9_005);
        assertThat(fakes.meters.count("mqtt_cursor_resets")).isEqualTo(1);
    }

    @Test
    void dropsFetchedMessagesAfterTheBrokerHasLostItsQueue() {
        queue.setWindow(0, 1, Qos.AT_MOST_ONCE);
        merge.deliver(10);
        queue.setWindow(5, 5, Qos.AT_MOST_ONCE);
        merge.deliver(10);
        queue.window = MessageWindow.emptyAt(0, 1).append(secondEra(2), 2, Long.MAX_VALUE);
        queue.fetched.complete(new SharedQueue.Slice(messages(1, 4, Qos.AT_MOST_ONCE), 5));
        assertThat(merge.deliver(100)).isEqualTo(2);
    }

    /** Offset n has log position 9000 + n, after all messages of the earlier queue. */
    private static List<StoredMessage> secondEra(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new StoredMessage(at(i).message(), i, 9_000 + i, 0))
                .toList();
    }

    @Test
    void looksUpItsOffsetOnce() {
        queue.located = new CompletableFuture<>();
        merge.deliver(10);
        merge.deliver(10);
        queue.located.complete(0L);
        queue.setWindow(0, 2, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(10)).isEqualTo(2);
    }

    @Test
    void continuesFromFetchedMessagesToTheWindowWithoutGapOrRepetition() {
        queue.setWindow(0, 1, Qos.AT_MOST_ONCE);
        merge.deliver(10);
        queue.setWindow(5, 5, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(10)).isZero();
        assertThat(queue.fetchedFrom).isEqualTo(1);
        // The store has newer messages than the window. Messages that both have come from the window.
        queue.fetched.complete(new SharedQueue.Slice(messages(1, 20, Qos.AT_MOST_ONCE), 21));
        assertThat(merge.deliver(100)).isEqualTo(9);
        assertThat(cursor.sentUpTo()).isEqualTo(1_010);
        assertThat(fakes.meters.discarded("expired_at_broker")).isZero();
    }

    @Test
    void countsMissingMessages() {
        queue.setWindow(10, 1, Qos.AT_MOST_ONCE);
        assertThat(merge.deliver(10)).isZero();
        queue.fetched.complete(new SharedQueue.Slice(List.of(at(2), at(3), at(6)), 9));
        assertThat(merge.deliver(10)).isEqualTo(3);
        assertThat(cursor.sentUpTo()).isEqualTo(1_007);
        assertThat(fakes.meters.discarded("expired_at_broker")).isEqualTo(2 + 2 + 2);
    }

    @Test
    void ignoresAnswersAfterTheEnd() {
        queue.setWindow(10, 1, Qos.AT_MOST_ONCE);
        merge.deliver(10);
        session.unsubscribe(subscription);
        queue.fetched.complete(new SharedQueue.Slice(messages(0, 3, Qos.AT_MOST_ONCE), 3));
        assertThat(merge.deliver(10)).isZero();
        assertThat(fakes.meters.gauge("mqtt_cursors_behind")).isZero();
    }
}
