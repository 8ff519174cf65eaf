// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer;

/** The connections on which a member sends entries, snapshots and requests for votes to the others. */
record RaftConnections(RaftServer.Division division, String self) implements MemberWatch.Connections {

    /** Only the leader knows a member that joins. */
    @Override
    public Collection<String> members() {
        Set<String> members = new TreeSet<>(RaftMembers.everyName(division.getRaftConf()));
        followers().forEach(follower -> members.add(follower.getId().getAddress()));
        members.removeAll(List.of(self, RaftMembers.ALONE));
        return members;
    }

    /** Only a leader gets regular answers. The connections of a follower may be dead when it needs them for votes. */
    @Override
    public boolean isSilent(String member) {
        return followers().stream()
                .noneMatch(follower -> follower.getId().getAddress().equals(member)
                        && follower.getLastRpcElapsedTimeMs() < MemberWatch.CHECK_MILLIS);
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
