// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.port.Duties.Duty;
import org.apache.rocketmq.mqtt.ds.backend.topic.TopicStart;
import org.jspecify.annotations.Nullable;

/** A shard of the topics, by the hash of their names. Owned by the scheduler's thread; begin and end hand over. */
final class TopicShard implements Duty {

    /** Number of shards. Changing it moves topics between shards, which all nodes must do at once. */
    static final int COUNT = 16;

    private final int number;
    private final BackendContext context;
    private final TopicStart directFrom;
    private @Nullable ShardReader reader; // null unless the shard is assigned to this node
    private boolean closed;

    TopicShard(int number, BackendContext context, TopicStart directFrom) {
        this.number = number;
        this.context = context;
        this.directFrom = directFrom;
    }

    /** The shard of a topic: the same on all nodes, in all versions. */
    static int of(String topic) {
        int hash = topic.hashCode() * 0x9E3779B9;
        return (hash >>> 16) % COUNT;
    }

    boolean has(String topic) {
        return of(topic) == number;
    }

    String name() {
        return "feed/" + number;
    }

    @Override
    public void begin(BooleanSupplier sure) {
        context.owner().execute(() -> {
            if (!closed) {
                ShardReader started = new ShardReader(context, directFrom, name(), this::has, sure);
                reader = started;
                started.begin();
            }
        });
    }

    @Override
    public CompletionStage<Void> end() {
        return Stages.start(this::endReader, context.owner());
    }

    private CompletionStage<Void> endReader() {
        ShardReader ending = reader;
        reader = null;
        return ending == null ? CompletableFuture.completedStage(null) : ending.end();
    }

    void ifAssigned(Consumer<ShardReader> action) {
        if (reader != null) {
            action.accept(reader);
        }
    }

    /** Ends the assignment and accepts no other. */
    CompletionStage<Void> close() {
        closed = true;
        return endReader();
    }
}
