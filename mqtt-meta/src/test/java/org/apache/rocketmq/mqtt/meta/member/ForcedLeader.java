// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.rocketmq.mqtt.common.internal.host.Host;

/** Lets a certain member win an election. */
public final class ForcedLeader {

    private ForcedLeader() {}

    /** Returns whether the next member has become the leader. */
    public static boolean transfer(String leader, String next) throws IOException {
        RaftGroupId partition = new PartitionAdminClient(RaftSetup.tls(null), Duration.ofSeconds(10), Host.system())
                .ask(leader)
                .orElseThrow()
                .id();
        ClientId client = ClientId.randomId();
        try (RaftClientRpc connection =
                new GrpcFactory(RaftSetup.tls(null)).newRaftClientRpc(client, new RaftProperties())) {
            connection.addRaftPeers(List.of(RaftMembers.peer(leader)));
            return connection
                    .sendRequest(new TransferLeadershipRequest(
                            client, RaftMembers.peerId(leader), partition, 1, RaftMembers.peerId(next), 2_000))
                    .isSuccess();
        }
    }
}
