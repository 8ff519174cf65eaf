// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SendBarrierTest {

    private static final Layout NEXT = new Layout(BrokerChoice.TOPIC, Set.of("broker-a"));

    private final SendBarrier barrier = new SendBarrier(BrokerChoice.FIRST_LEVEL);
    private final List<String> started = new ArrayList<>();

    @Test
    void aHoldWaitsOnlyForEarlierWork() {
        enter("earlier");
        CompletableFuture<Void> finished = barrier.hold().toCompletableFuture();
        enter("later");
        assertThat(finished).isNotDone();

        barrier.leave();

        assertThat(finished).isDone();
        assertThat(started).containsExactly("earlier FIRST_LEVEL");
    }

    @Test
    void heldWorkStartsWithTheNextLayoutAndIsNotOvertaken() {
        assertThat(barrier.hold().toCompletableFuture()).isDone();
        barrier.enter(() -> enter("third"));
        enter("second");

        barrier.release(NEXT);
        enter("fourth");

        assertThat(started).containsExactly("second TOPIC", "third TOPIC", "fourth TOPIC");
    }

    @Test
    void theNextHoldWaitsForReleasedWork() {
        assertThat(barrier.hold().toCompletableFuture()).isDone();
        enter("held");
        barrier.release(NEXT);

        CompletableFuture<Void> finished = barrier.hold().toCompletableFuture();
        assertThat(finished).isNotDone();
        barrier.leave();
        assertThat(finished).isDone();
    }

    private void enter(String work) {
        barrier.enter(() -> started.add(work + " " + barrier.layout().choice().text()));
    }
}
