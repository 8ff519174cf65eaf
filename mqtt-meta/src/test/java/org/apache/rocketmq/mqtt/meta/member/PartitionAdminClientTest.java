// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.host.Host;
import org.apache.rocketmq.mqtt.meta.Cluster;
import org.apache.rocketmq.mqtt.meta.MetaSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartitionAdminClientTest {

    /** Otherwise a lost host delays the start of a member that the majority needs. */
    @Test
    void oneAnswerEndsTheWaitForASilentMember(@TempDir Path directory) throws IOException, InterruptedException {
        String self = Cluster.freeAddresses(1).get(0);
        PartitionAdminClient endless =
                new PartitionAdminClient(RaftSetup.tls(null), Duration.ofHours(1), Host.system());
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                MetaMember member = new MetaMember(
                        new MetaSettings(self, List.of(self), directory, MetaSettings.Timing.DEFAULT, null),
                        Host.system())) {
            member.start(Duration.ofSeconds(30));

            assertThat(endless.askAll(List.of("127.0.0.1:" + silent.getLocalPort(), self), Duration.ZERO))
                    .containsOnlyKeys(self);
        }
    }
}
