// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.ds.internal.OwnerLoop;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LoopWorkersTest {
    private final DefaultEventExecutor thread = new DefaultEventExecutor();
    private final List<String> taken = new ArrayList<>();
    private final List<Recorder> created = new ArrayList<>();
    private final LoopWorkers<String, String> workers = new LoopWorkers<>((key, all) -> new Recorder());

    @AfterEach
    void stop() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void anItemOfTheOwnLoopIsTakenAtOnce() {
        onLoop(() -> {
            workers.add("key", "a");
            assertThat(taken).containsExactly("a");
        });
    }

    @Test
    void anItemDoesNotOvertakeOneFromAnotherThread_MQTT_4_6_0_5() {
        onLoop(() -> {
            workers.add("key", "a");
            CompletableFuture.runAsync(() -> workers.add("key", "b"), Thread::startVirtualThread)
                    .join();
            workers.release("key", created.get(0));
            workers.add("key", "c");
        });

        onLoop(() -> assertThat(taken).containsExactly("a", "b", "c"));
        assertThat(created).hasSize(1);
    }

    @Test
    void aFormerWorkerDoesNotReleaseThePresentOne() {
        onLoop(() -> {
            workers.add("key", "a");
            workers.release("key", created.get(0));
            assertThat(workers.has("key")).isFalse();
            workers.add("key", "b");
            workers.release("key", created.get(0));
            assertThat(workers.has("key")).isTrue();
        });
    }

    private void onLoop(Runnable task) {
        thread.submit(task).syncUninterruptibly();
    }

    private final class Recorder extends LoopWorkers.Worker<String> {
        Recorder() {
            super(new OwnerLoop(thread));
            created.add(this);
        }

        @Override
        void add(String item) {
            assertThat(loop.isCurrent()).isTrue();
            taken.add(item);
        }
    }
}
