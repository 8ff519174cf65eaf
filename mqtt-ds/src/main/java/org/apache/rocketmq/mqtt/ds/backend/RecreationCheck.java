// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.pull.ConsumeQueue;
import org.apache.rocketmq.mqtt.ds.format.CutOffsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a consume queue was deleted and created again, also if it has grown beyond its checkpoint: its entry at offset 0 is
 * then later in the commit log than {@link Checkpoint#firstEntry}. A queue whose first entry has expired costs no request. Thread-safe.
 */
final class RecreationCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RecreationCheck.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConsumeQueue source;
    private final Broker broker;
    private final Checkpoint checkpoint;
    private final Runnable onRecreation;
    /** The end of the queue at the last check; -1 before the first. */
    private volatile long checkedEnd = -1;

    private volatile long dueNanos;
    private volatile boolean isRecreated;

    RecreationCheck(ConsumeQueue source, Broker broker, Checkpoint checkpoint, Runnable onRecreation) {
        this.source = source;
        this.broker = broker;
        this.checkpoint = checkpoint;
        this.onRecreation = onRecreation;
        this.dueNanos = broker.host().nanos();
    }

    /** True until the queue is read from its beginning again. */
    boolean isRecreated() {
        return isRecreated;
    }

    /** Only the first messages of a reader wait for the check. */
    CompletionStage<PullResponse> after(long offset, PullResponse pulled) {
        long now = broker.host().nanos();
        if (offset == 0) {
            checkpoint.firstEntry = ShardCheckpoints.NONE;
            isRecreated = false;
            checkedEnd = 0;
            dueNanos = now;
        }
        boolean isKnown = checkpoint.firstEntry != ShardCheckpoints.NONE;
        if (pulled.min() > 0 && !isKnown && broker.mark() >= 0) {
            checkpoint.firstEntry = broker.logOffsetOf(broker.mark());
        } else if (pulled.min() == 0 && pulled.max() > 0 && pulled.max() != checkedEnd && now - dueNanos >= 0) {
            boolean isFirst = isKnown && checkedEnd < 0;
            dueNanos = now + PAUSE_NANOS;
            checkedEnd = pulled.max();
            CompletionStage<Void> checked = check();
            if (isFirst) {
                return checked.thenApply(done -> pulled);
            }
        }
        return CompletableFuture.completedStage(pulled);
    }

    private CompletionStage<Void> check() {
        long known = checkpoint.firstEntry;
        return source.firstEntry()
                .thenAccept(position -> position.map(broker::logOffsetOf).ifPresent(first -> compare(known, first)))
                .exceptionally(fault -> {
                    checkedEnd = 0;
                    LOG.debug(
                            "broker={} is asked for the first entry of a queue after a later pull: {}",
                            broker,
                            fault.toString());
                    return null;
                });
    }

    private void compare(long known, long first) {
        if (known == ShardCheckpoints.NONE) {
            checkpoint.firstEntry = first;
        } else if (first > known && known == checkpoint.firstEntry && CutOffsets.restore(known, first) != first) {
            isRecreated = true;
            onRecreation.run();
        }
    }
}
