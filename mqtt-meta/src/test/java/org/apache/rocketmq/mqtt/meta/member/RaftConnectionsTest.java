// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

final class RaftConnectionsTest {

    @Test
    void doesNotAskAMemberThatStartsForItsRole() {
        assertThat(connections(Map.of("isLeader", false)).isSilent("b:1")).isFalse();
    }

    @Test
    void aLeaderKnowsWhichFollowersAnswer() {
        RoleInfoProto role = RoleInfoProto.newBuilder()
                .setLeaderInfo(LeaderInfoProto.newBuilder()
                        .addFollowerInfo(follower("b:1", 0))
                        .addFollowerInfo(follower("c:1", MemberWatch.CHECK_MILLIS)))
                .build();
        RaftConnections connections = connections(Map.of("isLeader", true, "getRoleInfoProto", role));

        assertThat(connections.isSilent("b:1")).isFalse();
        assertThat(connections.isSilent("c:1")).isTrue();
    }

    private static ServerRpcProto follower(String address, long silentMillis) {
        return ServerRpcProto.newBuilder()
                .setId(RaftPeerProto.newBuilder().setAddress(address))
                .setLastRpcElapsedTimeMs(silentMillis)
                .build();
    }

    private static RaftConnections connections(Map<String, Object> info) {
        return new RaftConnections(
                answering(RaftServer.Division.class, Map.of("getInfo", answering(DivisionInfo.class, info))), "a:1");
    }

    /** Other methods throw, as Ratis does when it is asked for the role of a member that starts. */
    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object answer = answers.get(method.getName());
                    if (answer == null) {
                        throw new IllegalStateException(method.getName());
                    }
                    return answer;
                }));
    }
}
