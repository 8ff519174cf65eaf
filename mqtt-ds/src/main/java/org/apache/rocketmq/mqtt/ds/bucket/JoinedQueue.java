// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;

/**
 * The entries of a light queue before the boundary of its broker, and then those of its wide bucket. The latter begin at a
 * fixed offset, and the former end there. So a reader that starts behind the boundary never asks for the queue itself,
 * which the broker would remember, and an older subscriber can still join it. Thread-safe.
 */
final class JoinedQueue implements OffsetQueue {

    /**
     * The offset of the first entry of the bucket. The earlier queue may have had any number of entries, as long as the
     * broker keeps fewer than these, which would fill 700 TB. Its own offsets can be the same as those of this queue.
     */
    static final long JOINT = 1L << 40;

    private final OffsetQueue earlier;
    private final OffsetQueue bucket;
    private final long boundary;
    private final Supplier<CompletionStage<Boolean>> hasEarlier;

    /** The number of entries before the boundary; -1 until it is needed. */
    private volatile long earlierEntries = -1;

    /**
     * @param earlier may have further entries behind the boundary, which do not count
     * @param hasEarlier false if all messages before the boundary are deleted. Fails if the server may lack some
     */
    JoinedQueue(OffsetQueue earlier, OffsetQueue bucket, long boundary, Supplier<CompletionStage<Boolean>> hasEarlier) {
        this.earlier = earlier;
        this.bucket = bucket;
        this.boundary = boundary;
        this.hasEarlier = hasEarlier;
    }

    @Override
    public CompletionStage<Long> end() {
        return bucket.end().thenApply(end -> JOINT + end);
    }

    private CompletionStage<Long> countEarlier() {
        long known = earlierEntries;
        if (known >= 0) {
            return CompletableFuture.completedStage(known);
        }
        return hasEarlier
                .get()
                .thenCompose(has ->
                        has ? earlier.locate(boundary).thenApply(Found::offset) : CompletableFuture.completedStage(0L))
                .thenApply(count -> {
                    earlierEntries = count;
                    return count;
                });
    }

    @Override
    public CompletionStage<Found> locate(long position) {
        if (position >= boundary) {
            return bucket.locate(position)
                    .thenApply(found ->
                            new Found(JOINT + found.offset(), JOINT + found.end(), Math.max(boundary, found.from())));
        }
        return countEarlier().thenCompose(count -> {
            CompletionStage<Found> inEarlier =
                    count == 0 ? CompletableFuture.completedStage(new Found(0, 0, 0)) : earlier.locate(position);
            return inEarlier.thenCombine(
                    end(), (found, end) -> new Found(JOINT - Math.max(0, count - found.offset()), end, found.from()));
        });
    }

    @Override
    public CompletionStage<PullResponse> pull(long offset, int max) {
        if (offset >= JOINT) {
            return bucket.pull(offset - JOINT, max)
                    .thenApply(pulled -> new PullResponse(
                            pulled.outcome(),
                            pulled.messages(),
                            JOINT + pulled.next(),
                            pulled.min() == 0 ? 0 : JOINT + pulled.min(),
                            JOINT + pulled.max()));
        }
        return countEarlier().thenCompose(count -> {
            long first = JOINT - count;
            return offset < first
                    ? end().thenApply(end -> new PullResponse(Outcome.OFFSET_MOVED, List.of(), first, first, end))
                    : earlier.pull(offset - first, (int) Math.min(max, JOINT - offset))
                            .thenCombine(end(), (pulled, end) -> beforeJoint(pulled, offset, first, end));
        });
    }

    /** A broker skips expired entries, so that a pull can reach further than it was meant to. */
    private static PullResponse beforeJoint(PullResponse pulled, long offset, long first, long end) {
        long min = Math.min(JOINT, first + pulled.min());
        long next = Math.min(JOINT, first + pulled.next());
        long counting = next - first - pulled.firstFrom(offset - first);
        List<MessageExt> entries =
                pulled.messages().stream().limit(Math.max(0, counting)).toList();
        Outcome outcome =
                !entries.isEmpty() ? Outcome.FOUND : next == offset ? Outcome.NOTHING_MATCHED : Outcome.OFFSET_MOVED;
        return new PullResponse(outcome, entries, next, min, end);
    }
}
