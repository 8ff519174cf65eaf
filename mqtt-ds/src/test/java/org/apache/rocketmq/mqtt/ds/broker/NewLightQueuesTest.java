// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.junit.jupiter.api.Test;

final class NewLightQueuesTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Scheduler scheduler = new Scheduler() {
        @Override
        public void after(long millis, Runnable task) {
            tasks.add(task);
        }

        @Override
        public RepeatingTask every(long millis, Runnable task) {
            throw new UnsupportedOperationException();
        }
    };

    @Test
    void doesNotWaitForAQueueOfAFormerLog() {
        Broker broker = Brokers.knownTo(9_000_000);
        NewLightQueues queues =
                new NewLightQueues(broker, queue -> CompletableFuture.completedStage(0L), () -> {}, scheduler);
        CompletionStage<Boolean> exists = queues.await("%LMQ%a%", 8_000_000);
        runSomeTasks();
        assertThat(exists).isNotDone();

        assertThat(Brokers.endsAt(broker, 700)).isTrue();
        runSomeTasks();

        assertThat(exists).isCompletedWithValue(false);
        assertThat(tasks).isEmpty();
    }

    @Test
    void asksForAllQueuesOfAReferenceInTwoSteps() {
        List<CompletableFuture<Long>> open = new ArrayList<>();
        NewLightQueues queues = new NewLightQueues(
                Brokers.knownTo(9_000_000),
                queue -> {
                    open.add(new CompletableFuture<>());
                    return open.get(open.size() - 1);
                },
                () -> {},
                scheduler);
        String names = IntStream.range(0, 64).mapToObj(i -> "%LMQ%" + i).collect(Collectors.joining(","));

        CompletionStage<Boolean> exists = queues.await(names, 8_000_000);

        List<Integer> steps = new ArrayList<>();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            if (!open.isEmpty()) {
                steps.add(open.size());
                open.forEach(end -> end.complete(1L));
                open.clear();
            }
        }
        assertThat(steps).containsExactly(1, 63);
        assertThat(exists).isCompletedWithValue(true);
    }

    private void runSomeTasks() {
        for (int i = 0; i < 10 && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }
}
