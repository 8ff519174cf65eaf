// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.mqtt.common.model.ClientId;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.junit.jupiter.api.Test;

final class SendBarrierTest {

    private static final Layout NEXT = new Layout(BrokerChoice.TOPIC, Set.of("broker-a"), false);
    private static final ClientId PUMP = new ClientId("pump");
    private static final ClientId VALVE = new ClientId("valve");

    private final EmbeddedChannel one = new EmbeddedChannel();
    private final EmbeddedChannel two = new EmbeddedChannel();
    private OwnerLoop caller = new OwnerLoop(one.eventLoop());
    private final SendBarrier barrier = new SendBarrier(BrokerChoice.FIRST_LEVEL, () -> caller);
    private final List<String> started = new ArrayList<>();

    @Test
    void aHoldWaitsOnlyForEarlierWork() {
        CompletableFuture<Void> earlier = enter(PUMP, "earlier");
        CompletableFuture<Void> finished = barrier.hold().toCompletableFuture();
        var _ = enter(PUMP, "later");
        assertThat(finished).isNotDone();

        earlier.complete(null);

        assertThat(finished).isDone();
        assertThat(started).containsExactly("earlier FIRST_LEVEL");
    }

    @Test
    void heldWorkStartsWithTheNextLayoutAndIsNotOvertaken() {
        hold();
        barrier.enter(PUMP, new CompletableFuture<>(), () -> send(PUMP, "third"));
        send(PUMP, "first");

        barrier.release(NEXT);
        send(PUMP, "second");
        one.runPendingTasks();
        send(PUMP, "fourth");

        assertThat(started).containsExactly("first TOPIC", "second TOPIC", "third TOPIC", "fourth TOPIC");
    }

    @Test
    void heldWorkStartsOnTheLoopOfItsPublishersFirstCall() {
        hold();
        send(PUMP, "first");
        caller = new OwnerLoop(two.eventLoop());
        send(VALVE, "other");
        send(PUMP, "second");

        barrier.release(NEXT);
        assertThat(started).isEmpty();
        two.runPendingTasks();
        send(PUMP, "third");
        assertThat(started).containsExactly("other TOPIC");
        one.runPendingTasks();

        assertThat(started).containsExactly("other TOPIC", "first TOPIC", "second TOPIC", "third TOPIC");
    }

    @Test
    void theNextHoldWaitsForReleasedWork() {
        hold();
        CompletableFuture<Void> held = enter(PUMP, "held");
        barrier.release(NEXT);
        one.runPendingTasks();

        CompletableFuture<Void> finished = barrier.hold().toCompletableFuture();
        assertThat(finished).isNotDone();
        held.complete(null);
        assertThat(finished).isDone();
    }

    @Test
    void aHoldLastsUntilItsWorkHasEndedInAnyWay() {
        assertThat(barrier.afterHold().toCompletableFuture()).isDone();
        hold();
        CompletableFuture<Void> held = enter(PUMP, "held");
        barrier.release(NEXT);
        one.runPendingTasks();
        barrier.release(NEXT);
        assertThat(barrier.afterHold().toCompletableFuture()).isNotDone();

        held.completeExceptionally(new IllegalStateException("not stored"));

        assertThat(barrier.afterHold().toCompletableFuture()).isCompleted();
    }

    @Test
    void theNextHoldKeepsWorkThatHasNotStarted() {
        hold();
        send(PUMP, "held");
        barrier.release(barrier.layout());

        hold();
        one.runPendingTasks();
        barrier.release(NEXT);
        one.runPendingTasks();

        assertThat(started).containsExactly("held TOPIC");
    }

    @Test
    void workThatThrowsFailsAndHoldsNothingUp() {
        hold();
        CompletableFuture<Void> broken = new CompletableFuture<>();
        barrier.enter(PUMP, broken, () -> {
            throw new IllegalStateException("a bug");
        });
        send(PUMP, "next");

        barrier.release(NEXT);
        one.runPendingTasks();

        assertThat(broken).isCompletedExceptionally();
        assertThat(started).containsExactly("next TOPIC");
        assertThat(barrier.running()).isZero();
    }

    private void hold() {
        assertThat(barrier.hold().toCompletableFuture()).isDone();
    }

    /** The work ends as soon as it has started. */
    private void send(ClientId publisher, String work) {
        enter(publisher, work).complete(null);
    }

    private CompletableFuture<Void> enter(ClientId publisher, String work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        barrier.enter(
                publisher,
                done,
                () -> started.add(work + " " + barrier.layout().choice().text()));
        return done;
    }
}
