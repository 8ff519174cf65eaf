// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the commit log of one broker. Immutable; stored in the metadata for all gateways and restarts.
 *
 * <p>A broker can lose part of its log: its disk is replaced, or a slave that was behind becomes the master. New
 * messages then get the offsets of lost ones. To keep the order, each loss starts a new <em>log generation</em>, and a
 * <em>log position</em> consists of the generation and the offset.
 *
 * @param starts offsets at which this generation and those before it start, the latest first. Messages that survive a
 *     loss keep their positions
 * @param mark position after all messages known to be stored; -1 if unknown
 * @param firstMark the mark when the broker first reported the end of its log; -1 if it has not yet
 * @param term of the master whose log reaches the mark
 * @param markedMillis when the mark or the term last changed, by the clock of a gateway
 */
public record CommitLogState(
        long generation, List<Long> starts, long mark, long firstMark, MasterTerm term, long markedMillis) {

    public static final CommitLogState UNKNOWN = new CommitLogState(0, List.of(0L), -1, -1, MasterTerm.UNKNOWN, 0);

    /** Messages that survive more losses than this get new positions, and are delivered again. */
    static final int MAX_STARTS = 64;

    /** The lower bits of a position hold the offset: up to a petabyte of commit log. */
    private static final int OFFSET_BITS = 50;

    /** Half of the generations that fit into a position. */
    private static final long MANY_GENERATIONS = 1L << (Long.SIZE - OFFSET_BITS - 2);

    /** An offset combined with the number of a generation. */
    public static long combine(long generation, long offset) {
        return (generation << OFFSET_BITS) + offset;
    }

    public static long generationOf(long position) {
        return position >> OFFSET_BITS;
    }

    public static long offsetOf(long position) {
        return position & ((1L << OFFSET_BITS) - 1);
    }

    public long positionOf(long offset) {
        int earlier = 0;
        while (earlier < starts.size() && offset < starts.get(earlier)) {
            earlier++;
        }
        return combine(generation - earlier, offset);
    }

    /** The position from which on the log has changed in the last losses; 0 if they are too many to know. */
    public long firstChangeIn(long losses) {
        return losses > starts.size()
                ? 0
                : positionOf(starts.stream().limit(losses).min(Long::compare).orElseThrow());
    }

    /** Whether the messages of a log that begins at this offset leave half of the starts for real losses. */
    public boolean hasSpareStarts(long logStart) {
        return starts.stream().skip(MAX_STARTS / 2).allMatch(start -> start <= logStart);
    }

    /** Whether a generation may start although no loss is certain. */
    boolean hasSpareGenerations() {
        return generation < MANY_GENERATIONS;
    }

    /** A message at this position is stored. */
    public CommitLogState withMessageAt(long position, long nowMillis) {
        return position < mark
                ? this
                : new CommitLogState(generation, starts, position + 1, firstMark, term, later(nowMillis));
    }

    public CommitLogState inTerm(MasterTerm next, long nowMillis) {
        return next.equals(term)
                ? this
                : new CommitLogState(generation, starts, mark, firstMark, next, later(nowMillis) + 1);
    }

    /** Never goes back, although the clocks of gateways differ. */
    private long later(long nowMillis) {
        return Math.max(markedMillis, nowMillis);
    }

    /** The broker reported that its log ends here. The mark never goes back. */
    public CommitLogState reaching(long offset, long nowMillis) {
        long end = Math.max(mark, positionOf(offset));
        return new CommitLogState(
                generation,
                starts,
                end,
                firstMark < 0 ? end : firstMark,
                term,
                end == mark ? markedMillis : later(nowMillis));
    }

    /** The next generation if the log ends before the given mark, and no more is known; null if it does not. */
    public @Nullable CommitLogState lossAt(long offset, long markBefore, long nowMillis) {
        if (positionOf(offset) >= markBefore) {
            return null;
        }
        // With less than half of the log left, the broker has an empty store with new messages. Otherwise the end of
        // the log is missing, and the messages before it are the known ones.
        boolean isNewStore = offset < offsetOf(markBefore) / 2;
        return nextGeneration(isNewStore ? 0 : offset, offset, nowMillis);
    }

    /** The log has other messages than before from the offset {@code start} to its {@code end}. */
    public CommitLogState nextGeneration(long start, long end, long nowMillis) {
        List<Long> all = Stream.concat(Stream.of(start), starts.stream())
                .limit(MAX_STARTS)
                .toList();
        return new CommitLogState(generation + 1, all, combine(generation + 1, end), firstMark, term, later(nowMillis));
    }

    /** The state to store before the first mark is used; null if there is a first mark. */
    public @Nullable CommitLogState firstAt(long offset, long nowMillis) {
        return firstMark >= 0 ? null : reaching(offset, nowMillis);
    }

    /** Whether this state should replace a stored one. */
    public boolean isNewerThan(CommitLogState stored) {
        if (generation != stored.generation) {
            return generation > stored.generation;
        }
        if (term.epoch() > 0 && term.epoch() < stored.term.epoch()) {
            return false; // a replaced master can go on writing
        }
        return mark == stored.mark
                ? !term.equals(stored.term) && markedMillis > stored.markedMillis
                : mark > stored.mark;
    }

    /**
     * Combines this state with the one that another gateway stored: the later generation, or else the higher mark. A
     * mark of another term is ignored: it would look like lost messages when this gateway meets the new master.
     */
    public CommitLogState adopt(CommitLogState stored) {
        if (mark < 0) {
            return stored;
        }
        if (stored.generation < generation) {
            return this;
        }
        CommitLogState latest =
                stored.generation > generation || (stored.term.equals(term) && stored.mark > mark) ? stored : this;
        return new CommitLogState(
                stored.generation,
                stored.starts,
                latest.mark,
                firstMark < 0 ? stored.firstMark : Math.min(firstMark, stored.firstMark),
                latest.term,
                latest.markedMillis);
    }
}
