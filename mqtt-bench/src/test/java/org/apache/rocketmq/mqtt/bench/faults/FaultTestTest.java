// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.apache.rocketmq.mqtt.bench.load.Report;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultTestTest {
    @Test
    void reportsLostMessagesAlsoIfAGatewayDoesNotAnswer(@TempDir Path folder) {
        Report report = new Report("faults");
        report.fault("1 acknowledged messages missing");
        FaultTest.describeCounters("gateway-2", folder.resolve("metrics").toUri(), report);
        assertThat(report.text())
                .contains("FAULT: 1 acknowledged messages missing")
                .contains("FAULT: gateway-2 does not show its metrics");
    }

    private static Setup setup(String... arguments) throws UsageException {
        Options options = Options.of("faults").parse(List.of(arguments));
        return FaultTest.setup(options, FaultTest.kinds(options));
    }

    @Test
    void theFaultsChooseTheCluster(@TempDir Path former) throws UsageException {
        assertThat(setup()).isEqualTo(new Setup(3, 2, 0, Replication.NONE, Wiring.PROXIED, 0, Optional.empty()));
        assertThat(setup("--slaves").replication()).isEqualTo(Replication.SLAVE);
        assertThat(setup("--slaves", "--faults", "kill,failover").replication()).isEqualTo(Replication.CONTROLLER);
        assertThat(setup("--faults", "all").diskBytes()).isPositive();
        assertThat(setup("--upgrade-from", former.toString()).former()).contains(former);
    }

    @Test
    void refusesAFailoverWithoutTheLibrariesOfTheController() throws UsageException {
        Options options = Options.of("faults").parse(List.of("--faults", "failover"));
        assertThatThrownBy(() -> new FaultTest().run(options, new Report("faults")))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("--rocketmq: no value");
    }
}
