// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.IOUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections on which a member sends entries, snapshots and requests for votes to the others. */
record RaftConnections(RaftServer.Division division, String self) implements MemberWatch.Connections {

    private static final Logger LOG = LoggerFactory.getLogger(RaftConnections.class);

    /** Only the leader knows a member that joins. */
    @Override
    public Collection<String> members() {
        Set<String> members = new TreeSet<>(RaftMembers.everyName(division.getRaftConf()));
        followers().forEach(follower -> members.add(follower.getId().getAddress()));
        members.removeAll(List.of(self, RaftMembers.ALONE));
        return members;
    }

    /** Only a leader gets regular answers. */
    @Override
    public boolean isSilent(String member) {
        return division.getInfo().isLeader()
                && followers().stream()
                        .noneMatch(follower -> follower.getId().getAddress().equals(member)
                                && follower.getLastRpcElapsedTimeMs() < MemberWatch.CHECK_MILLIS);
    }

    /**
     * A follower needs its connections only for an election, so it tests them before. One that has failed must be
     * replaced at once: it would wait longer and longer before it connects again, and refuse requests for votes meanwhile.
     */
    @Override
    public boolean isBroken(String member) {
        DivisionInfo info = division.getInfo();
        if (!info.isAlive() || info.isLeader() || answers(RaftMembers.peerId(member))) {
            return false;
        }
        // this member may have been elected or closed while it waited
        return !info.isLeader() && !Thread.currentThread().isInterrupted();
    }

    /** Asks for the read index, the only request between members that changes nothing. A refusal is an answer too. */
    private boolean answers(RaftPeerId member) {
        RaftClientRequest read = RaftClientRequest.newBuilder()
                .setClientId(ClientId.emptyClientId())
                .setServerId(member)
                .setGroupId(division.getGroup().getGroupId())
                .setType(RaftClientRequest.readRequestType())
                .build();
        ReadIndexRequestProto request = ReadIndexRequestProto.newBuilder()
                .setServerRequest(RaftMembers.request(division, member))
                .setClientRequest(ClientProtoUtils.toRaftClientRequestProto(read))
                .build();
        try {
            IOUtils.getFromFuture(
                    division.getRaftServer().getServerRpc().async().readIndexAsync(request), () -> member);
            return true;
        } catch (IOException e) {
            LOG.debug("no answer of member={}", member, e);
            return false;
        }
    }

    /** Ratis cannot describe the role of a member that is still starting. */
    private List<ServerRpcProto> followers() {
        return division.getInfo().isLeader()
                ? division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()
                : List.of();
    }

    /** Open requests get some seconds to end. */
    @Override
    public void replace(String member) {
        ((GrpcServicesImpl) division.getRaftServer().getServerRpc())
                .getProxies()
                .resetProxy(RaftMembers.peerId(member));
    }
}
