// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a Raft log, and finds the first damaged entry. The Raft library would silently cut the log there.
 * An incomplete last entry is no damage: the process or the power failed before it was acknowledged. For one thread.
 */
final class LogScan {

    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final int HEADER_BYTES = "RaftLog1".length();

    /** The first byte of each entry: the tag of its term. */
    private static final byte TERM_TAG = 0x08;

    /** A disk writes this many bytes as a whole. The Raft library fills a file with zeros before it appends. */
    private static final int SECTOR_BYTES = 512;

    /**
     * A log entry that cannot be read, and where it should be.
     *
     * @param isUnwritten whether it is in the growing file, and a sector of it has only zeros
     */
    record Damage(long index, Path file, int position, boolean isUnwritten) {
        String text() {
            return "log entry " + index + " is damaged or missing, at byte " + position + " of " + file;
        }
    }

    /** An entry between its length and its CRC, and the position after them. */
    private record Frame(LogEntryProto entry, int end) {}

    private final Consumer<LogEntryProto> reader;
    private @Nullable Damage damage;
    private long lastIndex = -1;

    /** @param reader gets each intact entry in order, also those after a damaged one */
    LogScan(Consumer<LogEntryProto> reader) {
        this.reader = reader;
    }

    /** The files of the log among the given ones, oldest first. */
    static List<Path> segments(List<Path> files) {
        return files.stream()
                .filter(file -> name(file).matches())
                .sorted(Comparator.comparingLong(LogScan::firstIndex))
                .toList();
    }

    /** Whether a member appends to this file. */
    static boolean isGrowing(Path file) {
        Matcher name = name(file);
        return name.matches() && name.group(1) != null;
    }

    private static Matcher name(Path file) {
        return NAME.matcher(String.valueOf(file.getFileName()));
    }

    static long firstIndex(Path segment) {
        return number(segment, isGrowing(segment) ? 1 : 2);
    }

    private static long number(Path segment, int partition) {
        return Long.parseLong(name(segment).replaceFirst("$" + partition));
    }

    /** Reads a file to which a member may append. A read that the writer overtakes has a hole, and is repeated. */
    static byte[] readWhileRunning(Path segment) throws IOException {
        Optional<Damage> before = Optional.empty();
        while (true) {
            byte[] content = Files.readAllBytes(segment);
            Optional<Damage> found = damageOf(segment, content);
            if (found.isEmpty() || found.equals(before)) {
                return content;
            }
            before = found;
        }
    }

    static Optional<Damage> damageOf(Path segment, byte[] content) {
        return new LogScan(entry -> {}).read(segment, content).damage();
    }

    /** @param neededFrom first index that no snapshot covers */
    LogScan readAll(List<Path> segments, long neededFrom) throws IOException {
        for (Path segment : segments) {
            long first = firstIndex(segment);
            long expected = lastIndex < 0 ? Math.min(first, neededFrom) : lastIndex + 1;
            if (first != expected) {
                damaged(expected, segment, 0);
            }
            read(segment, Files.readAllBytes(segment));
        }
        return this;
    }

    private LogScan read(Path segment, byte[] content) {
        long expected = firstIndex(segment);
        if (content.length > HEADER_BYTES
                && frameAt(content, HEADER_BYTES) != null
                && !new String(content, 0, HEADER_BYTES, StandardCharsets.US_ASCII).equals("RaftLog1")) {
            damaged(expected, segment, 0);
        }
        int intactTo = HEADER_BYTES;
        int at = intactTo;
        while (at < content.length) {
            Frame frame = frameAt(content, at);
            if (frame == null || frame.entry().getIndex() < expected) {
                at++;
                continue;
            }
            if (at > intactTo || frame.entry().getIndex() > expected) {
                damaged(new Damage(
                        expected, segment, intactTo, isGrowing(segment) && hasEmptySector(content, intactTo, at)));
            }
            reader.accept(frame.entry());
            lastIndex = frame.entry().getIndex();
            expected = lastIndex + 1;
            intactTo = frame.end();
            at = intactTo;
        }
        if (!isGrowing(segment) && expected <= number(segment, 3)) {
            damaged(expected, segment, intactTo);
        }
        return this;
    }

    private static boolean hasEmptySector(byte[] content, int from, int to) {
        boolean isEmpty = true;
        for (int at = from; at < to; at++) {
            isEmpty &= content[at] == 0;
            if ((at + 1) % SECTOR_BYTES == 0) {
                if (isEmpty) {
                    return true;
                }
                isEmpty = true;
            }
        }
        return false;
    }

    private static @Nullable Frame frameAt(byte[] content, int start) {
        int at = start;
        int length = 0;
        for (int shift = 0; at == start || content[at - 1] < 0; shift += 7) {
            if (at == content.length || shift > 21) {
                return null;
            }
            length |= (content[at++] & 0x7F) << shift;
        }
        int end = at + length + Integer.BYTES;
        if (length == 0 || end > content.length || content[at] != TERM_TAG) {
            return null;
        }
        CRC32C crc = new CRC32C();
        crc.update(content, start, at + length - start);
        if ((int) crc.getValue() != ByteBuffer.wrap(content).getInt(at + length)) {
            return null;
        }
        try {
            return new Frame(LogEntryProto.parseFrom(ByteBuffer.wrap(content, at, length)), end);
        } catch (InvalidProtocolBufferException matchesByChance) {
            return null;
        }
    }

    private void damaged(long index, Path file, int position) {
        damaged(new Damage(index, file, position, false));
    }

    private void damaged(Damage found) {
        if (damage == null) {
            damage = found;
        }
    }

    /** The damage, if a power failure explains it: a disk stores the sectors of the last write in any order. */
    Optional<Damage> tornWrite() {
        return damage().filter(found ->
                found.isUnwritten() && lastIndex - found.index() < RaftServerConfigKeys.Log.FORCE_SYNC_NUM_DEFAULT);
    }

    Optional<Damage> damage() {
        return Optional.ofNullable(damage);
    }

    /** The index of the last intact entry; -1 if there is none. */
    long lastIndex() {
        return lastIndex;
    }
}
