// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The free space on the disk of a member. Neither Ratis nor RocksDB goes on after a failed write, so a member stops writing before
 * that. Owns the file {@code reserve}, which it gives up when another program takes the last space, and the file {@code ballast},
 * which only the operator deletes. One thread calls {@link #check}; any thread reads.
 */
final class DiskRoom {

    static final String RESERVE = "reserve";

    /**
     * Deleting metadata needs room too: for the log, and for the rewrite of the tables. Room that a member gives up by itself may be
     * taken before the operator comes, so this file waits for the operator.
     */
    static final String BALLAST = "ballast";

    private static final Logger LOG = LoggerFactory.getLogger(DiskRoom.class);
    private static final long MB = 1 << 20;

    /** With more free space, a disk is seen to fill in time. */
    private static final long AMPLE_BYTES = 4_096 * MB;

    /** Members tell each other the names. */
    enum Level {
        AMPLE(""),
        LOW("new data will be refused soon"),
        FULL("new sessions, retained topics and delayed messages are refused unless most members have room"),
        EXHAUSTED("this member stores nothing");

        private final String effect;

        Level(String effect) {
            this.effect = effect;
        }

        boolean isFull() {
            return compareTo(FULL) >= 0;
        }
    }

    private final Path directory;
    private final Path reserve;
    private final Path ballast;
    private final LongSupplier freeBytes;
    private final long lowBytes;

    /** More than the tables write at once; less on a very small disk. */
    private final long unit;

    private volatile Level level = Level.AMPLE;

    DiskRoom(Path directory, long totalBytes, LongSupplier freeBytes) {
        this.directory = directory;
        this.reserve = directory.resolve(RESERVE);
        this.ballast = directory.resolve(BALLAST);
        this.freeBytes = freeBytes;
        this.unit = Math.min(32 * MB, totalBytes / 48);
        this.lowBytes = Math.max(18 * unit, Math.min(totalBytes / 10, AMPLE_BYTES));
    }

    static DiskRoom of(Path directory) throws IOException {
        Files.createDirectories(directory);
        return new DiskRoom(directory, directory.toFile().getTotalSpace(), directory.toFile()::getUsableSpace);
    }

    /** Asks the file system, since another program may just have filled it. */
    boolean isExhausted() {
        return freeBytes.getAsLong() < unit;
    }

    Level level() {
        return level;
    }

    /** With the reserve. */
    long room() {
        return freeBytes.getAsLong() + reserve.toFile().length();
    }

    /** What a compaction of the tables may take. The rest is for the log, and for the writes meanwhile. */
    long roomForRewrites() {
        return Math.max(0, freeBytes.getAsLong() - 2 * unit);
    }

    void check() {
        try {
            keepFiles();
        } catch (IOException e) {
            LOG.debug("the spare files in {} are tried again", directory, e);
        }
        Level before = level;
        long room = room();
        // The log grows and shrinks, which must not switch refusals on and off.
        long fullBytes = (before.isFull() ? 13 : 12) * unit;
        long warningBytes = lowBytes + (before == Level.AMPLE ? 0 : unit);
        level = isExhausted()
                ? Level.EXHAUSTED
                : room < fullBytes ? Level.FULL : room < warningBytes ? Level.LOW : Level.AMPLE;
        if (level != before) {
            problem().ifPresentOrElse(LOG::error, () -> LOG.info("the disk of {} has room again", directory));
        }
    }

    private void keepFiles() throws IOException {
        if (freeBytes.getAsLong() < 2 * unit) {
            Files.deleteIfExists(reserve);
        }
        fill(reserve, 13 * unit);
        fill(ballast, 17 * unit); // it does not count as room, and must not make the disk full
    }

    private void fill(Path file, long leastFree) throws IOException {
        long free = freeBytes.getAsLong();
        if (free > leastFree && free < AMPLE_BYTES && file.toFile().length() < 4 * unit) {
            byte[] block = new byte[(int) Math.min(MB, unit)];
            new SplittableRandom(0).nextBytes(block); // some file systems store no zeros
            try (OutputStream out = Files.newOutputStream(file)) {
                for (long written = 0; written < 4 * unit; written += block.length) {
                    out.write(block);
                }
            }
        }
    }

    /** The cause and the remedy, for operators. */
    Optional<String> problem() {
        Level now = level;
        String lastResort = now == Level.EXHAUSTED && Files.exists(ballast)
                ? ", or remove the file " + ballast + " and then delete metadata"
                : "";
        return now == Level.AMPLE
                ? Optional.empty()
                : Optional.of("the disk of " + directory + " has " + room() / MB + " MB left, so " + now.effect
                        + ": free or add space" + lastResort + " (expected: " + (lowBytes + unit) / MB
                        + " MB; see docs/operation/recovery.md)");
    }
}
