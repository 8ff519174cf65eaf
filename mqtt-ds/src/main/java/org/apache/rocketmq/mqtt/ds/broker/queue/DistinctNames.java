// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.ds.broker.queue;

import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.rocketmq.mqtt.common.runtime.AtomicValue;

/**
 * Estimates how many different names were added, in fixed memory: a HyperLogLog (Flajolet et al., 2007). Its registers
 * are packed into words that fit bookmarks, and merging the words of another gateway counts no name twice. The hash and
 * the layout are a stored format. Thread-safe.
 */
public final class DistinctNames {

    private static final int REGISTER_BITS = 5;
    private static final int HIGHEST_RANK = (1 << REGISTER_BITS) - 1;
    private static final int REGISTERS_IN_WORD = 12;

    private final int indexBits;
    private final int registers;
    private final AtomicLongArray words;
    private final AtomicValue<Totals> totals;

    /** @param sum of 2^-rank of all registers */
    private record Totals(double sum, int empty, long estimate) {}

    /** @param indexBits 12 gives a standard error of 1.6 %, and 8 one of 6.5 % */
    DistinctNames(int indexBits) {
        this.indexBits = indexBits;
        this.registers = 1 << indexBits;
        this.words = new AtomicLongArray((registers + REGISTERS_IN_WORD - 1) / REGISTERS_IN_WORD);
        this.totals = new AtomicValue<>(new Totals(registers, registers, 0));
    }

    /** FNV-1a of a part of an ASCII text, mixed as in SplitMix64. */
    public static long hash(String text, int from, int to) {
        long hash = 0xCBF29CE484222325L;
        for (int i = from; i < to; i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
        }
        hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
        hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
        return hash ^ (hash >>> 31);
    }

    /** Returns whether the words have changed. */
    public boolean add(String name) {
        long hash = hash(name, 0, name.length());
        int register = (int) (hash >>> (Long.SIZE - indexBits));
        int rank = Math.min(Long.numberOfLeadingZeros(hash << indexBits) + 1, HIGHEST_RANK);
        return rank > rankOf(register, words.get(register / REGISTERS_IN_WORD)) && raise(register, rank);
    }

    /** Adds the names that a word of another instance stands for. */
    void merge(int index, long word) {
        int first = index * REGISTERS_IN_WORD;
        for (int register = first; register < Math.min(first + REGISTERS_IN_WORD, registers); register++) {
            var _ = raise(register, rankOf(register, word));
        }
    }

    private boolean raise(int register, int rank) {
        int before = rankOf(
                register,
                words.getAndUpdate(
                        register / REGISTERS_IN_WORD,
                        word -> word + ((long) Math.max(0, rank - rankOf(register, word)) << shiftOf(register))));
        if (rank <= before) {
            return false;
        }
        totals.update(now -> totalsOf(
                now.sum() + Math.scalb(1.0, -rank) - Math.scalb(1.0, -before), now.empty() - (before == 0 ? 1 : 0)));
        return true;
    }

    /** The method overestimates small numbers, which the share of empty registers tells better. */
    private Totals totalsOf(double sum, int empty) {
        double few = empty == 0 ? Double.MAX_VALUE : registers * Math.log((double) registers / empty);
        double many = 0.7213 / (1 + 1.079 / registers) * registers * registers / sum;
        return new Totals(sum, empty, Math.round(few <= 3.0 * registers ? few : Math.max(many, 3.0 * registers)));
    }

    private static int rankOf(int register, long word) {
        return (int) (word >>> shiftOf(register)) & HIGHEST_RANK;
    }

    private static int shiftOf(int register) {
        return register % REGISTERS_IN_WORD * REGISTER_BITS;
    }

    /** Never falls. */
    long estimate() {
        return totals.get().estimate();
    }

    int wordCount() {
        return words.length();
    }

    /** Never negative. */
    long word(int index) {
        return words.get(index);
    }
}
