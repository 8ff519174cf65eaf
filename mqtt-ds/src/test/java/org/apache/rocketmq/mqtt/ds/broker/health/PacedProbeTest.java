// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.health.PacedProbe.Outcome;
import org.junit.jupiter.api.Test;

final class PacedProbeTest {

    private final DelayedTasks waits = new DelayedTasks();
    private final DelayedTasks pauses = new DelayedTasks();
    private final List<Long> pauseMillis = new ArrayList<>();
    private final List<CompletableFuture<Outcome>> sent = new ArrayList<>();
    private final List<Boolean> withProgress = new ArrayList<>();
    private boolean answersPings;
    private final PacedProbe probe = new PacedProbe(this::request, this::ping, Runnable::run, new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            if (delayMillis == PacedProbe.PERIOD_MILLIS) {
                waits.after(delayMillis, task);
            } else {
                pauseMillis.add(delayMillis);
                pauses.after(delayMillis, task);
            }
        }

        @Override
        public RepeatingTask every(long millis, Runnable task) {
            throw new UnsupportedOperationException();
        }
    });

    @Test
    void callersDuringARequestShareTheNextOne() {
        CompletableFuture<Void> first = send(false);
        CompletableFuture<Void> second = send(true);
        CompletableFuture<Void> third = send(false);

        end(Outcome.ANSWERED);
        assertThat(first).isCompleted();
        assertThat(second).as("the answer may be older than the call").isNotDone();
        end(Outcome.ANSWERED);

        assertThat(third).isCompleted();
        assertThat(withProgress).containsExactly(false, true);
    }

    @Test
    void sendsNoSecondRequestWhileOneIsOpen() {
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Void> caller = send(true);
            waits.run();
            assertThat(caller).isCompleted();
        }
        assertThat(sent).hasSize(1);
        assertThat(probe.isLate()).isTrue();

        end(Outcome.ANSWERED);
        assertThat(probe.isLate()).isFalse();
        assertThat(sent).as("during the pause").hasSize(1);
        pauses.run();
        assertThat(withProgress).as("no caller waits for the progress").containsExactly(true, false);
    }

    @Test
    void doublesThePauseUntilAnAnswerComesInTime() {
        for (int i = 0; i < 8; i++) {
            answerLate();
        }
        CompletableFuture<Void> inTime = send(false);
        end(Outcome.ANSWERED);
        assertThat(inTime).isCompleted();
        answerLate();

        assertThat(pauseMillis).containsExactly(100L, 200L, 400L, 800L, 1_600L, 3_200L, 5_000L, 5_000L, 100L);
    }

    @Test
    void repeatsARefusedRequestOnlyWhileCallersWait() {
        CompletableFuture<Void> caller = send(false);
        end(Outcome.REFUSED);
        pauses.run();
        assertThat(caller).isNotDone();
        passPeriods(PacedProbe.PERIODS_OF_REFUSALS);
        end(Outcome.REFUSED);
        pauses.run();

        assertThat(caller).isCompleted();
        assertThat(sent).hasSize(2);
    }

    @Test
    void waitsForASlowServerThatAnswersPings() {
        answersPings = true;
        CompletableFuture<Void> caller = send(false);

        passPeriods(PacedProbe.PERIODS_UNTIL_STUCK - 1);
        assertThat(caller).isNotDone();
        assertThat(probe.isLate()).isFalse();

        end(Outcome.ANSWERED);
        assertThat(caller).isCompleted();
        assertThat(pauseMillis).isEmpty();
    }

    @Test
    void aServerThatAnswersOnlyPingsDoesNotHoldCallersForEver() {
        answersPings = true;
        CompletableFuture<Void> caller = send(false);

        passPeriods(PacedProbe.PERIODS_UNTIL_STUCK);

        assertThat(caller).isCompleted();
        assertThat(probe.isLate()).isTrue();
    }

    private void passPeriods(int count) {
        for (int i = 0; i < count; i++) {
            waits.run();
        }
    }

    private CompletionStage<?> ping() {
        return answersPings
                ? CompletableFuture.completedStage(true)
                : CompletableFuture.failedStage(new TimeoutException());
    }

    private void answerLate() {
        CompletableFuture<Void> caller = send(false);
        waits.run();
        assertThat(caller).isCompleted();
        end(Outcome.ANSWERED);
        pauses.run();
    }

    private CompletableFuture<Void> send(boolean needsProgress) {
        return probe.send(needsProgress).toCompletableFuture();
    }

    private void end(Outcome outcome) {
        sent.get(sent.size() - 1).complete(outcome);
    }

    private CompletionStage<Outcome> request(boolean needsProgress) {
        withProgress.add(needsProgress);
        sent.add(new CompletableFuture<>());
        return sent.get(sent.size() - 1);
    }
}
