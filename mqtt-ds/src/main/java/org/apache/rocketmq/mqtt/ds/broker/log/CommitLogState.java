// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.log;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the commit log of one broker. Immutable; stored in the metadata for all gateways and restarts.
 *
 * <p>A broker can lose part of its log: its disk is replaced, or a slave that was behind becomes the master. New
 * messages then get the offsets of lost ones. To keep the order, each loss starts a new <em>log generation</em>, and a
 * <em>log position</em> is the offset plus 2^50 for each generation. Offsets can be larger than that step, so only this
 * state can take a position apart again.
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

    /** What each generation adds to an offset. It is part of the stored format. */
    public static final long STEP = 1L << 50;

    /**
     * The mark is polled, and a log needs two months at 50 MB/s to grow this much. So no position of the present generation
     * is further beyond the mark, and the next generation begins at twice this distance.
     */
    private static final long HORIZON = 1L << 48;

    /**
     * Half of all positions: 4,096 generations, or 100 years with 40 new masters each. At 50 MB/s, 100 years of log take
     * as many positions as 140 generations.
     */
    private static final long MANY_POSITIONS = 1L << 62;

    /** Leaves 256 generations in which the stored messages can still be read. */
    private static final long LAST_POSITION = Long.MAX_VALUE - 256 * STEP;

    /** How many further messages can get a log position. */
    public enum Room {
        AMPLE,
        SHORT,
        NONE
    }

    /** An offset combined with the number of a generation. */
    public static long combine(long generation, long offset) {
        return generation * STEP + offset;
    }

    /** The first position of the present generation. */
    public long firstPosition() {
        return combine(generation, starts.get(0));
    }

    /** The first position of the earliest generation that begins behind a position. */
    public long firstPositionAfter(long position) {
        return IntStream.range(0, starts.size())
                .mapToLong(earlier -> combine(generation - earlier, starts.get(earlier)))
                .filter(first -> first > position)
                .min()
                .orElse(firstPosition());
    }

    /** Whether a position is from a generation that this state lacks. The next two methods cannot take it apart. */
    public boolean isOfLaterGeneration(long position) {
        return position > mark && position - HORIZON > Math.max(0, mark);
    }

    public long generationOf(long position) {
        int earlier = 0;
        while (earlier < starts.size() && position < combine(generation - earlier, starts.get(earlier))) {
            earlier++;
        }
        return generation - earlier;
    }

    /** The inverse of {@link #positionOf}. If the message is lost, the offset that results has another position now. */
    public long offsetOf(long position) {
        long offset = position - combine(generationOf(position), 0);
        return offset < 0 ? Math.floorMod(offset, STEP) : offset; // its generation is too old to be known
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
        return mark < MANY_POSITIONS;
    }

    public Room room() {
        return isExhausted() ? Room.NONE : hasSpareGenerations() ? Room.AMPLE : Room.SHORT;
    }

    /** Whether no positions are left for further messages. */
    public boolean isExhausted() {
        return mark >= LAST_POSITION;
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

    /**
     * The log has other messages than before from the offset {@code start} to its {@code end}. If a very long log is lost,
     * several generations begin at once, so that the new messages come after all earlier positions.
     *
     * @throws GatewayException FATAL, if no positions are left
     */
    public CommitLogState nextGeneration(long start, long end, long nowMillis) {
        long lost = Math.max(0, offsetOf(Math.max(0, mark)) - start);
        long steps = (lost + 2 * HORIZON) / STEP + 1;
        if (generation + steps + end / STEP >= Long.MAX_VALUE / STEP) {
            throw new GatewayException(
                    Category.FATAL, "a broker has used all log positions (expected: a broker with a new brokerName)");
        }
        List<Long> all = Stream.concat(Stream.generate(() -> start).limit(steps), starts.stream())
                .limit(MAX_STARTS)
                .toList();
        long next = generation + steps;
        return new CommitLogState(next, all, combine(next, end), firstMark, term, later(nowMillis));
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
