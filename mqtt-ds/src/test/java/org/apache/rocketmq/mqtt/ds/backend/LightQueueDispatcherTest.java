// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.rocketmq.mqtt.common.internal.backlog.BacklogLimits;
import org.apache.rocketmq.mqtt.common.model.Message;
import org.apache.rocketmq.mqtt.common.model.Payload;
import org.apache.rocketmq.mqtt.common.model.Qos;
import org.apache.rocketmq.mqtt.common.model.QueueName;
import org.apache.rocketmq.mqtt.common.model.TopicName;
import org.apache.rocketmq.mqtt.common.port.CountingMeters;
import org.apache.rocketmq.mqtt.common.port.InMemoryRoutes;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.DelayedTasks;
import org.apache.rocketmq.mqtt.ds.broker.Brokers;
import org.apache.rocketmq.mqtt.ds.directory.QueueDirectory;
import org.junit.jupiter.api.Test;

final class LightQueueDispatcherTest {

    private static final QueueName A = new QueueName("%LMQ%a");
    private static final Message MESSAGE =
            new Message(new TopicName("t/x"), Payload.ofUtf8("payload"), Qos.AT_LEAST_ONCE, false, null);

    private final DelayedTasks delayed = new DelayedTasks();
    private final List<Set<QueueName>> attempts = new ArrayList<>();
    private final List<BooleanSupplier> inStore = new ArrayList<>();
    private Category why = Category.RETRY;
    private boolean broken;
    private final FakeAssignment assignment = new FakeAssignment();
    private final LightQueueDispatcher dispatcher = new LightQueueDispatcher(
            (message, queues, key, again, since, wanted) -> {
                attempts.add(Set.copyOf(queues));
                inStore.add(wanted);
                if (broken) {
                    throw new IllegalStateException("broken");
                }
                return CompletableFuture.failedStage(new GatewayException(why, "away"));
            },
            new FakeLightQueues(Brokers.named("a")),
            new QueueDirectory(new InMemoryRoutes(), false, () -> true),
            (queue, broker, position, content, source) -> {},
            topic -> true,
            new RepeatedSends(
                    (broker, topic, key) -> CompletableFuture.completedStage(List.of()), new CountingMeters()),
            topic -> {},
            () -> BacklogLimits.NONE,
            delayed,
            new CountingMeters());

    @Test
    void storesNothingWhileAnotherNodeMayHaveTakenOver() {
        assignment.sure = false;
        CompletableFuture<Void> done = dispatched(A);
        assertThat(attempts).isEmpty();
        assignment.sure = true;
        delayed.run();
        assertThat(attempts).hasSize(1);
        assignment.over = true;
        delayed.run();
        assertThat(done).isCompletedExceptionally();
        assertThat(attempts).hasSize(1);
        assertThat(delayed.isEmpty()).isTrue();
    }

    @Test
    void aQueuedMessageIsWantedOnlyWhileTheAssignmentIsSure() {
        why = Category.UNWANTED;
        CompletableFuture<Void> done = dispatched(A);
        BooleanSupplier wanted = inStore.get(0);
        assertThat(wanted.getAsBoolean()).isTrue();
        assignment.sure = false;
        assertThat(wanted.getAsBoolean()).as("another node may dispatch it").isFalse();
        delayed.run();
        assertThat(attempts).hasSize(1);
        assignment.sure = true;
        assertThat(wanted.getAsBoolean()).isTrue();
        delayed.run();
        assertThat(attempts).as("not wanted is not refused").hasSize(2);
        assertThat(done).isNotDone();
        assignment.over = true;
        assertThat(wanted.getAsBoolean()).isFalse();
        delayed.run();
        assertThat(done).isCompletedExceptionally();
    }

    @Test
    void anExceptionOfTheStoreEndsTheDispatch() {
        CompletableFuture<Void> done = dispatched(A);
        broken = true;
        delayed.run();
        assertThat(done).isCompletedExceptionally();
        assertThat(delayed.isEmpty()).isTrue();
    }

    private CompletableFuture<Void> dispatched(QueueName... missing) {
        return dispatcher
                .copy(MESSAGE, Set.of(missing), "key", false, null, assignment, () -> {})
                .toCompletableFuture();
    }
}
