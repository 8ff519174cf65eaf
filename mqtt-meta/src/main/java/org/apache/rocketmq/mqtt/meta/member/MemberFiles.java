// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.meta.state.DataFormat;

/**
 * The files of a member at one moment, for a backup, also while the member runs. They are the snapshots and the log,
 * from which a start rebuilds the tables as after a crash. Owns the open files, which stay readable if the member
 * deletes them.
 */
public final class MemberFiles implements AutoCloseable {

    /** A restore adds this file. The next start then takes its members from the configuration, and deletes the file. */
    public static final String RESTORED = "restored";

    /** Tells whether the group of a separate member has TLS. It is in no backup, and a restore removes it. */
    public static final String LINKS = "links";

    private static final int ATTEMPTS = 20;

    private final SortedMap<Path, InputStream> files = new TreeMap<>();

    private MemberFiles() {}

    /** @param directory folder of a member; there are no files if it has no log */
    public static MemberFiles open(Path directory) throws IOException {
        if (JoinFile.isIn(directory)) {
            throw new IOException(
                    directory + ": this member has not received all metadata yet (expected: a ready one)");
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            MemberFiles opened = new MemberFiles();
            boolean isComplete = false;
            try {
                isComplete = opened.openAll(directory);
            } finally {
                if (!isComplete) {
                    opened.close();
                }
            }
            if (isComplete) {
                return opened;
            }
        }
        throw new IOException(directory + ": has changed during each of " + ATTEMPTS + " attempts to read it");
    }

    /** Returns false if the member has done anything meanwhile but to append to its log. */
    private boolean openAll(Path directory) throws IOException {
        try {
            Map<Path, FileTime> before = list(directory);
            for (Path file : before.keySet()) {
                files.put(
                        directory.relativize(file),
                        LogScan.isGrowing(file)
                                ? new ByteArrayInputStream(LogScan.readWhileRunning(file))
                                : Files.newInputStream(file));
            }
            if (!before.isEmpty()) {
                addTerm(directory);
            }
            return before.equals(list(directory));
        } catch (NoSuchFileException renamedOrDeleted) {
            return false;
        }
    }

    /** A backup of an older format gets no term, so that the release which has stored it can still restore it. */
    private void addTerm(Path directory) throws IOException {
        if (PartitionFile.formatIn(directory) >= DataFormat.WITH_FLEETS) {
            RaftLogFolder log = RaftLogFolder.of(
                    directory, PartitionFile.load(directory).orElseThrow().id());
            byte[] term = Long.toString(log.term()).getBytes(StandardCharsets.UTF_8);
            files.put(directory.relativize(log.backupTermFile()), new ByteArrayInputStream(term));
        }
    }

    /** The files with the times of their last change; without the time for the file that grows. */
    private static Map<Path, FileTime> list(Path directory) throws IOException {
        Map<Path, FileTime> found = new TreeMap<>();
        Path raft = directory.resolve("raft");
        if (!Files.isDirectory(raft)) {
            return found;
        }
        Stream<Path> own = Stream.of(PartitionFile.FILE, SystemTimes.FILE).map(directory::resolve);
        try (Stream<Path> below = Files.walk(raft)) {
            for (Path file : Stream.concat(own, below)
                    .filter(each -> isNeeded(directory, each))
                    .toList()) {
                found.put(file, LogScan.isGrowing(file) ? FileTime.fromMillis(0) : Files.getLastModifiedTime(file));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return found;
    }

    /** Leaves out the term of an earlier backup, the lock of the Raft library, and files that are still being written or received. */
    private static boolean isNeeded(Path directory, Path file) {
        String name = directory.relativize(file).toString();
        return Files.isRegularFile(file)
                && !file.endsWith(RaftLogFolder.BACKUP_TERM)
                && !name.matches(".*(/in_use\\.lock|\\.tmp|\\.unfinished.*|/tmp/.*)");
    }

    /** Fails if a later release has written the file {@code group} in a folder. */
    public static void checkFormat(Path directory) throws IOException {
        var _ = PartitionFile.load(directory);
    }

    /** The {@link DataFormat} of a folder that has metadata. */
    public static int formatIn(Path directory) throws IOException {
        return PartitionFile.formatIn(directory);
    }

    /** Whether a folder has metadata, or belongs to a member that receives it. */
    public static boolean hasMetadata(Path directory) {
        return Stream.of(PartitionFile.FILE, JoinFile.FILE, "state")
                .map(directory::resolve)
                .anyMatch(Files::exists);
    }

    /** Whether a member has written this entry of its folder. The folder may also contain files of others. */
    public static boolean isOwn(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return List.of(
                                "raft",
                                RESTORED,
                                LINKS,
                                PartitionFile.FILE,
                                SystemTimes.FILE,
                                JoinFile.FILE,
                                DamagedFiles.FOLDER)
                        .contains(name)
                || name.matches("state(\\..*)?");
    }

    /** The content of each file, by its path in the folder of the member. */
    public Map<Path, InputStream> contents() {
        return files;
    }

    @Override
    public void close() throws IOException {
        for (InputStream file : files.values()) {
            file.close();
        }
    }
}
