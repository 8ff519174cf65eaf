// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.backend;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.format.Reference;

/**
 * How many messages a {@link MergingReader} gathers while its last batch is being added. The end of a batch cuts a step
 * for each broker short, so a backlog needs large batches. But the checkpoints and a handover wait for whole batches,
 * and these take memory. Owned by the reader.
 */
final class BatchLimit {

    /** Enough for one step. A batch may have so many, however slow or large they are. */
    static final int FEWEST = Reference.MOST;

    static final int MOST = 16 * FEWEST;

    /** For the batches of all readers of the services' topics. A {@link TopicFollower} counts its own. */
    static final long MOST_BYTES = 24 << 20;

    /** The aim for the time that a batch takes. */
    static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The objects that stand for one message. */
    private static final long OVERHEAD_BYTES = 1 << 10;

    private final AtomicLong bytesOfAll;
    private int messages = FEWEST;

    /** @param bytesOfAll is shared with the other readers */
    BatchLimit(AtomicLong bytesOfAll) {
        this.bytesOfAll = bytesOfAll;
    }

    boolean hasRoom(int gathered) {
        return gathered < FEWEST || (gathered < messages && bytesOfAll.get() < MOST_BYTES);
    }

    /** Returns the bytes that the message is counted with, until {@link #onDone}. */
    long take(MessageExt message) {
        byte[] body = message.getBody(); // it is larger than in the store if the producer has compressed it
        long bytes = OVERHEAD_BYTES + Math.max(message.getStoreSize(), body == null ? 0 : body.length);
        bytesOfAll.addAndGet(bytes);
        return bytes;
    }

    /** The next batch may have as many messages as fit into the aim at the speed of this one. */
    void onDone(int batch, long bytes, long afterNanos) {
        bytesOfAll.addAndGet(-bytes);
        long fitting = batch * BATCH_NANOS / Math.max(afterNanos, 1);
        messages = (int) Math.max(FEWEST, Math.min(MOST, fitting));
    }
}
