// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.ProtoUtils;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.apache.rocketmq.mqtt.meta.command.Answer.Member;
import org.apache.rocketmq.mqtt.meta.command.Entry;
import org.apache.rocketmq.mqtt.meta.command.MetaCodec;

/** Converts addresses and other values to and from the types of the Raft library. */
public final class RaftMembers {

    /** The name of a single member inside a gateway, which no other process can reach. */
    static final String ALONE = "alone";

    /** For a stale read. With 0, a new member would refuse until it has its first entry, and so look unreachable. */
    public static final long ANY_INDEX = -1;

    private RaftMembers() {}

    /** The names of the members in a configuration. */
    static List<String> names(MetaSettings settings) {
        return settings.isAlone() ? List.of(ALONE) : settings.members();
    }

    /** The name of the configured member itself. */
    static String self(MetaSettings settings) {
        return settings.isAlone() ? ALONE : settings.self();
    }

    /**
     * The initial partition for the library, used until the log contains the members. It has none for a member that is
     * added later. The library then neither votes nor starts elections before the leader finds that it has caught up.
     */
    static RaftGroup of(PartitionFile record) {
        return RaftGroup.valueOf(record.id(), peers(record.first()));
    }

    /** The members of a configuration; during a change, the old and the new ones. */
    static List<String> everyName(RaftConfiguration configuration) {
        Set<String> all = new TreeSet<>(names(configuration.getCurrentPeers()));
        all.addAll(names(configuration.getPreviousPeers()));
        return List.copyOf(all);
    }

    /** The commands of a log entry. */
    static Entry content(LogEntryProto entry) {
        return MetaCodec.ENTRY.decode(
                entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    static List<RaftPeer> peers(Collection<String> names) {
        return names.stream().map(RaftMembers::peer).toList();
    }

    public static Message message(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }

    /** The library's representation of a member. */
    public static RaftPeer peer(String name) {
        RaftPeer.Builder peer = RaftPeer.newBuilder().setId(peerId(name));
        return name.equals(ALONE) ? peer.build() : peer.setAddress(name).build();
    }

    /** The header of a request from one member to another. */
    static RaftRpcRequestProto request(RaftServer.Division from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.getId().toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(from.getGroup().getGroupId()))
                .build();
    }

    static RaftPeerId peerId(String name) {
        return RaftPeerId.valueOf(name.replace(':', '_'));
    }

    static List<String> names(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> peer.getAddress() == null || peer.getAddress().isEmpty()
                        ? peer.getId().toString()
                        : peer.getAddress())
                .sorted()
                .toList();
    }

    /** Lists the members that a member knows, with the leader first. */
    static List<Member> known(RoleInfoProto role) {
        List<Member> members = new ArrayList<>();
        members.add(new Member(address(role.getSelf()), role.getRole().name().toLowerCase(Locale.ROOT), 0));
        if (role.getRole() == RaftPeerRole.LEADER) {
            role.getLeaderInfo().getFollowerInfoList().forEach(follower -> members.add(member(follower, "follower")));
        } else if (role.hasFollowerInfo() && role.getFollowerInfo().hasLeaderInfo()) {
            members.add(0, member(role.getFollowerInfo().getLeaderInfo(), "leader"));
        }
        return members;
    }

    private static Member member(ServerRpcProto other, String role) {
        return new Member(address(other.getId()), role, other.getLastRpcElapsedTimeMs());
    }

    private static String address(RaftPeerProto peer) {
        return peer.getAddress().isEmpty() ? peer.getId().toStringUtf8() : peer.getAddress();
    }
}
