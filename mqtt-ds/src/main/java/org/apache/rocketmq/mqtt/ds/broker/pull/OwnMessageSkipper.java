// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.pull;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.rocketmq.mqtt.common.runtime.Scheduler;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.BrokerCalls;
import org.apache.rocketmq.mqtt.ds.broker.PullFilter;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.QueueAddress;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.broker.queue.OwnOffsets;
import org.apache.rocketmq.mqtt.ds.broker.queue.OwnOffsets.Run;

/**
 * Reads a consume queue without the messages that this gateway has stored: reading them back costs as much as storing
 * them. The broker answers each send with the offset of the message. If these offsets have no gap, the queue has no
 * other message between them. One pull runs at a time and owns the state.
 */
public final class OwnMessageSkipper implements ConsumeQueue {

    /** A queue that others use often is always read. */
    static final int SHORTEST_RUN = 64;

    static final long LOOK_MILLIS = 10;

    /** After so long without a send, the broker is asked: a message of a service may be the last one in the queue. */
    static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The reader's checkpoint moves at least so often. */
    static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConsumeQueue queue;
    private final OwnOffsets own;
    private final Broker broker;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;

    private long unknownAt = -1; // the queue has a message there that no send is known to have stored

    OwnMessageSkipper(ConsumeQueue queue, OwnOffsets own, Broker broker, Scheduler scheduler, LongSupplier nanoTime) {
        this.queue = queue;
        this.own = own;
        this.broker = broker;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
    }

    /** Like {@link ConsumeQueue#at}. */
    public static Function<QueueAddress, ConsumeQueue> at(BrokerCalls calls, long holdMillis, Scheduler scheduler) {
        return queue -> new OwnMessageSkipper(
                ConsumeQueue.at(calls, holdMillis).apply(queue),
                calls.sends().ownOffsetsIn(queue),
                queue.broker(),
                scheduler,
                calls.host()::nanos);
    }

    @Override
    public CompletionStage<PullResponse> pull(PullFilter filter, long offset, int max) {
        Run run = runBefore(offset);
        long now = nanoTime.getAsLong();
        boolean isSteady = run.isLast() && now - run.previousNanos() < 2 * QUIET_NANOS;
        boolean isWorthIt = run.end() - run.first() >= SHORTEST_RUN && (isSteady || run.end() - offset > max);
        boolean isFiltered = filter.isSql() && broker.capabilities().filtersByProperty();
        // Only the master tells the end of the queue, but a slave answers pulls.
        if (isFiltered || !broker.answers() || offset == unknownAt || !isWorthIt) {
            return queue.pull(filter, offset, max);
        }
        CompletableFuture<Void> over = new CompletableFuture<>();
        watch(offset, now, over);
        return over.thenCompose(done -> skip(filter, offset, max));
    }

    /** May run beside a {@link #pull}. */
    @Override
    public CompletionStage<PullResponse> pullNow(PullFilter filter, long offset, int max, long end) {
        long from = broker.answers() ? Math.min(end, runBefore(offset).end()) : offset;
        if (from <= offset) {
            return queue.pullNow(filter, offset, max, end);
        }
        return queue.pullNow(filter, from, max, end)
                .thenApply(pulled -> pulled.outcome() == PullResponse.Outcome.NOTHING_NEW
                        ? new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), from, pulled.min(), from)
                        : pulled);
    }

    private Run runBefore(long offset) {
        return own.runBefore(offset, broker.logGeneration());
    }

    private void watch(long offset, long sinceNanos, CompletableFuture<Void> over) {
        Run run = runBefore(offset);
        long now = nanoTime.getAsLong();
        if (run.isLast() && now - run.latestNanos() < QUIET_NANOS && now - sinceNanos < LONGEST_NANOS) {
            // All queues look at the same times, so that the scheduler wakes once for them.
            long millis = LOOK_MILLIS - Math.floorMod(TimeUnit.NANOSECONDS.toMillis(now), LOOK_MILLIS);
            scheduler.after(millis, () -> watch(offset, sinceNanos, over));
        } else {
            over.complete(null);
        }
    }

    /** Not beyond the end of the queue, which follows the sends a little later: brokers refuse such an offset. */
    private CompletionStage<PullResponse> skip(PullFilter filter, long offset, int max) {
        if (runBefore(offset).end() <= offset) {
            return queue.pull(filter, offset, max);
        }
        return queue.end().thenCompose(end -> {
            long next = Math.min(end, runBefore(offset).end());
            if (next <= offset) {
                return queue.pull(filter, offset, max);
            }
            unknownAt = next < end ? next : -1;
            return CompletableFuture.completedStage(
                    new PullResponse(PullResponse.Outcome.NOTHING_MATCHED, List.of(), next, -1, end));
        });
    }

    /** The reader looks for its place anew, perhaps in a topic that was deleted and created again. */
    private void forgetOffsets() {
        own.clear();
        unknownAt = -1;
    }

    @Override
    public CompletionStage<Long> end() {
        forgetOffsets();
        return queue.end();
    }

    @Override
    public CompletionStage<Found> firstAtOrAfter(long position) {
        forgetOffsets();
        return queue.firstAtOrAfter(position);
    }

    @Override
    public CompletionStage<Optional<Long>> firstEntry() {
        return queue.firstEntry();
    }
}
