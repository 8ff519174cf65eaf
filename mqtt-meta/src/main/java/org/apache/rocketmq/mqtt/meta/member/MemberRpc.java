// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The network of a member with a port: gRPC, with {@link LogSender} and {@link AppendGuard}.
 * The Raft library creates it by class name.
 */
public final class MemberRpc implements RpcType {

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(AppendGuard.around(server));
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
                return new LogSender(leader, state, follower);
            }
        };
    }
}
