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

final class OwnersTest {
    private final DefaultEventExecutor thread = new DefaultEventExecutor();
    private final List<String> taken = new ArrayList<>();
    private final List<Recorder> created = new ArrayList<>();
    private final Owners<String, String> owners = new Owners<>((key, all) -> new Recorder());

    @AfterEach
    void stop() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void anItemOfTheOwnLoopIsTakenAtOnce() {
        onLoop(() -> {
            owners.add("key", "a");
            assertThat(taken).containsExactly("a");
        });
    }

    @Test
    void anItemDoesNotOvertakeOneFromAnotherThread_MQTT_4_6_0_5() {
        onLoop(() -> {
            owners.add("key", "a");
            CompletableFuture.runAsync(() -> owners.add("key", "b")).join();
            owners.release("key", created.get(0));
            owners.add("key", "c");
        });

        onLoop(() -> assertThat(taken).containsExactly("a", "b", "c"));
        assertThat(created).hasSize(1);
    }

    @Test
    void aFormerOwnerDoesNotReleaseThePresentOne() {
        onLoop(() -> {
            owners.add("key", "a");
            owners.release("key", created.get(0));
            assertThat(owners.has("key")).isFalse();
            owners.add("key", "b");
            owners.release("key", created.get(0));
            assertThat(owners.has("key")).isTrue();
        });
    }

    private void onLoop(Runnable task) {
        thread.submit(task).syncUninterruptibly();
    }

    private final class Recorder extends Owners.Owner<String> {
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
