// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.junit.jupiter.api.Test;

final class StepExecutorTest {
    private final Queue<Runnable> pullLoop = new ConcurrentLinkedQueue<>();
    private final StepExecutor owner = new StepExecutor(pullLoop::add, new DelayedTasks());
    private final List<String> steps = new ArrayList<>();

    @Test
    void runsAStepAtOnceAlsoInsideAnother() {
        owner.execute(() -> {
            owner.execute(() -> steps.add("inner"));
            steps.add("outer");
        });

        assertThat(steps).containsExactly("inner", "outer");
        assertThat(pullLoop).isEmpty();
    }

    @Test
    void leavesTheStepOfAnotherThreadToTheLoopAndLetsNoLaterOneOvertakeIt() {
        owner.execute(() -> {
            fromOtherThread(() -> steps.add("first"));
            owner.execute(() -> steps.add("second"));
        });
        owner.execute(() -> steps.add("third"));
        assertThat(steps).isEmpty();

        pullLoop.remove().run();
        owner.execute(() -> steps.add("at once"));

        assertThat(steps).containsExactly("first", "second", "third", "at once");
        assertThat(pullLoop).isEmpty();
    }

    @Test
    void goesOnAfterStepsThatFail() {
        Runnable failing = () -> {
            throw new IllegalStateException("a fault");
        };
        assertThatIllegalStateException()
                .isThrownBy(() -> owner.execute(() -> {
                    fromOtherThread(failing);
                    fromOtherThread(() -> steps.add("next"));
                    failing.run();
                }));

        pullLoop.remove().run();

        assertThat(steps).containsExactly("next");
    }

    @Test
    void runsEachStepOfManyThreadsOnceAndInTheirOrder() throws Exception {
        int perThread = 50_000;
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            StepExecutor shared = new StepExecutor(threads, new DelayedTasks());
            int[] next = new int[4];
            int[] inOrder = {0};
            CountDownLatch done = new CountDownLatch(next.length * perThread);
            IntStream.range(0, next.length)
                    .forEach(thread -> threads.execute(() -> IntStream.range(0, perThread)
                            .forEach(number -> shared.execute(() -> {
                                inOrder[0] += next[thread]++ == number ? 1 : 0;
                                done.countDown();
                            }))));

            assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(inOrder[0]).isEqualTo(next.length * perThread);
        } finally {
            threads.shutdown();
        }
    }

    private void fromOtherThread(Runnable step) {
        CompletableFuture.runAsync(() -> owner.execute(step), task -> new Thread(task).start())
                .join();
    }
}
