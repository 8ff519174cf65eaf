// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.rocketmq.mqtt.common.file.AtomicFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder in which the Raft library stores the log of a partition. Changed only while no server runs. */
record RaftLogFolder(Path root) {

    /** A backup adds this file with its term, so that a member knows that it was restored. */
    static final String BACKUP_TERM = "backup-term";

    private static final String CONFIGURATION = "raft-meta.conf";

    /** Release a5cdf23 uses this id for every partition, and creates its folder before it fails on newer data. */
    private static final String FIXED_ID = "6d717474-6d65-4a61-8000-000000000001";

    private static final Logger LOG = LoggerFactory.getLogger(RaftLogFolder.class);

    /**
     * @param directory folder of the member
     * @param partition its partition file
     * @throws IOException if there are several logs
     */
    static Optional<RaftLogFolder> find(Path directory, Optional<PartitionFile> partition) throws IOException {
        Path raft = directory.resolve("raft");
        if (partition.isPresent()) {
            moveStrayLog(raft, partition.get().id().getUuid().toString());
        }
        List<Path> found = files(raft).stream()
                .filter(entry -> Files.isDirectory(entry) && isId(String.valueOf(entry.getFileName())))
                .toList();
        if (found.size() > 1) {
            throw new IOException(raft + ": logs of the groups " + found + " (expected: only of the one in the file "
                    + directory.resolve(PartitionFile.FILE) + "; move the others away)");
        }
        return found.stream().findFirst().map(RaftLogFolder::new);
    }

    /** The folder of a partition, which need not exist. */
    static RaftLogFolder of(Path directory, RaftGroupId partition) {
        return new RaftLogFolder(
                directory.resolve("raft").resolve(partition.getUuid().toString()));
    }

    /** The Raft library would open every log in the folder. */
    private static void moveStrayLog(Path raft, String ownId) throws IOException {
        Path stray = raft.resolve(FIXED_ID);
        if (!ownId.equals(FIXED_ID) && Files.isDirectory(stray) && Files.isDirectory(raft.resolve(ownId))) {
            Path moved = Files.createTempDirectory(raft.getParent(), "unused-").resolve(FIXED_ID);
            Files.move(stray, moved);
            LOG.warn("a failed start of an earlier release has left {}: moved to {}, and can be deleted", stray, moved);
        }
    }

    private static boolean isId(String name) {
        return name.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    }

    RaftGroupId id() {
        return RaftGroupId.valueOf(UUID.fromString(String.valueOf(root.getFileName())));
    }

    /** The members according to the last applied configuration; empty if none was applied yet. */
    Optional<List<String>> members() throws IOException {
        return applied().map(stored -> RaftMembers.names(stored.getCurrentPeers()));
    }

    private Optional<RaftConfiguration> applied() throws IOException {
        Path file = configurationFile();
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(LogProtoUtils.toRaftConfiguration(LogEntryProto.parseFrom(in)));
        }
    }

    /** The configuration that counts in an election. It may not be applied yet. */
    Optional<RaftConfiguration> latestConfiguration() throws IOException {
        List<RaftConfiguration> found = new ArrayList<>(applied().stream().toList());
        scan(entry -> {
            if (entry.hasConfigurationEntry()) {
                found.add(LogProtoUtils.toRaftConfiguration(entry));
            }
        });
        return found.stream().max(Comparator.comparingLong(RaftConfiguration::getLogEntryIndex));
    }

    /** Reads the whole log. */
    LogScan scan(Consumer<LogEntryProto> reader) throws IOException {
        return new LogScan(reader).readAll(segments(), snapshotIndex() + 1);
    }

    /** The files with entries, oldest first. */
    List<Path> segments() throws IOException {
        return LogScan.segments(files(root.resolve("current")));
    }

    Path snapshotFolder() {
        return root.resolve("sm");
    }

    private long snapshotIndex() throws IOException {
        return files(snapshotFolder()).stream()
                .mapToLong(SnapshotStorage::indexOf)
                .max()
                .orElse(-1);
    }

    /** Moves the log to a new partition with one member. The former members do not know its id, so they have no part. */
    RaftLogFolder moveToNewPartition(String name) throws IOException {
        return moveTo(RaftGroupId.randomId().getUuid(), List.of(name));
    }

    /** The partition of members that each have a copy of this backup. Only equal copies get the same id. */
    RaftGroupId restoredId(List<String> names) throws IOException {
        String copy = root.getFileName() + " " + term() + " " + lastIndex() + " "
                + names.stream().sorted().toList();
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(copy.getBytes(StandardCharsets.UTF_8)));
    }

    RaftLogFolder moveToRestoredPartition(RaftGroupId id, List<String> names) throws IOException {
        RaftLogFolder newPartition =
                moveTo(id.getUuid(), names.stream().sorted().toList());
        // If a leader logged it, a later one could replace that entry. The library then returns to the old members.
        newPartition.append(LogEntryProto.parseFrom(Files.readAllBytes(newPartition.configurationFile())));
        return newPartition;
    }

    /** Begins a new file with the next entry. A damaged log stays as it is, for the {@link FolderCheck}. */
    private void append(LogEntryProto entry) throws IOException {
        LogScan scan = scan(each -> {});
        if (scan.damage().isPresent()) {
            return;
        }
        for (Path segment : segments()) {
            long first = LogScan.firstIndex(segment);
            if (scan.lastIndex() < snapshotIndex() || first > scan.lastIndex()) {
                Files.delete(segment);
            } else if (LogScan.isGrowing(segment)) {
                Files.move(segment, segment.resolveSibling("log_" + first + "-" + scan.lastIndex()));
            }
        }
        Path file = root.resolve("current/log_inprogress_" + entry.getIndex());
        int bytes = 2 * entry.getSerializedSize() + 1_024;
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, bytes, bytes, ByteBuffer.allocateDirect(bytes))) {
            out.write(entry);
        }
    }

    private RaftLogFolder moveTo(UUID id, List<String> names) throws IOException {
        RaftLogFolder newPartition = new RaftLogFolder(Files.move(root, root.resolveSibling(id.toString())));
        newPartition.writeMembers(names);
        return newPartition;
    }

    /** The library uses and logs this configuration, because its index is the highest. */
    private void writeMembers(List<String> names) throws IOException {
        long next = lastIndex() + 1;
        RaftConfiguration only =
                ServerImplUtils.newRaftConfiguration(RaftMembers.peers(names), List.of(), next, List.of(), List.of());
        AtomicFile.write(
                configurationFile(),
                LogProtoUtils.toLogEntryProto(only, term(), next).toByteArray());
    }

    Path backupTermFile() {
        return root.resolve(BACKUP_TERM);
    }

    /** 0 unless the folder of a partition is from a backup. */
    static long backupTermIn(Path root) throws IOException {
        Path file = root.resolve(BACKUP_TERM);
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file)) : 0;
        } catch (NumberFormatException e) {
            throw new IOException(file + ": not readable (expected: a number)", e);
        }
    }

    long term() throws IOException {
        return Long.parseLong(
                PartitionFile.read(root.resolve("current/raft-meta")).getProperty("term", "0"));
    }

    /** The last index of the log and of the snapshots. A snapshot from a leader can be ahead of the log. */
    private long lastIndex() throws IOException {
        return Math.max(scan(entry -> {}).lastIndex(), snapshotIndex());
    }

    private static List<Path> files(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private Path configurationFile() {
        return root.resolve("current").resolve(CONFIGURATION);
    }
}
