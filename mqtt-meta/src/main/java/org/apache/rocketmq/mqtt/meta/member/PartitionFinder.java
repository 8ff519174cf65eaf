// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the partition of a member when it starts: from its data folder, or by asking the others if that is empty. */
final class PartitionFinder {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionFinder.class);

    /** A new partition needs all answers, and the first connection can take seconds on a busy host. */
    private static final Duration ALL_PATIENCE = Duration.ofSeconds(10);

    private final Host host;
    private final MetaSettings settings;
    private final Path directory;
    private final List<String> configured;
    private final String self;
    private final PartitionAdminClient partitionAdmin;

    // used by the thread that starts the member, and then by the one that joins
    private @Nullable JoinFile joining;
    private boolean sawAllEmpty;

    private volatile String obstacle = "the other members are asked for their group";

    PartitionFinder(MetaSettings settings, PartitionAdminClient partitionAdmin, Host host) {
        this.host = host;
        this.settings = settings;
        this.directory = settings.directory();
        this.configured = RaftMembers.names(settings);
        this.self = RaftMembers.self(settings);
        this.partitionAdmin = partitionAdmin;
        if (settings.isOfNode()) { // on a busy host, the start script may return before the first inquiry has ended
            this.obstacle = PartitionSurvey.noAnswerFrom(others());
        }
    }

    /**
     * Determines the partition from the folder, and checks the log, also against what the running members know of it. A
     * changed address list without a change of the partition is refused, because it could split the partition into two.
     *
     * @return empty if the folder is empty and the other members must be asked for their partition
     * @throws GatewayException FATAL if the folder and the configuration do not match
     */
    Optional<PartitionFile> findInFolder() throws IOException {
        Optional<PartitionFile> found = read();
        if (found.isPresent()) {
            found.get().save(directory);
            Files.deleteIfExists(directory.resolve(MemberFiles.RESTORED));
            if (!new FolderCheck(
                            directory,
                            self,
                            found.get(),
                            committedIndex(found.get().id()),
                            host)
                    .passes()) {
                found = Optional.empty();
            }
        }
        if (found.isEmpty()) {
            DamagedFiles.deleteData(directory);
            joining = JoinFile.load(directory).orElse(null);
        }
        return found;
    }

    /** The last entry that this member had committed before its start, as far as the others know; -1 if none. */
    private long committedIndex(RaftGroupId id) {
        return partitionAdmin.askAll(others()).values().stream()
                .filter(partition -> partition.id().equals(id))
                .mapToLong(partition -> partition.committed().getOrDefault(self, -1L))
                .max()
                .orElse(-1);
    }

    /** How far this member had come with joining before its start; null if it had not begun. */
    @Nullable
    JoinFile joining() {
        return joining;
    }

    private Optional<PartitionFile> read() throws IOException {
        Optional<PartitionFile> kept = PartitionFile.load(directory);
        Optional<RaftLogFolder> log = RaftLogFolder.find(directory, kept);
        Optional<JoinFile> join = JoinFile.load(directory);
        if (join.isPresent()) {
            if (settings.isAlone()) {
                throw refused("metaAddr: not set, nor clusterNodes, but " + directory
                        + " belongs to a member that joins the group "
                        + String.join(",", join.get().members()) + " (expected: another metaDirectory)");
            }
            Optional<RaftConfiguration> latest =
                    log.isEmpty() ? Optional.empty() : log.get().latestConfiguration();
            if (latest.isEmpty() || !join.get().isAddedBy(latest.get(), self)) {
                return Optional.empty();
            }
            JoinFile.delete(directory);
        }
        if (log.isEmpty()) {
            return withoutLog(kept);
        }
        RaftGroupId id = log.get().id();
        List<String> first = kept.map(PartitionFile::first).orElse(configured);
        List<String> stored = log.get().members().orElse(first);
        if (stored.equals(List.of(RaftMembers.ALONE))
                && (settings.isOfNode() || (configured.size() == 1 && !settings.isAlone()))) {
            checkMayBringMetadata();
            LOG.info("the metadata of a gateway becomes a group of its own member={} directory={}", self, directory);
            return Optional.of(
                    new PartitionFile(log.get().moveToNewPartition(self).id(), List.of(self), configured));
        }
        List<String> before = kept.map(PartitionFile::configured).orElse(List.of());
        if (isBackupOfOtherHosts(before, stored)) {
            return Optional.of(continueBackup(log.get(), stored));
        }
        check(id, before, stored);
        if (!first.isEmpty() && !first.contains(self) && !stored.contains(self)) {
            throw refused(
                    directory + " is a copy from one of " + String.join(",", stored) + ", but this is " + self
                            + " (expected: an empty folder, or a restore of a backup; if those members are lost, run meta.sh members reset on one new host)");
        }
        // A backup may be that of another member, which was among the first.
        return Optional.of(new PartitionFile(id, first.contains(self) ? first : List.of(), configured));
    }

    private PartitionFile continueBackup(RaftLogFolder log, List<String> stored) throws IOException {
        RaftGroupId restored = log.restoredId(configured);
        partitionAdmin.askAll(others()).forEach((member, partition) -> {
            if (partition.id().equals(log.id())) {
                throw refused(directory + " has a backup of a group that still runs (expected: an empty folder to "
                        + "join it; or stop all members, and restore the backup on each)");
            } else if (partition.hasLog() && !partition.id().equals(restored)) {
                throw refused(directory + " has a backup, but " + member + " runs with other metadata (expected: the "
                        + "same backup on each host; or an empty folder to join that member)");
            }
        });
        LOG.info("the backup of the members {} continues with {}", stored, configured);
        return new PartitionFile(
                log.moveToRestoredPartition(restored, configured).id(), configured, configured);
    }

    /** A list that was outdated already at the backup changes nothing. */
    private boolean isBackupOfOtherHosts(List<String> before, List<String> stored) {
        Set<String> now = Set.copyOf(configured);
        return Files.exists(directory.resolve(MemberFiles.RESTORED))
                && !now.equals(Set.copyOf(stored))
                && !stored.equals(List.of(RaftMembers.ALONE))
                && !now.equals(Set.copyOf(before));
    }

    private Optional<PartitionFile> withoutLog(Optional<PartitionFile> kept) throws IOException {
        if (configured.size() == 1) {
            return kept.or(() -> Optional.of(PartitionFile.startedWith(configured)));
        }
        if (Files.exists(directory.resolve("state"))) {
            new DamagedFiles(directory).setAside("the log in " + directory + " is missing", configured);
        }
        return Optional.empty();
    }

    /** Compares the configured addresses with those of the last start, and with the members in the log. */
    private void check(RaftGroupId id, List<String> before, List<String> stored) {
        Set<String> now = Set.copyOf(configured);
        if (now.equals(Set.copyOf(stored))) {
            return;
        }
        if (settings.isAlone()) {
            throw refused("metaAddr: not set, nor clusterNodes, but " + directory + " has the metadata of the member "
                    + String.join(",", stored)
                    + " (expected: one of the two keys with the members of that group, or another metaDirectory)");
        }
        if (stored.equals(List.of(RaftMembers.ALONE))) {
            throw refused("membersAddress: " + String.join(",", configured) + ", but " + directory
                    + " has the metadata of a gateway, which becomes a group of one member first (expected: "
                    + self + "; then start the others, and run: meta.sh members add ADDRESS)");
        }
        boolean isMember = stored.contains(self);
        if (!isMember && configured.stream().anyMatch(address -> !address.equals(self))) {
            return; // this member was added later or removed, so the others decide
        }
        if (isMember && settings.isOfNode() && now.containsAll(stored)) {
            return; // the further nodes add themselves
        }
        if (isMember && now.equals(Set.copyOf(before))) {
            LOG.warn(
                    "{}: {}, but the members are {}: change the list in the configuration",
                    settings.listKey(),
                    String.join(",", configured),
                    String.join(",", stored));
            return;
        }
        if (isMember && isConfirmed(id, now)) {
            return;
        }
        throw refused(
                settings.listKey() + ": " + String.join(",", configured) + ", but " + directory
                        + " has the metadata of the group " + String.join(",", stored)
                        + " (expected: " + String.join(",", stored)
                        + "; the list does not change a group: start with the old one, then run: meta.sh members add|replace|remove. If the list was wrong after a restore, restore again)");
    }

    /**
     * The metadata of two gateways cannot be merged. The list decides which one counts, so the order of the starts does
     * not. The first node may also be a replacement in a cluster that runs.
     */
    private void checkMayBringMetadata() {
        if (!self.equals(configured.get(0))) {
            throw refused(directory + " has the metadata of a single gateway, which only the first of clusterNodes, "
                    + configured.get(0) + ", may bring (expected: if this is the metadata to keep, " + self
                    + " first in clusterNodes on all nodes; otherwise, move this folder away. Restore the backup of a "
                    + "single gateway on the first node only)");
        }
        Set<String> strangers = new TreeSet<>(partitionAdmin.askAll(others()).keySet());
        if (!strangers.isEmpty()) {
            throw refused(directory + " has other metadata than " + String.join(",", strangers) + ", and the two "
                    + "cannot be merged (expected: move this folder away; or, to keep it, stop those nodes and move "
                    + "theirs away)");
        }
    }

    /** Whether other members confirm the new address list. The partition may have changed while this member was down. */
    private boolean isConfirmed(RaftGroupId id, Set<String> now) {
        return partitionAdmin.askAll(others()).values().stream()
                .anyMatch(partition -> partition.id().equals(id)
                        && Set.copyOf(partition.members()).equals(now));
    }

    private static GatewayException refused(String why) {
        return new GatewayException(Category.FATAL, why);
    }

    /** The addresses at which the partition may run. */
    List<String> others() {
        return Stream.concat(configured.stream(), joining == null ? Stream.empty() : joining.members().stream())
                .filter(address -> !address.equals(self))
                .distinct()
                .toList();
    }

    /** The reason why {@link #askOthers} has found no partition yet, for operators. */
    String obstacle() {
        return obstacle;
    }

    /**
     * Asks the other members once, and blocks for some seconds at most. This member joins a partition that has a log, even
     * if its own address list differs. A new partition starts only if all listed members answer and none has metadata. So
     * members that lost their disks cannot start an empty partition next to the one with the sessions.
     *
     * @return a partition without first members if this member must be added to it
     */
    Optional<PartitionFile> askOthers() {
        Map<String, Optional<PartitionInfo>> answers = partitionAdmin.askAll(others(), ALL_PATIENCE);
        Map<String, PartitionInfo> partitions = PartitionAdminClient.present(answers);
        if (partitions.values().stream().map(PartitionInfo::id).distinct().count() > 1) {
            return wait(settings.listKey() + " names members of different groups: " + partitions);
        }
        Optional<PartitionInfo> running =
                partitions.values().stream().filter(PartitionInfo::hasLog).findFirst();
        if (running.isPresent()) {
            // a log that began while this process ran has no vote and no entry that this member could have lost
            boolean isFirst = sawAllEmpty && Set.copyOf(running.get().members()).equals(Set.copyOf(configured));
            return Optional.of(new PartitionFile(running.get().id(), isFirst ? configured : List.of(), configured));
        }
        if (joining != null) {
            return wait("none of " + String.join(",", others()) + " answers with metadata: start them. If all have "
                    + "lost it, run meta.sh members reset on one, or restore a backup");
        }
        if (answers.size() < configured.size() - 1) {
            Set<String> silent = new TreeSet<>(others());
            silent.removeAll(answers.keySet());
            return wait("a new group begins when all of " + settings.listKey() + " run; "
                    + (settings.tls() != null || settings.isOfNode()
                            ? PartitionSurvey.noAnswerFrom(silent)
                            : "no answer from " + String.join(",", silent)));
        }
        sawAllEmpty = true;
        return begin(partitions);
    }

    private Optional<PartitionFile> begin(Map<String, PartitionInfo> begun) {
        Optional<Map.Entry<String, PartitionInfo>> other =
                begun.entrySet().stream().findFirst();
        if (other.isPresent()) {
            List<String> theirs = other.get().getValue().members();
            return Set.copyOf(theirs).equals(Set.copyOf(configured))
                    ? Optional.of(new PartitionFile(other.get().getValue().id(), configured, configured))
                    : wait(settings.listKey() + ": " + String.join(",", configured) + ", but "
                            + other.get().getKey() + " begins a group of " + String.join(",", theirs)
                            + " (expected: the same list for all)");
        }
        String first = Collections.min(configured);
        return first.equals(self)
                ? Optional.of(PartitionFile.startedWith(configured))
                : wait("a new group is about to begin at " + first);
    }

    private Optional<PartitionFile> wait(String why) {
        obstacle = why;
        return Optional.empty();
    }
}
