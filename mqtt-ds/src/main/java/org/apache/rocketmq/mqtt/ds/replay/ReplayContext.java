// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.replay;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.rocketmq.mqtt.common.internal.host.Backoff;
import org.apache.rocketmq.mqtt.common.internal.host.MemoryBudget;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.Cluster;
import org.apache.rocketmq.mqtt.ds.broker.RequestQueue;
import org.apache.rocketmq.mqtt.ds.directory.ParentTopics;

/** What the replays of a gateway share: their thread, and the limits that protect other traffic. Replay thread only. */
final class ReplayContext {
    static final Backoff RETRIES = new Backoff(100, 2_000);

    /** Replays that read old messages from one broker at a time. The others wait for their turn. */
    private static final int READERS_OF_BROKER = 2;

    private static final long NANOS_PER_MILLI = 1_000_000;

    final Cluster cluster;
    final ParentTopics parents;
    final Executor thread;
    final Meters.Counter examined;
    final ReplayPace pace;
    final DeletedHistory deleted;
    final MemoryBudget memory;
    private final Scheduler scheduler;

    private final Map<Broker, RequestQueue> turns = new HashMap<>();

    ReplayContext(
            Cluster cluster,
            ParentTopics parents,
            ReplaySettings settings,
            MemoryBudget memory,
            LongSupplier liveMessages,
            Executor thread,
            Scheduler scheduler,
            Meters meters) {
        this.cluster = cluster;
        this.parents = parents;
        this.thread = thread;
        this.scheduler = scheduler;
        this.pace = new ReplayPace(settings, liveMessages, cluster.host().nanos());
        this.deleted =
                new DeletedHistory(cluster.calls().admin()::logStart, this::after, meters, cluster.host()::nanos);
        this.memory = memory;
        this.examined = meters.counter("mqtt_replay_examined");
    }

    void after(long millis, Runnable task) {
        scheduler.after(millis, () -> thread.execute(task));
    }

    /**
     * Reads old messages when it is the turn of this replay, and the pace allows it.
     *
     * @param step completes on the replay thread, with the number of messages that it has examined
     */
    CompletionStage<Integer> inTurn(Broker broker, Supplier<CompletionStage<Integer>> step) {
        return turns.computeIfAbsent(broker, first -> new RequestQueue(READERS_OF_BROKER))
                .run(() -> pause().thenCompose(over -> {
                    long begin = cluster.host().nanos();
                    return step.get().thenApply(messages -> {
                        pace.examined(messages, begin);
                        return messages;
                    });
                }));
    }

    private CompletionStage<Void> pause() {
        long nanos = pace.waitNanos(cluster.host().nanos());
        if (nanos == 0) {
            return CompletableFuture.completedStage(null);
        }
        CompletableFuture<Void> over = new CompletableFuture<>();
        after(nanos / NANOS_PER_MILLI + 1, () -> over.complete(null));
        return over.thenCompose(done -> pause());
    }
}
