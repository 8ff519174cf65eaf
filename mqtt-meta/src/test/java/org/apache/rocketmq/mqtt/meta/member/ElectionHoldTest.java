// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.rocketmq.mqtt.common.runtime.ThreadScheduler;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ElectionHoldTest {

    /** The log of this member names it as the only one, so it elects itself as soon as it may. */
    @Test
    void memberStartsNoElectionWhileItIsNotAdded(@TempDir Path directory) throws IOException {
        MetaSettings settings = MetaSettings.alone(directory);
        RaftProperties properties = RaftSetup.of(settings);
        PartitionFile partition = PartitionFile.startedWith(List.of(RaftMembers.ALONE));
        try (RaftServer server = RaftServer.newBuilder()
                        .setServerId(RaftMembers.peerId(RaftMembers.ALONE))
                        .setGroup(RaftMembers.of(partition))
                        .setProperties(properties)
                        .setStateMachine(new BaseStateMachine())
                        .build();
                ThreadScheduler scheduler = new ThreadScheduler("test-scheduler")) {
            server.start();
            RaftServer.Division division = server.getDivision(partition.id());
            Awaitility.await().until(division.getInfo()::isLeaderReady);
            long term = division.getInfo().getCurrentTerm();

            new ElectionHold(division, () -> false, scheduler).run();
            server.transferLeadership(new TransferLeadershipRequest(
                    ClientId.randomId(), server.getId(), partition.id(), 1, null, 10_000));

            Awaitility.await().until(division.getInfo()::isCandidate);
            assertThat(division.getInfo().getCurrentTerm()).isEqualTo(term);
        }
    }
}
