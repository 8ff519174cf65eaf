// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.fetch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.model.Skipped;
import org.apache.rocketmq.mqtt.common.model.Unwanted;
import org.apache.rocketmq.mqtt.ds.format.Tally;
import org.jspecify.annotations.Nullable;

/**
 * One search for the next entry of a light queue that a subscriber may want. It reads forward, and jumps where two
 * {@linkplain Tally tallies} account for all entries between them. See ADR 034. One step runs at a time and owns the state.
 */
final class SkipSearch {

    /** Brokers return at most so many entries at once. */
    static final int PAGE = 32;

    private static final int MOST_PER_READ = 8 * PAGE;

    /** Then the search returns what it has, since the session may have ended. */
    private static final int MOST_READS = 128;

    /** Each jump is so many times longer than the one before, until one fails. */
    private static final int GROWTH = 8;

    private final Source source;
    private final Unwanted unwanted;
    private final long start;
    private final long end;

    private Skipped skipped = Skipped.NOTHING;
    private int reads;

    /** Entries that were read since the last jump. */
    private long readInRow;

    /** Where the entries of several gateways alternate, all jumps fail. So they are tried less and less often. */
    private long readBeforeJump;

    @FunctionalInterface
    interface Source {

        /** At most so many unwanted entries from an offset on. */
        CompletionStage<Stretch> read(long offset, int count);
    }

    /**
     * @param assignedOffset the offset that the broker meant it to have, which is higher if it has dropped entries
     * @param logOffset without the log generation
     * @param skipped this entry alone
     */
    record Entry(
            long offset,
            long assignedOffset,
            long logOffset,
            long storedAtMillis,
            Skipped skipped,
            @Nullable Tally tally) {}

    /** @param isLast whether the entry behind these consecutive ones cannot be skipped */
    record Stretch(List<Entry> entries, boolean isLast) {

        Stretch plus(Stretch next) {
            return new Stretch(
                    Stream.concat(entries.stream(), next.entries.stream()).toList(), next.isLast);
        }
    }

    /**
     * An entry at which a jump can start or end.
     *
     * @param tally has counted up to this entry; null if all messages up to it are unwanted
     */
    private record Anchor(Entry entry, @Nullable Tally tally) {}

    SkipSearch(Source source, Unwanted unwanted, long start, long end) {
        this.source = source;
        this.unwanted = unwanted;
        this.start = start;
        this.end = end;
    }

    CompletionStage<Skipped> run() {
        return readOn(PAGE).thenApply(done -> skipped);
    }

    private long next() {
        return start + skipped.entries();
    }

    private boolean isOver() {
        return next() >= end || reads >= MOST_READS;
    }

    private CompletionStage<Stretch> read(long offset, int count) {
        reads++;
        return source.read(offset, (int) Math.min(count, end - offset));
    }

    private CompletionStage<Void> readOn(int count) {
        if (isOver()) {
            return CompletableFuture.completedStage(null);
        }
        return read(next(), count).thenCompose(read -> {
            int size = read.entries.size();
            readInRow += size;
            Anchor anchor = read.isLast || readInRow < readBeforeJump ? null : anchorIn(read);
            for (Entry entry : read.entries) {
                if (anchor == null || entry.offset <= anchor.entry.offset) {
                    skipped = skipped.plus(entry.skipped);
                }
            }
            if (read.isLast) {
                return CompletableFuture.completedStage(null);
            }
            if (anchor == null) {
                return readOn(Math.min(2 * size, size < count ? PAGE : MOST_PER_READ));
            }
            readBeforeJump = 2 * readInRow + 1;
            return jump(anchor, (long) GROWTH * size, end, size).thenCompose(done -> readOn(size));
        });
    }

    /**
     * @param from the last entry that is skipped
     * @param limit the end, or the offset at which a jump has failed
     * @param count how many entries to read to find an anchor
     */
    private CompletionStage<Void> jump(Anchor from, long distance, long limit, int count) {
        long target = Math.min(next() + distance, limit == end ? end - 2L * count : (next() + limit) / 2);
        if (target - next() < count || isOver()) {
            return CompletableFuture.completedStage(null);
        }
        return anchorAt(target, count).thenCompose(to -> {
            Skipped between = to.map(found -> between(from, found)).orElse(null);
            if (between == null) {
                return jump(from, distance, target, count);
            }
            skipped = skipped.plus(between);
            readInRow = 0;
            readBeforeJump = 0;
            return jump(to.orElseThrow(), Math.min(end, GROWTH * distance), limit, count);
        });
    }

    /** Tallies are further apart where a gateway had many messages in flight. */
    private CompletionStage<Optional<Anchor>> anchorAt(long offset, int count) {
        return read(offset, count).thenCompose(read -> {
            Anchor anchor = anchorIn(read);
            return anchor == null && read.entries.size() == count && count < MOST_PER_READ
                    ? anchorAt(offset, MOST_PER_READ)
                    : CompletableFuture.completedStage(Optional.ofNullable(anchor));
        });
    }

    /** The last one; null if there is none. */
    private @Nullable Anchor anchorIn(Stretch read) {
        Map<Long, Entry> byLogOffset = new HashMap<>();
        Anchor last = null;
        for (Entry entry : read.entries) {
            Entry counted = entry.tally == null ? null : byLogOffset.get(entry.tally.lastLogOffset());
            if (unwanted.includesAllUpTo(entry.skipped.lastPosition(), entry.storedAtMillis)) {
                last = new Anchor(entry, null);
            } else if (counted != null) {
                last = new Anchor(counted, entry.tally);
            }
            byLogOffset.put(entry.logOffset, entry);
        }
        return last;
    }

    /** The entries behind one anchor up to another; null unless all are known to be unwanted. */
    private @Nullable Skipped between(Anchor from, Anchor to) {
        long entries = to.entry.offset - from.entry.offset;
        long position = to.entry.skipped.lastPosition();
        if (to.tally == null) {
            double messagesPerEntry = (double) (skipped.missed() + skipped.expired()) / skipped.entries();
            return new Skipped(entries, position, Math.round(entries * messagesPerEntry), 0);
        }
        if (from.tally == null
                || from.tally.id() != to.tally.id()
                || to.tally.entries() - from.tally.entries() != entries
                || to.entry.assignedOffset - from.entry.assignedOffset != entries) {
            return null;
        }
        return unwanted.skip(
                entries, to.tally.lifetimes().minus(from.tally.lifetimes()), position, to.entry.storedAtMillis);
    }
}
