// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.apache.rocketmq.mqtt.ds.read.StartPointRequests.AT_ONCE;
import static org.apache.rocketmq.mqtt.ds.read.StartPointRequests.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.StartPoint;
import org.junit.jupiter.api.Test;

final class StartPointRequestsTest {

    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long now;
    private long sent;
    private final StartPointRequests requests = new StartPointRequests(
            () -> CompletableFuture.completedStage(answer(++sent)), (millis, task) -> timers.add(task), () -> now);

    private static StartPoint answer(long number) {
        return new StartPoint(Map.of("b", number));
    }

    private List<CompletableFuture<StartPoint>> ask(int callers) {
        return Stream.generate(() -> requests.ask().toCompletableFuture())
                .limit(callers)
                .toList();
    }

    private void endPeriod() {
        now += PERIOD_NANOS;
        timers.remove().run();
    }

    @Test
    void fewCallersNeverWait() {
        for (int period = 0; period < 3; period++) {
            assertThat(ask(AT_ONCE)).allMatch(CompletableFuture::isDone);
            now += PERIOD_NANOS;
        }
    }

    @Test
    void manyCallersShareOneLaterRequestInEachPeriod() {
        ask(AT_ONCE);
        for (int period = 1; period <= 3; period++) {
            List<CompletableFuture<StartPoint>> waiting = ask(100);
            assertThat(waiting).noneMatch(CompletableFuture::isDone);

            endPeriod();

            assertThat(waiting).extracting(CompletableFuture::join).containsOnly(answer(AT_ONCE + period));
        }
    }

    @Test
    void callersAskAtOnceAgainAfterAQuietPeriod() {
        ask(AT_ONCE + 1);
        endPeriod();

        assertThat(ask(1)).allMatch(CompletableFuture::isDone);
    }
}
