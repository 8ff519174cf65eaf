// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.launcher.packaged;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import org.apache.rocketmq.mqtt.common.process.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One fault on the test hosts of mqtt-bench. docs/internals/measuring.md has the others, and what the verdict demands. */
@Tag("slow")
@Tag("packaged")
final class TestHostsTest {

    /** The exit code of the script if the system does not allow its namespaces. A missing program has another. */
    private static final int NOT_ALLOWED = 77;

    @Test
    void threeNodesServeWhileTheirLeaderAcceptsNoConnections() throws IOException {
        Outcome run = Outcome.of(
                "../mqtt-bench/faults.sh",
                "hosts",
                "--faults",
                "leader-inbound",
                "--seconds",
                "30",
                "--distribution",
                PackagedGateway.FOLDER.toString());

        assumeTrue(run.exitCode() != NOT_ALLOWED, run.output());
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(run.output()).containsPattern("fault=leader-inbound .* verdict=ok");
    }
}
