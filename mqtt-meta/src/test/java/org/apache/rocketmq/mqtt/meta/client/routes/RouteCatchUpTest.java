// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.client.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.junit.jupiter.api.Test;

final class RouteCatchUpTest {

    private final List<CompletableFuture<Void>> attempts = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final RouteCatchUp catchUp = new RouteCatchUp(this::attempt, () -> false, new Scheduler() {
        @Override
        public void after(long delayMillis, Runnable task) {
            timers.add(task);
        }

        @Override
        public Scheduler.RepeatingTask every(long pauseMillis, Runnable task) {
            throw new UnsupportedOperationException();
        }
    });

    private CompletionStage<Void> attempt() {
        CompletableFuture<Void> attempt = new CompletableFuture<>();
        attempts.add(attempt);
        return attempt;
    }

    @Test
    void callersShareAnAttemptThatBeginsAfterTheirCalls() {
        CompletionStage<Boolean> first = catchUp.request();
        CompletionStage<Boolean> second = catchUp.request();
        CompletionStage<Boolean> third = catchUp.request();

        attempts.get(0).complete(null);
        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isNotDone();

        attempts.get(1).complete(null);
        assertThat(second).isCompletedWithValue(true);
        assertThat(third).isCompletedWithValue(true);
        assertThat(attempts).hasSize(2);
    }

    @Test
    void callersDoNotWaitAfterATimeOutUntilTheMetadataAnswersAgain() {
        CompletionStage<Boolean> first = catchUp.request();
        CompletionStage<Boolean> second = catchUp.request();

        timers.remove(0).run();
        assertThat(first).isCompletedWithValue(false);
        assertThat(second).isCompletedWithValue(false);
        assertThat(catchUp.request()).isCompletedWithValue(false);

        attempts.get(0).completeExceptionally(new IllegalStateException("on purpose"));
        timers.remove(0).run();
        attempts.get(1).complete(null);
        CompletionStage<Boolean> later = catchUp.request();
        attempts.get(2).complete(null);
        assertThat(later).isCompletedWithValue(true);
    }

    @Test
    void callersThatNeedSlowMetadataShareItsAttempts() {
        CompletionStage<Void> first = catchUp.require();
        timers.remove(0).run();
        List<CompletionStage<Void>> later = List.of(catchUp.require(), catchUp.require());
        assertThat(attempts).hasSize(1);

        attempts.get(0).complete(null);
        assertThat(first).isCompleted();
        assertThat(later).allSatisfy(each -> assertThat(each).isNotDone());

        timers.remove(0).run();
        attempts.get(1).completeExceptionally(new IllegalStateException("on purpose"));
        assertThat(later).allSatisfy(each -> assertThat(each).isCompletedExceptionally());
        assertThat(attempts).hasSize(2);
    }

    @Test
    void aCallDuringTheAttemptThatEndsASilenceGetsAnotherOne() {
        assertThat(catchUp.request()).isNotDone();
        timers.remove(0).run();
        attempts.get(0).complete(null);
        timers.remove(0).run();

        assertThat(catchUp.request()).isCompletedWithValue(false);
        attempts.get(1).complete(null);
        assertThat(attempts).hasSize(3);

        attempts.get(2).complete(null);
        assertThat(attempts).hasSize(3);
    }
}
