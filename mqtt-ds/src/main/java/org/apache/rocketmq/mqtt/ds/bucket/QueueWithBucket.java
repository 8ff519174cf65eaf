// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.bucket;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.ds.broker.Broker;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse;
import org.apache.rocketmq.mqtt.ds.broker.PullResponse.Outcome;
import org.apache.rocketmq.mqtt.ds.broker.pull.QueueOffsetSearch.Found;
import org.apache.rocketmq.mqtt.ds.bucket.Splits.Split;
import org.jspecify.annotations.Nullable;

/**
 * A light queue and its bucket as one queue, in the order of the commit log. The offset of an entry is the number of
 * entries before it in both.
 *
 * <p>The two cannot be read at one instant. But a broker indexes its log in order, so an answer lacks nothing that is
 * before an entry of an earlier answer. The parts are therefore asked one after the other, and entries behind the last
 * one of the first answer are left for later. Both parts must be read from one server. Thread-safe.
 */
final class QueueWithBucket implements OffsetQueue {

    /** The place in the log of an entry that has expired: before all others. */
    private static final long EXPIRED = -1;

    /** Fewer entries of the bucket are always pulled. */
    static final int BACKLOG = 8;

    private final Part own;
    private final Part bucket;
    private final Predicate<MessageExt> isWanted;
    private final Splits splits = new Splits();

    /** The part that had the last wanted message, and probably gets the next one. Null until that is known. */
    private volatile @Nullable Part likely;

    private static final class Part {
        final OffsetQueue queue;

        /** Pulling from a queue creates it, and that is what buckets avoid. */
        volatile boolean exists;

        /** The end when it was last asked for; 0 after the other way to read a backlog has found nothing. */
        volatile long backlogEnd;

        Part(OffsetQueue queue) {
            this.queue = queue;
        }

        CompletionStage<Long> end() {
            return queue.end().thenApply(end -> {
                exists = end > 0;
                backlogEnd = end;
                return end;
            });
        }

        CompletionStage<Page> read(long offset, int max) {
            if (exists || offset > 0) {
                return pull(offset, max);
            }
            return end().thenCompose(end ->
                    end > 0 ? pull(offset, max) : CompletableFuture.completedStage(new Page(this, 0, List.of(), 0, 0)));
        }

        CompletionStage<Page> readBacklog(long offset, int max, LongFunction<CompletionStage<PullResponse>> way) {
            return way.apply(offset).thenCompose(found -> {
                if (found.messages().isEmpty()) {
                    backlogEnd = 0;
                    return read(offset, max);
                }
                return CompletableFuture.completedStage(pageOf(found, offset));
            });
        }

        CompletionStage<Page> pull(long offset, int max) {
            return queue.pull(offset, max).thenApply(pulled -> pageOf(pulled, offset));
        }

        private Page pageOf(PullResponse pulled, long offset) {
            return new Page(this, pulled.firstFrom(offset), pulled.messages(), pulled.min(), pulled.max());
        }

        Page pageOf(Found found) {
            PullResponse entries = found.entries();
            return entries == null
                    ? new Page(this, found.offset(), List.of(), 0, found.end())
                    : pageOf(entries, found.offset());
        }

        CompletionStage<Long> placeOf(long offset) {
            return pull(offset, 1).thenApply(page -> {
                if (page.first == offset && page.entries.isEmpty()) {
                    throw new GatewayException(Category.RETRY, queue + " has no entry at offset " + offset);
                }
                return page.first > offset ? EXPIRED : page.placeOf(0);
            });
        }
    }

    /** @param first offset of the first entry; above the requested one if entries have expired */
    private record Page(Part part, long first, List<MessageExt> entries, long min, long end) {

        /** {@link Long#MAX_VALUE} behind the last entry. */
        long placeOf(int index) {
            return index < entries.size() ? entries.get(index).getCommitLogOffset() : Long.MAX_VALUE;
        }

        long lastPlace() {
            return entries.isEmpty() ? EXPIRED : placeOf(entries.size() - 1);
        }

        boolean isAtEnd() {
            return first + entries.size() >= end;
        }
    }

    /** @param isWanted false for entries that are in the bucket for other queues */
    QueueWithBucket(OffsetQueue own, OffsetQueue bucket, Predicate<MessageExt> isWanted) {
        this.own = new Part(own);
        this.bucket = new Part(bucket);
        this.isWanted = isWanted;
    }

    private Part likely() {
        Part known = likely;
        return known != null ? known : own.exists ? own : bucket;
    }

    private Part otherThan(Part part) {
        return part == own ? bucket : own;
    }

    @Override
    public CompletionStage<Long> end() {
        return own.end().thenCombine(bucket.end(), Long::sum);
    }

    /** Remembers how the parts divide the offset, unless the bucket has grown meanwhile. */
    @Override
    public CompletionStage<Found> locate(long position) {
        return locate(bucket.queue.locate(position), inBucket -> own.queue.locate(position));
    }

    /** The same with other ways to search the parts. */
    CompletionStage<Found> locate(CompletionStage<Found> ofBucket, Function<Found, CompletionStage<Found>> ofOwn) {
        return ofBucket.thenCompose(inBucket -> ofOwn.apply(inBucket)
                .thenCompose(inOwn ->
                        isUnchanged(bucket, inBucket, inOwn).thenApply(isSame -> join(inOwn, inBucket, isSame))));
    }

    /** Saves a request if only the own queue has new entries. */
    CompletionStage<Found> locateOwnFirst(CompletionStage<Found> ofOwn, Supplier<CompletionStage<Found>> ofBucket) {
        return ofOwn.thenCompose(inOwn -> ofBucket.get()
                .thenCompose(inBucket ->
                        isUnchanged(own, inOwn, inBucket).thenApply(isSame -> join(inOwn, inBucket, isSame))));
    }

    /** The part that has answered first may have got an entry before one that the other has shown. True if that does not matter. */
    private static CompletionStage<Boolean> isUnchanged(Part first, Found earlier, Found later) {
        boolean matters =
                later.entries() != null || (later.offset() > 0 && earlier.isAtEnd() && later.from() != Broker.NOWHERE);
        return matters ? first.end().thenApply(end -> end == earlier.end()) : CompletableFuture.completedStage(true);
    }

    private Found join(Found inOwn, Found inBucket, boolean isUnchanged) {
        Split split = new Split(inOwn.offset(), inBucket.offset());
        splits.reached(inOwn.end(), inBucket.end());
        bucket.backlogEnd = inBucket.end();
        long from = Math.max(inOwn.from(), inBucket.from());
        boolean isExact = from != Broker.NOWHERE && (isUnchanged || (!inOwn.isAtEnd() && !inBucket.isAtEnd()));
        if (isExact) {
            remember(split);
        }
        return new Found(
                split.offset(),
                inOwn.end() + inBucket.end(),
                from,
                isExact && isUnchanged ? entriesAt(split, own.pageOf(inOwn), bucket.pageOf(inBucket)) : null);
    }

    /** Null unless the searches have brought all entries of both parts. */
    private @Nullable PullResponse entriesAt(Split split, Page inOwn, Page inBucket) {
        int count = inOwn.entries.size() + inBucket.entries.size();
        if (count == 0 || !inOwn.isAtEnd() || !inBucket.isAtEnd()) {
            return null;
        }
        Read read = new Read(split.offset(), split, count, null);
        return read.response(
                read.merge(inOwn, inBucket, Long.MAX_VALUE), inOwn.min + inBucket.min, inOwn.end + inBucket.end);
    }

    /** Readers may have offsets up to this end, from the time when the own queue was read alone. */
    void ownHasReached(long end) {
        splits.reached(end, 0);
    }

    /** The bucket probably reaches this end, so that the first read can take the way for a backlog. */
    void expectBucketEnd(long end) {
        bucket.backlogEnd = end;
    }

    /** Null unless the offset was read or {@linkplain #remember remembered} recently. */
    @Nullable
    Split splitAt(long offset) {
        return splits.find(offset);
    }

    /** The parts were found to divide an offset like this, without a pull. */
    void remember(Split split) {
        splits.reached(split.own(), split.bucket());
        splits.add(split, new BitSet(0), 0);
    }

    @Override
    public CompletionStage<PullResponse> pull(long offset, int max) {
        return pull(offset, max, null);
    }

    /** @param ofBacklog another way to read many entries of the bucket from an offset on. It may find none */
    CompletionStage<PullResponse> pull(
            long offset, int max, @Nullable LongFunction<CompletionStage<PullResponse>> ofBacklog) {
        Split known = splits.find(offset);
        if (known != null) {
            return new Read(offset, known, max, ofBacklog).start();
        }
        Split earlierEnds = splits.ends();
        return own.end().thenCombine(bucket.end(), Split::new).thenCompose(end -> {
            long left = Math.min(offset - earlierEnds.lostAt(end), end.offset());
            return left < offset
                    ? CompletableFuture.completedStage(shortenedTo(Math.max(0, left)))
                    : bisect(offset, Math.max(0, offset - end.bucket()), Math.min(offset, end.own()))
                            .thenCompose(from -> new Read(offset, from, max, ofBacklog).start());
        });
    }

    /** At least {@code low} and at most {@code high} of the entries before the offset are in the own queue. */
    private CompletionStage<Split> bisect(long offset, long low, long high) {
        if (low == high) {
            return CompletableFuture.completedStage(new Split(low, offset - low));
        }
        long middle = low + (high - low) / 2;
        return own.placeOf(middle)
                .thenCombine(bucket.placeOf(offset - middle - 1), (inOwn, inBucket) -> inOwn < inBucket)
                .thenCompose(isBefore -> isBefore ? bisect(offset, middle + 1, high) : bisect(offset, low, middle));
    }

    /** The broker has lost messages, or one of the parts was deleted. */
    private PullResponse shortenedTo(long end) {
        splits.clear();
        return new PullResponse(Outcome.OFFSET_MOVED, List.of(), end, 0, end);
    }

    /** One pull from the merged queue. */
    private final class Read {
        private final long requested;
        private final Split from;
        private final int max;
        private final @Nullable LongFunction<CompletionStage<PullResponse>> ofBacklog;

        /** @param from behind the requested offset if the entries in between have expired */
        Read(long requested, Split from, int max, @Nullable LongFunction<CompletionStage<PullResponse>> ofBacklog) {
            this.requested = requested;
            this.from = from;
            this.max = max;
            this.ofBacklog = ofBacklog;
        }

        CompletionStage<PullResponse> start() {
            return read(likely()).thenCompose(this::complete);
        }

        private long offsetIn(Part part) {
            return part == own ? from.own() : from.bucket();
        }

        private CompletionStage<Page> read(Part part) {
            return part == bucket && ofBacklog != null && bucket.backlogEnd - from.bucket() >= BACKLOG
                    ? bucket.readBacklog(from.bucket(), max, ofBacklog)
                    : part.read(offsetIn(part), max);
        }

        private CompletionStage<PullResponse> complete(Page earlier) {
            return read(otherThan(earlier.part)).thenCompose(later -> {
                boolean isOtherWayRound = earlier.entries.isEmpty() && !later.entries.isEmpty();
                return isOtherWayRound
                        ? read(earlier.part).thenCompose(again -> combine(later, again))
                        : combine(earlier, later);
            });
        }

        private CompletionStage<PullResponse> combine(Page earlier, Page later) {
            Page inOwn = earlier.part == own ? earlier : later;
            Page inBucket = earlier.part == own ? later : earlier;
            long lost = from.lostAt(new Split(inOwn.end, inBucket.end));
            if (lost > 0) {
                return CompletableFuture.completedStage(shortenedTo(Math.max(0, requested - lost)));
            }
            Split kept = new Split(inOwn.first, inBucket.first);
            if (!kept.equals(from)) {
                return new Read(requested, kept, max, ofBacklog).start();
            }
            long last = Math.min(earlier.lastPlace(), later.isAtEnd() ? Long.MAX_VALUE : later.lastPlace());
            return CompletableFuture.completedStage(
                    response(merge(inOwn, inBucket, last), inOwn.min + inBucket.min, inOwn.end + inBucket.end));
        }

        /** The entries up to a place in the log. */
        private List<MessageExt> merge(Page inOwn, Page inBucket, long last) {
            List<MessageExt> merged = new ArrayList<>();
            BitSet isOwn = new BitSet();
            int ofOwn = 0;
            int ofBucket = 0;
            while (merged.size() < max && Math.min(inOwn.placeOf(ofOwn), inBucket.placeOf(ofBucket)) <= last) {
                boolean isNextOwn = inOwn.placeOf(ofOwn) < inBucket.placeOf(ofBucket);
                MessageExt next = isNextOwn ? inOwn.entries.get(ofOwn++) : inBucket.entries.get(ofBucket++);
                if (isWanted.test(next)) {
                    likely = isNextOwn ? own : bucket;
                }
                isOwn.set(merged.size(), isNextOwn);
                merged.add(next);
            }
            splits.add(from, isOwn, merged.size());
            return merged;
        }

        private PullResponse response(List<MessageExt> entries, long min, long end) {
            long next = from.offset() + entries.size();
            Outcome outcome;
            if (!entries.isEmpty()) {
                outcome = Outcome.FOUND;
            } else if (next > requested) {
                outcome = Outcome.OFFSET_MOVED;
            } else {
                outcome = next < end ? Outcome.NOTHING_MATCHED : Outcome.NOTHING_NEW;
            }
            return new PullResponse(outcome, entries, next, min, end);
        }
    }
}
