// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderTransferTest {

    private static final RaftPeerId SELF = RaftPeerId.valueOf("self");

    @ParameterizedTest
    @CsvSource({"COMPLETED_EXCEPTIONALLY, true", "NULL_LOG_APPENDER, true", "TIMED_OUT, false"})
    void stepsDownOnlyAfterATransferThatWouldNeverEnd(String failure, boolean stepsDown) {
        RaftClientReply refused = RaftClientReply.newBuilder()
                .setClientId(ClientId.emptyClientId())
                .setServerId(SELF)
                .setGroupId(RaftGroupId.emptyGroupId())
                .setException(new TransferLeadershipException("Failed to transfer leadership: " + failure))
                .build();
        CompletableFuture<RaftClientReply> answer = CompletableFuture.completedFuture(refused);
        AtomicBoolean leads = new AtomicBoolean(true);
        RaftServer server = Scripted.as(
                RaftServer.class, Map.of("transferLeadershipAsync", () -> answer, "transferLeadership", () -> {
                    leads.set(false);
                    return refused; // so that no follower is asked
                }));
        DivisionInfo info = Scripted.as(DivisionInfo.class, Map.of("isLeader", leads::get));
        RaftServer.Division division = Scripted.as(
                RaftServer.Division.class,
                Map.of(
                        "getRaftServer",
                        () -> server,
                        "getId",
                        () -> SELF,
                        "getGroup",
                        RaftGroup::emptyGroup,
                        "getInfo",
                        () -> info));

        assertThat(new LeaderTransfer(division).to(RaftPeerId.valueOf("next"), new LeaderProof(Host.system())))
                .isEqualTo(stepsDown);
    }
}
