// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.state.MetaState;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for damage while a member runs: compares its checksums with those of the others, watches the room on its disk, and reads its log again from
 * time to time. Owns the threads {@code mqtt-meta-audit} and {@code mqtt-meta-disk}; any thread reads the findings.
 */
final class MemberAudit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberAudit.class);

    private static final long FIRST_PAUSE_MILLIS = 200;
    private static final long MAX_PAUSE_MILLIS = 10_000;
    private static final long LOG_PAUSE_MILLIS = 600_000;
    private static final long DISK_PAUSE_MILLIS = 250;

    final Comparisons comparisons = new Comparisons();

    private final ThreadScheduler thread;

    /** The other thread can wait for a member. */
    private final ThreadScheduler diskThread;

    private final Path directory;
    private final String self;
    private final StateChecksums checksums;
    private final DiskRoom disk;
    private final PartitionAdminClient partitionAdmin;

    /** Whether a comparison waits for the thread, which a member that does not answer can block. */
    private final AtomicBoolean isQueued = new AtomicBoolean();

    private volatile @Nullable String logDamage;

    MemberAudit(
            MetaSettings settings,
            StateChecksums checksums,
            DiskRoom disk,
            PartitionAdminClient partitionAdmin,
            Host host) {
        this.disk = disk;
        this.diskThread = host.newScheduler("mqtt-meta-disk");
        this.thread = host.newScheduler("mqtt-meta-audit");
        this.directory = settings.directory();
        this.self = RaftMembers.self(settings);
        this.checksums = checksums;
        this.partitionAdmin = partitionAdmin;
    }

    void begin(RaftServer.Division division) {
        checksums.onChecksum(() -> {
            if (isQueued.compareAndSet(false, true)) {
                thread.after(FIRST_PAUSE_MILLIS, () -> {
                    isQueued.set(false);
                    compare(division, checksums.latest(), FIRST_PAUSE_MILLIS);
                });
            }
        });
        thread.every(LOG_PAUSE_MILLIS, () -> readLog(division.getGroup().getGroupId()));
    }

    void watchDisk(Supplier<@Nullable MetaState> state) {
        diskThread.every(DISK_PAUSE_MILLIS, () -> {
            disk.check();
            MetaState open = state.get();
            if (open != null) {
                open.limitRewrites(disk.roomForRewrites());
            }
        });
    }

    /** Asks members that are not done yet again, until this member has a newer checksum. */
    private void compare(RaftServer.Division division, NavigableMap<Long, Long> own, long pause) {
        long index = own.lastKey();
        if (checksums.latest().lastKey() > index) {
            return;
        }
        List<String> others = RaftMembers.names(division.getRaftConf().getCurrentPeers()).stream()
                .filter(member -> !member.equals(self))
                .toList();
        comparisons.keepOnly(others);
        for (String member : others) {
            try {
                if (!comparisons.isCompared(member, index)) {
                    comparisons.compare(
                            member,
                            own,
                            partitionAdmin.checksums(member, division.getGroup().getGroupId()));
                }
            } catch (IOException e) {
                LOG.debug("no checksums of member={}", member, e);
            }
        }
        if (!others.stream().allMatch(member -> comparisons.isCompared(member, index))) {
            long next = Math.min(4 * pause, MAX_PAUSE_MILLIS);
            thread.after(next, () -> compare(division, own, next));
        }
    }

    /** Otherwise a damaged entry would only show when a restart or another member needs it. */
    void readLog(RaftGroupId partition) {
        try {
            for (Path segment : RaftLogFolder.of(directory, partition).segments()) {
                Optional<LogScan.Damage> damage = LogScan.damageOf(segment, LogScan.readWhileRunning(segment));
                if (damage.isPresent() && Files.exists(segment)) {
                    logDamage = damage.get().text();
                    LOG.error("{}: restart this process, and check the disk", logDamage);
                    return;
                }
            }
            logDamage = null;
        } catch (NoSuchFileException e) {
            LOG.debug("the log has changed while it was read", e);
        } catch (IOException e) {
            LOG.error("the log cannot be read", e);
            logDamage = "the log cannot be read: " + e;
        }
    }

    /** Damaged files, each with its remedy. */
    List<String> damages() {
        return Stream.of(
                        new DamagedFiles(directory).problem(),
                        Optional.ofNullable(logDamage)
                                .map(why -> why + ": restart this process, which repairs it, and check the disk"),
                        checksums
                                .fault()
                                .map(why -> "the tables cannot be read (" + why
                                        + "): check the disk, and start this member with an empty data folder"))
                .flatMap(Optional::stream)
                .toList();
    }

    @Override
    public void close() {
        thread.close();
        diskThread.close();
    }
}
