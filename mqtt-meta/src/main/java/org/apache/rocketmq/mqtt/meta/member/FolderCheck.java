// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a member's log before the Raft library starts. The log must be intact, and have each entry that the tables
 * contain or that the member has confirmed to the others. If it does not, a member of a partition must not vote: it sets its
 * files aside and joins again. A single member replaces the log by a snapshot of its tables, if that loses no entry.
 */
final class FolderCheck {

    private static final Logger LOG = LoggerFactory.getLogger(FolderCheck.class);

    private final Path directory;
    private final String self;
    private final PartitionFile partition;
    private final long committed;
    private final RaftLogFolder log;
    private final SnapshotStorage snapshots;

    private long lastInLog = -1;

    /** @param committed last entry that this member has reported as committed to the others; -1 if none is known */
    FolderCheck(Path directory, String self, PartitionFile partition, long committed, Host host) {

        this.directory = directory;
        this.self = self;
        this.snapshots = new SnapshotStorage(1, host);
        this.partition = partition;
        this.committed = committed;
        this.log = RaftLogFolder.of(directory, partition.id());
    }

    /**
     * @return false if the folder has no metadata any more, and the member must ask the others for their partition
     * @throws IOException also if a single member has lost an entry
     */
    boolean passes() throws IOException {
        if (committed < 0
                && !Files.exists(directory.resolve("state"))
                && log.segments().isEmpty()
                && !partition.first().isEmpty()) {
            return true;
        }
        snapshots.open(log.snapshotFolder());
        LiveState live = new LiveState(directory, () -> {});
        String fault;
        List<String> members;
        try {
            live.open(snapshots);
            Optional<String> found = findFault(live.state());
            if (found.isEmpty()) {
                deleteLogBehindSnapshot();
                return true;
            }
            fault = found.get();
            members = log.latestConfiguration().map(RaftMembers::everyName).orElse(partition.first());
            if (committed < 0 && members.equals(List.of(self))) {
                repair(live.state(), fault);
                return true;
            }
        } finally {
            live.close();
        }
        new DamagedFiles(directory).setAside(fault, members);
        return false;
    }

    private Optional<String> findFault(MetaState state) throws IOException {
        long applied = state.appliedIndex();
        AtomicLong termInLog = new AtomicLong(state.appliedTerm());
        LogScan scan = log.scan(entry -> {
            if (entry.getIndex() == applied && applied > snapshots.latestIndex()) {
                termInLog.set(entry.getTerm());
            }
        });
        Optional<LogScan.Damage> torn = scan.tornWrite()
                .filter(damage -> damage.index() > Math.max(applied, committed)); // else it was on disk once
        if (torn.isPresent()) {
            cutLog(torn.get());
            return findFault(state);
        }
        lastInLog = scan.lastIndex();
        long last = Math.max(lastInLog, snapshots.latestIndex());
        if (scan.damage().isPresent()) {
            return scan.damage().map(LogScan.Damage::text);
        } else if (applied > last) {
            return Optional.of("log entry " + (last + 1) + " is damaged or missing: the log in " + directory
                    + " ends before it, but the tables reach to entry " + applied);
        } else if (termInLog.get() != state.appliedTerm()) {
            return Optional.of("the tables in " + directory + " have entry " + applied + " of term "
                    + state.appliedTerm() + ", but the log has one of term " + termInLog);
        } else if (committed > last) {
            return Optional.of(directory + " is an old copy: its log ends at entry " + last
                    + ", but this member has confirmed entry " + committed + " to the others");
        } else if (last < 0 && partition.first().isEmpty()) {
            return Optional.of("the log in " + directory + " is empty");
        }
        return Optional.empty();
    }

    private static void cutLog(LogScan.Damage torn) throws IOException {
        LOG.warn(
                "{}: the last write is incomplete, as after a power failure, and is dropped. If there was none, check "
                        + "the disk",
                torn.text());
        try (FileChannel file = FileChannel.open(torn.file(), StandardOpenOption.WRITE)) {
            file.truncate(torn.position()).force(true);
        }
    }

    /** A kill right after a snapshot was stored leaves such a log. The library could never append to it again. */
    private void deleteLogBehindSnapshot() throws IOException {
        if (lastInLog < snapshots.latestIndex()) {
            for (Path segment : log.segments()) {
                Files.delete(segment);
            }
        }
    }

    /** A single member commits each entry of its log, so the intact ones after the tables can be applied. */
    private void repair(MetaState state, String fault) throws IOException {
        LogScan scan = log.scan(entry -> applyIfNext(state, entry));
        long needed = Math.max(
                scan.lastIndex(), scan.damage().map(LogScan.Damage::index).orElse(-1L));
        if (state.appliedIndex() < needed) {
            throw new IOException(
                    fault + "; the tables end at entry " + state.appliedIndex()
                            + " (expected: restore a backup; or give up all later changes: delete the files log_* in that folder)");
        }
        snapshots.take(state);
        DamagedFiles damaged = new DamagedFiles(directory);
        damaged.begin(fault + "; the tables were kept");
        for (Path segment : log.segments()) {
            damaged.add(segment);
        }
        LOG.error("{}; a snapshot of the tables replaces the log up to entry {}", fault, state.appliedIndex());
    }

    private static void applyIfNext(MetaState state, LogEntryProto entry) {
        if (entry.getIndex() != state.appliedIndex() + 1) {
            return;
        }
        if (entry.hasStateMachineLogEntry()) {
            state.apply(entry.getTerm(), entry.getIndex(), RaftMembers.content(entry));
        } else {
            state.advance(entry.getTerm(), entry.getIndex());
        }
    }
}
