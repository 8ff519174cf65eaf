// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.FileUtils;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;

/**
 * Takes and stores the snapshots of a member, in directories {@code checkpoint.<term>_<index>}. Each is a copy of the
 * state that shares large files with it. Snapshots from the leader are stored here too, with an {@code .md5} file for
 * each file.
 *
 * <p>Changed by the thread that applies entries; readable by any thread.
 */
final class SnapshotStorage implements StateMachineStorage {

    private static final Pattern NAME = Pattern.compile("checkpoint\\.(\\d+)_(\\d+)");
    private static final String DIGEST = ".md5";
    private static final String UNFINISHED = ".unfinished";

    /** The maximum number of entries as a multiple of the minimum. Each entry takes a hundred bytes of memory. */
    private static final int MAX_FACTOR = 5;

    /** Snapshots that are this far apart cost little, whatever the size of the state. */
    private static final long RARE_MILLIS = 60_000;

    /** A member that joins applies fewer entries than these faster than it gets a new snapshot. */
    static final long FEW_ENTRIES = 1_000;

    /** A log of this size needs no minimum number of entries: 10,000 large messages would take 40 GB. */
    static final long LARGE_LOG_BYTES = 256 << 20;

    private static final long FULL_DISK_LOG_BYTES = 4 << 20;
    private static final long FULL_DISK_MILLIS = 10_000;

    private final Host host;
    private final long minEntries;
    private volatile boolean isAwaited;
    private volatile @Nullable Path directory;
    private volatile @Nullable Snapshot latest;

    // used only by the thread that applies entries
    private final List<Snapshot> olderSnapshots = new ArrayList<>();
    private boolean mayHaveSurplus;
    private long deletable = -1;
    private long logBytes;
    private long takenAtMillis;

    /** @param minEntries minimum number of entries between two snapshots */
    SnapshotStorage(long minEntries, Host host) {
        this.host = host;
        this.minEntries = minEntries;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getStateMachineDir().toPath());
    }

    void open(Path folder) throws IOException {
        directory = folder;
        reload();
        for (Path unfinished : list(name -> name.startsWith("checkpoint.") && name.endsWith(UNFINISHED))) {
            FileUtils.deleteFully(unfinished); // the process stopped while it took this snapshot
        }
    }

    /** Finds the snapshots on disk again, after the library has installed one from the leader. */
    void reload() throws IOException {
        Files.createDirectories(directory());
        List<Path> found = finished();
        latest = found.isEmpty() ? null : info(found.get(0));
        deletable = latestIndex();
        mayHaveSurplus = !olderSnapshots.isEmpty();
    }

    /** Counts the size of an applied entry. */
    void applied(int entryBytes) {
        logBytes += entryBytes;
    }

    /** Makes a snapshot due now, so that a member that is about to join need not apply a long log. */
    void expectReceiver(long appliedIndex) {
        isAwaited = appliedIndex - latestIndex() >= FEW_ENTRIES;
    }

    /**
     * Under load, the log must have grown by the size of the state, so that the cost does not depend on that size.
     *
     * @param clockMillis of the state
     */
    boolean isDue(long appliedIndex, long clockMillis) {
        Snapshot last = latest;
        long entries = appliedIndex - latestIndex();
        boolean hasGrown = last == null || logBytes >= last.bytes || entries >= MAX_FACTOR * minEntries;
        return isAwaited
                || ((entries >= minEntries || logBytes >= LARGE_LOG_BYTES)
                        && (hasGrown || clockMillis - takenAtMillis >= RARE_MILLIS));
    }

    /** In place of {@link #isDue} on a full disk: the log and deleted rows stay until two further snapshots are taken. */
    boolean freesRoom(long clockMillis) {
        return logBytes >= FULL_DISK_LOG_BYTES || clockMillis - takenAtMillis >= FULL_DISK_MILLIS;
    }

    /** Takes a snapshot of the state. */
    void take(MetaState state) throws IOException {
        isAwaited = false;
        takenAtMillis = state.clockMillis();
        TermIndex at = TermIndex.valueOf(state.appliedTerm(), state.appliedIndex());
        Path finished = directory().resolve("checkpoint." + at.getTerm() + "_" + at.getIndex());
        if (Files.exists(finished)) {
            logBytes = 0;
            return;
        }
        Path unfinished = directory().resolve(finished.getFileName() + UNFINISHED);
        FileUtils.deleteFully(unfinished);
        state.flush();
        state.checkpoint(unfinished);
        Files.move(unfinished, finished);
        try (FileChannel entries = FileChannel.open(directory(), StandardOpenOption.READ)) {
            entries.force(true);
        }
        Snapshot before = latest;
        if (before != null) {
            olderSnapshots.add(before);
            mayHaveSurplus = true;
        }
        latest = info(finished);
        logBytes = 0;
    }

    /**
     * The index up to which the log can be deleted; never decreases. The log since the previous snapshot is kept for
     * members that were down for a short time, and the log since a snapshot that is being sent for its receiver.
     */
    long deletableIndex() {
        long previous = olderSnapshots.isEmpty()
                ? -1
                : olderSnapshots.get(olderSnapshots.size() - 1).getIndex();
        long needed = olderSnapshots.stream()
                .filter(Snapshot::isBeingSent)
                .mapToLong(Snapshot::getIndex)
                .min()
                .orElse(previous);
        deletable = Math.max(deletable, Math.min(previous, needed));
        return deletable;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** The directory of the latest snapshot; null if there is none. */
    @Nullable
    Path latestDirectory() {
        Snapshot last = latest;
        return last == null ? null : directory().resolve("checkpoint." + last.getTerm() + "_" + last.getIndex());
    }

    /** The last entry in the latest snapshot; -1 if there is none. */
    long latestIndex() {
        Snapshot last = latest;
        return last == null ? -1 : last.getIndex();
    }

    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        if (!mayHaveSurplus) {
            return; // the library calls this method after each entry
        }
        Set<TermIndex> sent = olderSnapshots.stream()
                .filter(Snapshot::isBeingSent)
                .map(Snapshot::getTermIndex)
                .collect(Collectors.toSet());
        List<Path> found = finished();
        int kept = Math.min(found.size(), Math.max(1, policy.getNumSnapshotsRetained()));
        for (Path old : found.subList(kept, found.size())) {
            if (!sent.contains(at(old))) {
                FileUtils.deleteFully(old);
                olderSnapshots.removeIf(snapshot -> snapshot.getTermIndex().equals(at(old)));
            }
        }
        mayHaveSurplus = found.stream().skip(kept).anyMatch(old -> sent.contains(at(old)));
    }

    @Override
    public @Nullable File getSnapshotDir() {
        Path known = directory;
        return known == null ? null : known.toFile();
    }

    /** All complete snapshots, the newest first. */
    private List<Path> finished() throws IOException {
        return list(name -> NAME.matcher(name).matches()).stream()
                .sorted(Comparator.comparing(SnapshotStorage::at).reversed())
                .toList();
    }

    private List<Path> list(Predicate<String> names) throws IOException {
        try (Stream<Path> entries = Files.list(directory())) {
            return entries.filter(entry -> names.test(nameOf(entry))).toList();
        }
    }

    private Snapshot info(Path checkpoint) throws IOException {
        try {
            return new Snapshot(
                    files(checkpoint).stream()
                            .map(file -> new FileInfo(file, null))
                            .toList(),
                    at(checkpoint));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The files of the state in a snapshot. */
    static List<Path> files(Path checkpoint) throws IOException {
        try (Stream<Path> files = Files.list(checkpoint)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && !nameOf(file).endsWith(DIGEST))
                    .sorted()
                    .toList();
        }
    }

    /** The last entry in a snapshot; -1 if the folder is not a snapshot. */
    static long indexOf(Path folder) {
        return NAME.matcher(nameOf(folder)).matches() ? at(folder).getIndex() : -1;
    }

    private static TermIndex at(Path checkpoint) {
        Matcher name = NAME.matcher(nameOf(checkpoint));
        if (!name.matches()) {
            throw new IllegalArgumentException("no checkpoint: " + checkpoint);
        }
        return TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }

    private Path directory() {
        return Objects.requireNonNull(directory, "init was not called");
    }

    /** A snapshot that detects whether it is being sent to another member. Safe for any thread. */
    private final class Snapshot extends FileListSnapshotInfo {

        /** The library reads the file list before each part. A member that needs longer for a part is not responding. */
        private static final long CHUNK_SECONDS = 30;

        private final long bytes;
        private volatile long readNanos = host.nanos() - TimeUnit.SECONDS.toNanos(CHUNK_SECONDS);

        Snapshot(List<FileInfo> files, TermIndex at) {
            super(files, at);
            this.bytes = files.stream().mapToLong(FileInfo::getFileSize).sum();
        }

        @Override
        public List<FileInfo> getFiles() {
            readNanos = host.nanos();
            return super.getFiles();
        }

        /** Stays true for a while after the end, because the other member then asks for the entries that follow. */
        boolean isBeingSent() {
            return host.nanos() - readNanos < TimeUnit.SECONDS.toNanos(CHUNK_SECONDS);
        }
    }
}
