// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(Cluster.OF_MEMBERS)
final class FollowerTimesTest {

    @Test
    void followersThatHaveCaughtUpRecordTheSystemTime(@TempDir Path directory) throws Exception {
        try (Cluster cluster = new Cluster(directory, MemberProcess.TIMING)) {
            cluster.node("node-1");

            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(cluster.addresses())
                            .allSatisfy(
                                    each -> assertThat(cluster.directoryOf(each).resolve("system-times"))
                                            .exists()));
        }
    }
}
