// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.util.IOUtils;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.command.Answer;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;
import org.apache.rocketmq.mqtt.meta.command.Query;
import org.apache.rocketmq.mqtt.meta.command.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the members of a partition with the administration protocol of the Raft library. All calls block.
 * Safe for any thread.
 */
public final class PartitionAdminClient {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionAdminClient.class);

    /** The time for the other members after the first answer. A missing host does not even refuse the connection. */
    private static final Duration REST_PATIENCE = Duration.ofSeconds(2);

    /** Several heartbeats, and longer than a follower waits for its leader. */
    private static final long RECENT_MILLIS = 2_000;

    private final Host host;
    private final AdminConnections connections;
    private final Duration patience;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /**
     * The answer of a member about its partition.
     *
     * @param members addresses of the members that this member knows; empty until it has heard from the leader
     * @param lastIndex last entry of its log or of its snapshot; -1 if there is none
     * @param leader address of the leader that this member knows; empty if there is none
     * @param committed by address, the highest commit index that this member has heard of since its start
     * @param heard this member, and those from which it has a recent answer or request
     */
    public record PartitionInfo(
            RaftGroupId id,
            List<String> members,
            long lastIndex,
            String leader,
            Map<String, Long> committed,
            Set<String> heard) {
        boolean hasLog() {
            return lastIndex >= 0;
        }
    }

    /** @param patience maximum time for each answer */
    public PartitionAdminClient(Parameters tls, Duration patience, Host host) {
        this.host = host;
        this.connections = new AdminConnections(tls, clientId, patience, host);
        this.patience = patience;
    }

    /** Asks one member for its partition; empty if it belongs to none. Fails if the member does not answer. */
    public Optional<PartitionInfo> ask(String address) throws IOException {
        RaftPeerId id = RaftMembers.peerId(address);
        return connections.use(address, connection -> {
            GroupListReply partitions = (GroupListReply) connection.sendRequest(
                    new GroupListRequest(clientId, id, RaftGroupId.emptyGroupId(), calls.incrementAndGet()));
            if (partitions.getGroupIds().isEmpty()) {
                return Optional.empty();
            }
            RaftGroupId partition = partitions.getGroupIds().get(0);
            return Optional.of(partitionInfo(address, partition, (GroupInfoReply)
                    connection.sendRequest(new GroupInfoRequest(clientId, id, partition, calls.incrementAndGet()))));
        });
    }

    private static PartitionInfo partitionInfo(String address, RaftGroupId partition, GroupInfoReply info) {
        RoleInfoProto role = info.getRoleInfoProto();
        LogInfoProto log = info.getLogInfoProto();
        return new PartitionInfo(
                partition,
                RaftMembers.names(info.getGroup().getPeers()),
                Math.max(
                        log.hasLastEntry() ? log.getLastEntry().getIndex() : -1,
                        log.hasLastSnapshot() ? log.getLastSnapshot().getIndex() : -1),
                role.getRole() == RaftPeerRole.LEADER
                        ? address
                        : role.getFollowerInfo().getLeaderInfo().getId().getAddress(),
                info.getCommitInfos().stream()
                        .collect(Collectors.toMap(
                                each -> each.getServer().getAddress(), CommitInfoProto::getCommitIndex, Math::max)),
                RaftMembers.known(role).stream()
                        .filter(member -> member.silentMillis() < RECENT_MILLIS)
                        .map(Answer.Member::address)
                        .collect(Collectors.toSet()));
    }

    /** Asks several members at the same time. The result contains those that answer in time and belong to a partition. */
    public Map<String, PartitionInfo> askAll(Collection<String> addresses) {
        return present(askAll(addresses, REST_PATIENCE));
    }

    /** Like {@link #askAll(Collection)}, and then asks the members that only the answers name. */
    Map<String, PartitionInfo> askPartition(Collection<String> known) {
        Map<String, PartitionInfo> answers = askAll(known);
        Set<String> others = new TreeSet<>();
        answers.values().forEach(partition -> others.addAll(partition.members()));
        others.removeAll(answers.keySet());
        others.remove(RaftMembers.ALONE);
        answers.putAll(askAll(others));
        return answers;
    }

    /** The answer of the member that says that it leads. */
    static Optional<PartitionInfo> ofLeader(Map<String, PartitionInfo> answers) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().leader().equals(answer.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    static Map<String, PartitionInfo> present(Map<String, Optional<PartitionInfo>> answers) {
        Map<String, PartitionInfo> partitions = new HashMap<>();
        answers.forEach((address, answer) -> answer.ifPresent(partition -> partitions.put(address, partition)));
        return partitions;
    }

    /** Also includes members without a partition. {@code restPatience} is the time for the others after a first answer. */
    Map<String, Optional<PartitionInfo>> askAll(Collection<String> addresses, Duration restPatience) {
        return askAll(addresses, restPatience, (_, _) -> {});
    }

    /** @param failures learns why a member has not answered, on any thread */
    Map<String, Optional<PartitionInfo>> askAll(
            Collection<String> addresses, Duration restPatience, BiConsumer<String, IOException> failures) {
        Map<String, Optional<PartitionInfo>> answers = new ConcurrentHashMap<>();
        BlockingQueue<Boolean> ends = new ArrayBlockingQueue<>(addresses.size() + 1);
        for (String address : addresses) {
            ExecutorService thread = host.newPool("mqtt-meta-inquiry", 1, 1);
            thread.execute(() -> ends.add(ask(address, answers, failures)));
            thread.shutdown();
        }
        long rest = patience.toNanos();
        try {
            for (int open = addresses.size(); open > 0; open--) {
                long begin = host.nanos();
                Boolean hasAnswered = ends.poll(rest, TimeUnit.NANOSECONDS);
                rest -= host.nanos() - begin;
                rest = Boolean.TRUE.equals(hasAnswered) ? Math.min(rest, restPatience.toNanos()) : rest;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Map.copyOf(answers);
    }

    private boolean ask(
            String address, Map<String, Optional<PartitionInfo>> answers, BiConsumer<String, IOException> failures) {
        try {
            answers.put(address, ask(address));
            return true;
        } catch (IOException e) {
            LOG.debug("no answer about the group of member={}", address, e);
            failures.accept(address, e);
            return false;
        }
    }

    /**
     * Changes the members of a partition if the current members are as expected. Fails if the result is unknown.
     *
     * @param time maximum time for new members to catch up
     * @return success, or the reason why the members were not changed
     */
    public RaftClientReply change(
            String leader, RaftGroupId partition, List<String> from, List<String> to, Duration time)
            throws IOException {
        SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(RaftMembers.peers(from))
                .setServersInNewConf(RaftMembers.peers(to))
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId, RaftMembers.peerId(leader), partition, calls.incrementAndGet(), change);
        return connections.useOnce(leader, time, connection -> connection.sendRequest(request));
    }

    /** Asks a member for its latest checksums, by log index. */
    NavigableMap<Long, Long> checksums(String address, RaftGroupId partition) throws IOException {
        return StateChecksums.of(query(address, partition, StateChecksums.QUERY));
    }

    /** Lets a member answer from what it has, also if it does not lead. */
    Answer query(String address, RaftGroupId partition, Query query) throws IOException {
        return MetaCodec.ANSWER.decode(read(address, partition, new MemberRequest.RunQuery(query)));
    }

    /** Whether a member gives a {@link SecretProof}. */
    boolean provesSecret(String address, RaftGroupId partition, String secret) {
        byte[] challenge = new byte[SecretProof.CHALLENGE_BYTES];
        host.secrets().nextBytes(challenge);
        try {
            byte[] answer = read(address, partition, new MemberRequest.ProveSecret(challenge));
            return new SecretProof(address, List.of(secret)).isIn(answer, challenge);
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("no proof of the secret from member={}", address, e);
            return false;
        }
    }

    private byte[] read(String address, RaftGroupId partition, MemberRequest request) throws IOException {
        RaftClientRequest.Type type = RaftClientRequest.staleReadRequestType(RaftMembers.ANY_INDEX);
        return send(address, partition, type, MemberRequest.CODEC.encode(request))
                .getMessage()
                .getContent()
                .toByteArray();
    }

    Reply write(String leader, RaftGroupId partition, Entry entry) throws IOException {
        RaftClientReply reply =
                send(leader, partition, RaftClientRequest.writeRequestType(), MetaCodec.ENTRY.encode(entry));
        return MetaCodec.REPLY.decode(reply.getMessage().getContent().asReadOnlyByteBuffer());
    }

    /** Makes all members take a checksum, and returns its log index. */
    long requestChecksums(String leader, RaftGroupId partition) throws IOException {
        byte[] entry = MetaCodec.ENTRY.encode(StateChecksums.REQUEST);
        return send(leader, partition, RaftClientRequest.writeRequestType(), entry)
                .getLogIndex();
    }

    private RaftClientReply send(String address, RaftGroupId partition, RaftClientRequest.Type type, byte[] content)
            throws IOException {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(RaftMembers.peerId(address))
                .setGroupId(partition)
                .setCallId(calls.incrementAndGet())
                .setMessage(RaftMembers.message(content))
                .setType(type)
                .build();
        RaftClientReply reply = connections.use(
                address,
                connection -> IOUtils.getFromFuture(connection.sendRequestAsyncUnordered(request), () -> address));
        if (!reply.isSuccess()) {
            throw new IOException(address + ": " + reply.getException(), reply.getException());
        }
        return reply;
    }
}
