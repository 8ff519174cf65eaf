// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartingSubscriptionsTest {

    private static final QueueName QUEUE = new QueueName("q");

    private final List<Runnable> timeouts = new ArrayList<>();
    private boolean brokersWork = true;
    private final StartingSubscriptions starting =
            new StartingSubscriptions((millis, task) -> timeouts.add(task), () -> brokersWork);
    private final CompletableFuture<StartPoint> ends = new CompletableFuture<>();

    private static StartPoint at(long position) {
        return new StartPoint(Map.of("b", position));
    }

    private CompletableFuture<StartPoint> subscribe() {
        return starting.startPoint(QUEUE, at(100), () -> null, () -> ends).toCompletableFuture();
    }

    @Test
    void startsWithTheFirstMessageThatIsStoredMeanwhile() {
        CompletableFuture<StartPoint> first = subscribe();
        starting.onStored(QUEUE, "b", 200);
        CompletableFuture<StartPoint> second = subscribe();
        starting.onStored(QUEUE, "b", 300);
        CompletableFuture<StartPoint> third = subscribe();
        ends.complete(at(400));
        assertThat(first).isCompletedWithValue(at(200));
        assertThat(second).isCompletedWithValue(at(300));
        assertThat(third).isCompletedWithValue(at(400));
    }

    @Test
    void anAnswerForOneSubscriptionLeavesTheOthersWaiting() {
        CompletableFuture<StartPoint> waiting = subscribe();
        assertThat(starting.startPoint(QUEUE, at(100), () -> null, () -> CompletableFuture.completedFuture(at(150)))
                        .toCompletableFuture())
                .isCompletedWithValue(at(150));
        starting.onStored(QUEUE, "b", 200);
        ends.complete(at(400));
        assertThat(waiting).isCompletedWithValue(at(200));
    }

    @Test
    void waitsForASendThatIsAnsweredAfterTheQuestion() {
        CompletableFuture<StartPoint> start = subscribe();
        CompletableFuture<Void> send = new CompletableFuture<>();
        starting.onSend(List.of(QUEUE), send);
        ends.complete(at(400));
        starting.onStored(QUEUE, "b", 200);
        send.complete(null);
        assertThat(start).isCompletedWithValue(at(200));
    }

    @Test
    void waitsForASendThatOvertookTheSubscribeOnAnotherThread() {
        CompletableFuture<Void> send = new CompletableFuture<>();
        CompletableFuture<StartPoint> start =
                starting.startPoint(QUEUE, at(100), () -> send, () -> ends).toCompletableFuture();
        ends.complete(at(400));
        starting.onStored(QUEUE, "b", 200);
        send.complete(null);
        assertThat(start).isCompletedWithValue(at(200));
    }

    @Test
    void startsBehindASendThatWasAnsweredBefore() {
        starting.onStored(QUEUE, "b", 200);
        ends.complete(at(400));
        assertThat(starting.startPoint(QUEUE, at(100), () -> CompletableFuture.completedStage(true), () -> ends)
                        .toCompletableFuture())
                .isCompletedWithValue(at(400));
        assertThat(timeouts).isEmpty();
    }

    @Test
    void waitsForASlowSendUntilABrokerFails() {
        CompletableFuture<StartPoint> start = subscribe();
        starting.onSend(List.of(QUEUE), new CompletableFuture<>());
        ends.complete(at(400));
        timeouts.remove(0).run();
        assertThat(start).isNotDone();

        brokersWork = false;
        timeouts.forEach(Runnable::run);
        assertThat(start).isCompletedWithValue(at(400));
    }

    @ParameterizedTest
    @CsvSource({"other,200", "q,50", "q,500"})
    void ignoresOtherQueuesAndMessagesOutsideTheWait(String queue, long position) {
        CompletableFuture<StartPoint> start = subscribe();
        starting.onStored(new QueueName(queue), "b", position);
        ends.complete(at(400));
        assertThat(start).isCompletedWithValue(at(400));
    }
}
