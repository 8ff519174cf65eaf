// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("slow")
@ResourceLock(Cluster.OF_MEMBERS)
final class IdleConnectionsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Map<String, RaftServer> servers = new TreeMap<>();

    @AfterEach
    void stop() throws IOException {
        for (RaftServer server : servers.values()) {
            server.close();
        }
    }

    @Test
    void aFollowerFindsWhichOfItsConnectionsWork(@TempDir Path directory) throws IOException {
        List<String> all = Cluster.freeAddresses(3);
        PartitionFile partition = PartitionFile.startedWith(all);
        for (String self : all) {
            RaftServer server = RaftServer.newBuilder()
                    .setServerId(RaftMembers.peerId(self))
                    .setGroup(RaftMembers.of(partition))
                    .setProperties(RaftSetup.of(new MetaSettings(
                            self, all, directory.resolve("m" + servers.size()), MetaSettings.Timing.DEFAULT, null)))
                    .setParameters(RaftSetup.tls(null))
                    .setStateMachine(new BaseStateMachine())
                    .build();
            servers.put(self, server);
            server.start();
        }
        // The step repeats, since a busy machine can cause further elections.
        await().atMost(PATIENCE).untilAsserted(() -> {
            List<RaftConnections> followers = new ArrayList<>();
            for (Map.Entry<String, RaftServer> each : servers.entrySet()) {
                RaftServer.Division division = each.getValue().getDivision(partition.id());
                if (division.getInfo().isFollower() && division.getInfo().getLeaderId() != null) {
                    followers.add(new RaftConnections(division, each.getKey()));
                }
            }
            assertThat(followers)
                    .hasSize(2)
                    .allSatisfy(follower ->
                            assertThat(follower.members()).hasSize(2).noneMatch(follower::isBroken));
        });

        Objects.requireNonNull(servers.remove(all.get(1))).close();
        Objects.requireNonNull(servers.remove(all.get(2))).close();
        RaftConnections alone = new RaftConnections(
                Objects.requireNonNull(servers.get(all.get(0))).getDivision(partition.id()), all.get(0));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(alone.members()).hasSize(2).allMatch(alone::isBroken));
    }
}
