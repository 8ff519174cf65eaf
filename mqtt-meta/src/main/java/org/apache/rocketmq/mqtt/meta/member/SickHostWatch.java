// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.port.Meters;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members on hosts that work only in part, and lets another member lead if it would do better than this one.
 * Raft does neither: its heartbeats need no disk, and only connections that the leader opens.
 *
 * <p>Owns the thread {@code mqtt-meta-watch}, which never waits for the disk, {@code mqtt-meta-scratch}, which does,
 * and the threads {@code mqtt-meta-reports}. Any thread reads the findings.
 */
final class SickHostWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SickHostWatch.class);

    private static final long CHECK_MILLIS = 500;

    /** For a decision. An older report may be from before a fault that has hit all disks. */
    private static final Duration FRESH = Duration.ofMillis(2 * CHECK_MILLIS + 100);

    /** For operators, and for the room on the disks. A busy member is not away. */
    private static final Duration RECENT = Duration.ofSeconds(3);

    private static final int REPORT_THREADS = 8;
    private static final int MOST_NAMES = 5;

    private final String self;
    private final Path directory;
    private final DiskRoom room;
    private final DiskTimer.Disk disk;
    private final LeaderProof proof;
    private final BooleanSupplier isFit;

    private final ThreadScheduler thread;
    private final ExecutorService writer;
    private final ExecutorService askers;

    private final DiskTimer timer;
    private final ReceivedProbes probes;
    private final MemberReports reports;
    private final Resignation resignation;
    private final UnreachedMembers unreached = new UnreachedMembers();

    private volatile List<String> others = List.of();

    /** Of the thread {@code mqtt-meta-watch}. */
    private long checks;

    /** @param isFit whether this member could lead, apart from what this class finds */
    SickHostWatch(
            MetaSettings settings,
            DiskRoom room,
            DiskTimer.Disk disk,
            LeaderProof proof,
            BooleanSupplier isFit,
            Host host) {
        this.self = RaftMembers.self(settings);
        this.directory = settings.directory();
        this.room = room;
        this.disk = disk;
        this.proof = proof;
        this.isFit = isFit;
        this.thread = host.newScheduler("mqtt-meta-watch");
        this.writer = host.newPool("mqtt-meta-scratch", 1, 2);
        this.askers = host.newPool("mqtt-meta-reports", REPORT_THREADS, Integer.MAX_VALUE);
        this.timer = new DiskTimer(disk, writer, host);
        this.probes = new ReceivedProbes(host);
        this.reports = new MemberReports(askers, host);
        this.resignation = new Resignation(host);
    }

    void begin(RaftServer.Division division, PartitionAdminClient admin) {
        RaftGroupId partition = division.getGroup().getGroupId();
        thread.every(CHECK_MILLIS, () -> check(division, (member, query) -> admin.query(member, partition, query)));
    }

    /** Synchronized with {@link #close}, after which the pools refuse tasks. */
    private synchronized void measureAndAsk(boolean asks, MemberReports.Network network) {
        if (!askers.isShutdown()) {
            timer.check();
            if (asks) {
                reports.ask(self, others, network);
            }
        }
    }

    private void check(RaftServer.Division division, MemberReports.Network network) {
        DivisionInfo info = division.getInfo();
        List<String> voters = RaftMembers.names(division.getRaftConf().getCurrentPeers());
        others = info.isAlive() && voters.contains(self)
                ? voters.stream().filter(member -> !member.equals(self)).toList()
                : List.of();
        // Only a leader decides, and needs fresh reports. For a follower, recent ones are enough.
        measureAndAsk(info.isLeader() || checks++ % 2 == 0, network);
        unreached.check(view(RECENT), probes.members());
        PartitionView view = view(FRESH);
        resignation
                .check(info.isLeader() ? info.getCurrentTerm() : -1, view)
                .ifPresent(next -> giveWay(division, next, view));
    }

    /** Logs last, because the log file may be on the same disk. */
    private void giveWay(RaftServer.Division division, String next, PartitionView view) {
        LeaderTransfer transfer = new LeaderTransfer(division);
        RaftPeerId successor = RaftMembers.peerId(next);
        DiskDelay delay = view.own().disk();
        // a change of the members prevents a transfer, and never ends on a disk that hangs
        boolean isDone = division.getInfo().isLeaderReady()
                ? transfer.to(successor, proof) || (delay.hangs() && transfer.stepDownFor(successor))
                : transfer.stepDownFor(successor);
        LOG.warn(
                "member={} gives way to {}, which would lead better: done={} diskMillis={} unreachedByGateways={}",
                self,
                next,
                isDone,
                delay.usualMillis(),
                view.gatewaysWithout(self));
    }

    private PartitionView view(Duration age) {
        Map<String, MemberReport> all = reports.notOlderThan(age);
        all.put(self, ownReport());
        return new PartitionView(self, others.size() + 1, all, probes.gateways());
    }

    private MemberReport ownReport() {
        Set<String> silent = new HashSet<>(others);
        silent.removeAll(reports.notOlderThan(RECENT).keySet());
        boolean mayLead = !resignation.isResting() && isFit.getAsBoolean();
        return new MemberReport(room.level(), timer.delay(), mayLead, silent, probes.complaints());
    }

    /** Never waits for the disk or for the Raft library. */
    Answer answer(Probe probe) {
        probes.add(probe);
        return probe.isOfMember() ? ownReport().answer() : new Answer.BookmarkValues(Map.of());
    }

    /** Whether a majority needs a member with a full disk. */
    boolean lacksRoom() {
        Collection<MemberReport> answering = reports.notOlderThan(RECENT).values();
        long full = answering.stream().filter(report -> report.room().isFull()).count()
                + (room.level().isFull() ? 1 : 0);
        return full > 0 && answering.size() + 1 - full <= (others.size() + 1) / 2;
    }

    DiskRoom.Level roomOf(String member) {
        return reportOf(member).map(MemberReport::room).orElse(DiskRoom.Level.AMPLE);
    }

    private Optional<MemberReport> reportOf(String member) {
        return Optional.ofNullable(
                member.equals(self) ? ownReport() : reports.notOlderThan(RECENT).get(member));
    }

    /** The addition to the role of a member; empty if its host works, as far as this member knows. */
    String sicknessOf(String member) {
        DiskDelay delay = reportOf(member).map(MemberReport::disk).orElse(DiskDelay.UNKNOWN);
        String ofDisk = delay.hangs() ? Answer.Member.HANGING_DISK : delay.isSlow() ? Answer.Member.SLOW_DISK : "";
        return ofDisk + (unreached.from(member).isEmpty() ? "" : Answer.Member.UNREACHED);
    }

    /** Why this member may miss a leader that the others have. */
    Optional<String> isolation() {
        if (timer.delay().hangs()) {
            return Optional.of("its disk hangs");
        }
        return unreached.from(self).isEmpty() ? Optional.empty() : Optional.of("the others do not reach it");
    }

    /** What is wrong with the host of this member. Each text has the cause and the remedy. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        DiskDelay delay = timer.delay();
        if (delay.isSlow()) {
            problems.add("the disk of " + directory
                    + (delay.hangs() ? " hangs" : " needs more than " + DiskDelay.SLOW_MILLIS + " ms for a write")
                    + ": check the disk and what else uses it, or replace this host");
        }
        List<String> from = unreached.from(self);
        if (!from.isEmpty()) {
            problems.add("the metadata member " + self + " gets no connections from "
                    + String.join(", ", from.subList(0, Math.min(from.size(), MOST_NAMES)))
                    + (from.size() > MOST_NAMES ? " and others" : "") + ": check the firewall and the routes");
        }
        return problems;
    }

    void measure(Meters meters) {
        meters.gauge("mqtt_meta_disk_slow", () -> timer.delay().isSlow() ? 1 : 0);
        meters.gauge("mqtt_meta_member_unreached", () -> unreached.from(self).size());
    }

    /** Does not interrupt the writer, because that would wait for a disk that hangs. */
    @Override
    public synchronized void close() {
        thread.close();
        askers.shutdownNow();
        writer.execute(() -> {
            try {
                disk.close();
            } catch (IOException e) {
                LOG.warn("the scratch file in {} cannot be closed", directory, e);
            }
        });
        writer.shutdown();
    }
}
