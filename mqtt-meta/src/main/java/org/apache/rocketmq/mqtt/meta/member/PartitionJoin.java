// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.function.CheckedFunction;
import org.apache.ratis.util.function.CheckedSupplier;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a member without data into its partition, on the thread {@code mqtt-meta-group-search}.
 *
 * <p>If the partition still lists the address, the member has lost votes and entries that the others count on. So it has
 * the leader remove it, which needs a majority of the others and silence at that address. Only then does it receive
 * entries, as a new member without a vote, and has the leader add it. An operator adds a member that was not listed,
 * unless it belongs to a node whose {@code clusterNodes} name all present members.
 */
final class PartitionJoin implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionJoin.class);

    private static final long MAX_PAUSE_MILLIS = 500;

    /** The leader continues a change after this time, so a longer one would only hide that it has failed. */
    private static final Duration CHANGE_PATIENCE = Duration.ofSeconds(10);

    private final Host host;
    private final MetaSettings settings;

    private final String self;
    private final PartitionFinder finder;
    private final PartitionAdminClient partitionAdmin;
    private final CheckedFunction<PartitionFile, RaftServer.Division, IOException> open;
    private final Consumer<Throwable> failure;

    private @Nullable JoinFile file;
    private @Nullable RaftGroupId logged;

    private volatile boolean closed;

    /** Null when the member has joined. */
    private volatile @Nullable Supplier<String> obstacle;

    /** @param open lets the Raft server of the member run a partition */
    PartitionJoin(
            MetaSettings settings,
            PartitionFinder finder,
            PartitionAdminClient partitionAdmin,
            CheckedFunction<PartitionFile, RaftServer.Division, IOException> open,
            Consumer<Throwable> failure,
            Host host) {
        this.host = host;
        this.settings = settings;

        this.self = settings.self();
        this.finder = finder;
        this.partitionAdmin = partitionAdmin;
        this.open = open;
        this.failure = failure;
        this.file = finder.joining();
        this.obstacle = () -> "no group yet: " + finder.obstacle();
    }

    /** What this member waits for, for operators; empty when it has joined. */
    Optional<String> obstacle() {
        return Optional.ofNullable(obstacle).map(Supplier::get);
    }

    @Override
    public void run() {
        try {
            PartitionFile partition = repeat(this::findPartition);
            RaftServer.Division division = open.apply(partition);
            JoinFile joining = file;
            if (joining != null) {
                obstacle = () -> describe(division, joining);
                repeat(() -> enter(division, joining) ? Optional.of(true) : Optional.empty());
                JoinFile.delete(settings.directory());
                LOG.info("member={} has all metadata and votes", self);
            }
            obstacle = null;
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                LOG.error("member={} cannot join its group", self, e);
                failure.accept(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> T repeat(CheckedSupplier<Optional<T>, IOException> attempt) throws IOException, InterruptedException {
        for (long pause = 1; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            checkOpen();
            Optional<T> result = attempt.get();
            if (result.isPresent()) {
                checkOpen();
                return result.get();
            }
            host.sleep(Duration.ofMillis(pause));
        }
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("closed");
        }
    }

    /** Returns a new partition, or a running one that does not list this member. */
    private Optional<PartitionFile> findPartition() throws IOException {
        Optional<PartitionFile> found = finder.askOthers();
        if (found.isEmpty()) {
            obstacle = () -> "no group yet: " + finder.obstacle();
            return found;
        }
        PartitionFile partition = found.get();
        if (!partition.id().equals(logged)) {
            LOG.info("member={} joins group={} first={}", self, partition.id(), partition.first());
            logged = partition.id();
        }
        return !partition.first().isEmpty() || leave(partition.id()) ? found : Optional.empty();
    }

    private boolean leave(RaftGroupId id) throws IOException {
        Optional<PartitionInfo> found = leader(id);
        if (found.isEmpty()) {
            obstacle = () -> "not a member yet: this member has no metadata and must not vote, and the others have no "
                    + "leader. Start them all; if only one has its metadata, run meta.sh members reset there";
            return false;
        }
        PartitionInfo partition = found.get();
        boolean isListed = partition.members().contains(self);
        if (isListed
                && partition
                        .heard()
                        .contains(self)) { // this process has no partition yet, so the answers are not its own
            obstacle = () -> "not a member yet: another process answers the leader as " + self
                    + " (expected: stop that one; or, on a copy of its host, another host name or selfAddress)";
            return false;
        }
        boolean addsItself = isListed
                || (file != null && file.addsItself())
                || (settings.isOfNode() && settings.members().containsAll(partition.members()));
        if (isListed) {
            LOG.warn("member={} has no metadata: it leaves the group, and joins as a new member", self);
            save(new JoinFile(partition.members(), true, JoinFile.NEVER));
        }
        List<String> others = partition.members().stream()
                .filter(member -> !member.equals(self))
                .toList();
        long lastIndex;
        try {
            change(partition, others); // also if nothing changes, because it succeeds only after a committed change
            lastIndex = partitionAdmin
                    .ask(partition.leader())
                    .orElseThrow(() -> new IOException(partition.leader() + ": has no group any more"))
                    .lastIndex();
        } catch (IOException e) {
            LOG.debug("member={} has not left yet", self, e);
            obstacle = () -> "not a member yet: the leader has not confirmed the members " + String.join(",", others)
                    + ", most of which must run: " + GatewayException.plainText(e);
            return false;
        }
        save(new JoinFile(others, addsItself, lastIndex));
        return true;
    }

    private void save(JoinFile changed) throws IOException {
        checkOpen();
        changed.save(settings.directory());
        file = changed;
    }

    /** Returns whether this member has applied the configuration that adds it. */
    private boolean enter(RaftServer.Division division, JoinFile joining) throws IOException {
        if (!division.getInfo().isAlive()) { // after an election that began before ElectionHold could prevent it
            throw new IOException("the Raft library has stopped " + self + " while it joined: start it again");
        }
        RaftConfiguration configuration = division.getRaftConf();
        if (joining.isAddedBy(configuration, self)) {
            return division.getInfo().getLastAppliedIndex() >= configuration.getLogEntryIndex();
        }
        if (joining.addsItself()) {
            leader(division.getGroup().getGroupId())
                    .filter(partition -> !closed && !partition.members().contains(self))
                    .ifPresent(this::add);
        }
        return false;
    }

    private void add(PartitionInfo partition) {
        try {
            change(
                    partition,
                    Stream.concat(partition.members().stream(), Stream.of(self)).toList());
        } catch (IOException e) {
            LOG.debug("member={} is not added yet", self, e);
        }
    }

    private void change(PartitionInfo partition, List<String> members) throws IOException {
        RaftClientReply reply = partitionAdmin.change(
                partition.leader(), partition.id(), partition.members(), members, CHANGE_PATIENCE);
        if (!reply.isSuccess()) {
            throw new IOException(String.valueOf(reply.getException()), reply.getException());
        }
    }

    private Optional<PartitionInfo> leader(RaftGroupId id) {
        return PartitionAdminClient.ofLeader(partitionAdmin.askPartition(finder.others()))
                .filter(partition -> partition.id().equals(id));
    }

    private String describe(RaftServer.Division division, JoinFile joining) {
        DivisionInfo info = division.getInfo();
        if (info.getLeaderId() != null) {
            return "not a member yet: it receives the metadata, and has reached entry " + info.getLastAppliedIndex()
                    + " of at least " + joining.afterIndex() + ". Keep all other members running";
        }
        return "not a member yet: the leader has not sent anything"
                + (joining.addsItself()
                        ? ". The other members must run, and reach " + self
                        : ". Run meta.sh members add " + self);
    }

    /** Ends the thread after its present request. */
    void close() {
        closed = true;
    }
}
