// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.rocketmq.mqtt.common.internal.collect.Ordered;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.common.internal.host.Stages;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException;
import org.apache.rocketmq.mqtt.common.runtime.GatewayException.Category;
import org.apache.rocketmq.mqtt.common.tls.TlsFiles;
import org.apache.rocketmq.mqtt.common.tls.TlsIdentity;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.member.PartitionAdminClient.PartitionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows and changes the members of a running partition, for the {@code meta.sh members} command. Changes one member at a
 * time, and a new member receives all data before it votes. Blocks; for one thread. A change that is refused or fails
 * throws a {@link GatewayException} with the reason.
 */
public final class MembershipAdmin {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipAdmin.class);

    /** The interval at which gateways ask for the current members. */
    public static final long GATEWAY_REFRESH_MILLIS = 1_000;

    /** The first request of a process is slow on a busy host. */
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 200;

    /** Time for all gateways to learn a new member, before the operator stops another one. */
    private static final long GATEWAY_UPDATE_MILLIS = 3 * GATEWAY_REFRESH_MILLIS;

    private final Host host;
    private final Collection<String> known;
    private final PartitionAdminClient partitionAdmin;
    private final Duration patience;
    private final Duration catchUp;

    /** The addresses of the leader of a partition, of all its members, and of the members that answer. */
    public record View(String leader, List<String> members, List<String> answering) {}

    /** The checksums of the members at one log index. A member that gave none is missing in {@code byMember}. */
    public record Checksums(List<String> members, long index, Map<String, String> byMember) {
        public boolean differ() {
            return Set.copyOf(byMember.values()).size() > 1;
        }
    }

    /** A partition with a leader. */
    private record Found(RaftGroupId id, View view) {}

    /**
     * Does not connect yet.
     *
     * @param known addresses of some members
     * @param tls null for connections without TLS
     * @param patience maximum time to find a leader, and for a new member to find the partition
     * @param catchUp maximum time for a new member to receive all data
     */
    public MembershipAdmin(
            Collection<String> known, @Nullable TlsFiles tls, Duration patience, Duration catchUp, Host host) {
        this.host = host;
        this.known = List.copyOf(known);
        this.partitionAdmin = new PartitionAdminClient(
                RaftSetup.tls(tls == null ? null : TlsIdentity.of(tls)), ANSWER_PATIENCE, host);
        this.patience = patience;
        this.catchUp = catchUp;
    }

    /** Makes a stopped member the only one of a new partition, after most members of its partition were lost for good. */
    public static void reset(MetaSettings member) throws IOException {
        if (JoinFile.isIn(member.directory())) {
            if (!new DamagedFiles(member.directory()).takeBack()) {
                throw new IOException(
                        member.directory() + ": has not received all metadata (expected: another member)");
            }
            JoinFile.delete(member.directory());
        }
        RaftLogFolder log = RaftLogFolder.find(member.directory(), PartitionFile.load(member.directory()))
                .orElseThrow(() -> new IOException(member.directory() + ": has no metadata"));
        List<String> only = List.of(member.self());
        new PartitionFile(log.moveToNewPartition(member.self()).id(), only, only).save(member.directory());
    }

    /** @throws GatewayException RETRY if there is no leader, FATAL if the known members belong to different partitions */
    public View view() throws InterruptedException {
        return find().view();
    }

    /** Adds a running member with an empty folder and the address of an existing member in its configuration. */
    public View add(String address) throws InterruptedException {
        MetaSettings.port(address);
        Found found = find();
        if (found.view().members().contains(address)) {
            throw refusal(address + ": is a member already");
        }
        awaitNewMember(found, address);
        return change(found, Ordered.with(found.view().members(), address));
    }

    /** Gives all gateways time to learn a new member. Call this before another member may stop. */
    public void awaitGateways() throws InterruptedException {
        host.sleep(Duration.ofMillis(GATEWAY_UPDATE_MILLIS));
    }

    /** Makes all members take a checksum of their state, and waits for the results. */
    public Checksums verify() throws IOException, InterruptedException {
        Found found = find();
        long index = partitionAdmin.requestChecksums(found.view().leader(), found.id());
        long deadline = deadline();
        Map<Long, Map<String, String>> byIndex = new TreeMap<>(Map.of(index, new TreeMap<>()));
        while (true) {
            for (String member : found.view().answering()) {
                checksumsOf(member, found.id())
                        .tailMap(index, true) // a busy member skips requests
                        .forEach((at, checksum) -> byIndex.computeIfAbsent(at, key -> new TreeMap<>())
                                .put(member, StateChecksums.hex(checksum)));
            }
            Map.Entry<Long, Map<String, String>> most = Collections.max(
                    byIndex.entrySet(),
                    Comparator.comparingInt(each -> each.getValue().size()));
            if (most.getValue().size() == found.view().answering().size() || host.nanos() - deadline > 0) {
                return new Checksums(found.view().members(), most.getKey(), most.getValue());
            }
            host.sleep(Duration.ofMillis(PAUSE_MILLIS));
        }
    }

    private NavigableMap<Long, Long> checksumsOf(String member, RaftGroupId partition) {
        try {
            return partitionAdmin.checksums(member, partition);
        } catch (IOException e) {
            LOG.debug("no checksums of member={}", member, e);
            return new TreeMap<>();
        }
    }

    /** Removes a running or stopped member. */
    public View remove(String address) throws InterruptedException {
        Found found = find();
        checkMember(found, address);
        if (found.view().members().size() == 1) {
            throw refusal(address + ": is the only member (expected: one of several)");
        }
        return change(found, without(found.view().members(), address));
    }

    /** Replaces a member, which may be lost. */
    public View replace(String old, String next) throws InterruptedException {
        MetaSettings.port(next);
        Found found = find();
        List<String> members = found.view().members();
        if (!members.contains(old) && members.contains(next)) {
            return found.view(); // a repeated command
        }
        checkMember(found, old);
        if (members.size() > 2 && !members.contains(next)) {
            awaitNewMember(found, next);
            return change(found, Ordered.with(without(members, old), next));
        }
        if (!members.contains(next)) { // one change must not replace half of the members
            add(next);
            awaitGateways();
        }
        return remove(old);
    }

    private void checkMember(Found found, String address) {
        if (!found.view().members().contains(address)) {
            throw refusal(address + ": is no member (expected: one of "
                    + String.join(",", found.view().members()) + ")");
        }
    }

    private void awaitNewMember(Found found, String address) throws InterruptedException {
        String members = String.join(",", found.view().members());
        long deadline = deadline();
        long started = host.nanos() + Math.min(ANSWER_PATIENCE.toNanos(), patience.toNanos());
        while (true) {
            try {
                Optional<PartitionInfo> partition = partitionAdmin.ask(address);
                if (partition.isPresent() && partition.get().id().equals(found.id())) {
                    return;
                }
                if (partition.isPresent()) {
                    throw refusal(address + ": has metadata of another group (expected: an empty folder)");
                }
                if (host.nanos() - deadline > 0) {
                    throw refusal(address + ": has not found the group (expected: membersAddress=" + members + ","
                            + address + " in its configuration)");
                }
            } catch (IOException e) {
                if (host.nanos() - started >= 0) { // before, the member may be starting or joining
                    throw new GatewayException(
                            Category.RETRY,
                            address
                                    + ": does not answer (expected: a member that runs, with an empty folder and membersAddress="
                                    + members + "," + address + ")",
                            e);
                }
            }
            host.sleep(Duration.ofMillis(PAUSE_MILLIS));
        }
    }

    private View change(Found before, List<String> members) throws InterruptedException {
        long alive = members.stream().filter(this::answers).count();
        if (alive <= members.size() / 2) {
            throw refusal("only " + alive + " of the members " + String.join(",", members)
                    + " answer, and most of them must (expected: start them, or replace first those that are gone)");
        }
        long deadline = deadline();
        Found now = before;
        while (true) {
            @Nullable Throwable fault;
            try {
                RaftClientReply reply = partitionAdmin.change(
                        now.view().leader(), now.id(), now.view().members(), members, catchUp);
                if (reply.isSuccess()) {
                    return new View(now.view().leader(), members, now.view().answering());
                }
                fault = reply.getException();
            } catch (IOException e) {
                fault = e;
            }
            host.sleep(Duration.ofMillis(PAUSE_MILLIS));
            now = find();
            if (Set.copyOf(now.view().members()).equals(Set.copyOf(members))) {
                return now.view(); // the leader changed before it answered
            }
            if (!isTransient(fault) || host.nanos() - deadline > 0) {
                throw new GatewayException(Category.RETRY, "the members are not changed: " + fault, fault);
            }
        }
    }

    private static boolean isTransient(@Nullable Throwable fault) {
        return Stages.causesOf(fault)
                .anyMatch(cause -> cause instanceof NotLeaderException
                        || cause instanceof LeaderNotReadyException
                        || cause instanceof ReconfigurationInProgressException);
    }

    private boolean answers(String address) {
        try {
            return partitionAdmin.ask(address).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private Found find() throws InterruptedException {
        long deadline = deadline();
        while (true) {
            Map<String, PartitionInfo> answers = partitionAdmin.askPartition(known);
            if (answers.values().stream().map(PartitionInfo::id).distinct().count() > 1) {
                throw refusal(answers.keySet() + ": are members of different groups (expected: of one)");
            }
            Optional<PartitionInfo> leader = PartitionAdminClient.ofLeader(answers);
            if (leader.isPresent()) {
                PartitionInfo partitionInfo = leader.get();
                List<String> answering = partitionInfo.members().stream()
                        .filter(answers::containsKey)
                        .toList();
                return new Found(
                        partitionInfo.id(), new View(partitionInfo.leader(), partitionInfo.members(), answering));
            }
            if (host.nanos() - deadline > 0) {
                throw new GatewayException(
                        Category.RETRY,
                        "no leader (expected: most of the members run, with the same clusterSecret; " + answers.size()
                                + " of " + String.join(",", known) + " answer)");
            }
            host.sleep(Duration.ofMillis(PAUSE_MILLIS));
        }
    }

    private long deadline() {
        return host.nanos() + patience.toNanos();
    }

    private static List<String> without(List<String> members, String address) {
        return members.stream().filter(member -> !member.equals(address)).toList();
    }

    private static GatewayException refusal(String why) {
        return new GatewayException(Category.REFUSED, why);
    }
}
