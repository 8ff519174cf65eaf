// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.junit.jupiter.api.Test;

final class SickHostTestTest {
    private static List<HostFault> faults(String... arguments) throws UsageException {
        return SickHostTest.faults(Options.of("hosts").parse(List.of(arguments)));
    }

    @Test
    void runsTheFaultsInTheGivenOrderAndByDefaultAll() throws UsageException {
        assertThat(faults()).containsExactly(HostFault.values());
        assertThat(faults("--faults", "leader-killed,loss", "--rounds", "2"))
                .containsExactly(HostFault.LEADER_KILLED, HostFault.LOSS, HostFault.LEADER_KILLED, HostFault.LOSS);
        assertThatThrownBy(() -> faults("--faults", "kill")).hasMessageContaining("some of none,loss,forget,");
    }

    @Test
    void doesNotRunOutsideTheSandbox() {
        assertThatThrownBy(Sandbox::current).hasMessageContaining("(expected: mqtt-bench/faults.sh hosts)");
    }

    @Test
    void theManualExplainsEachFaultAndFigure() throws IOException {
        String page = Files.readString(Path.of("../docs/internals/measuring.md"));

        assertThat(HostFault.values()).allSatisfy(fault -> assertThat(page).contains("`" + fault.label() + "`"));
        assertThat(Judge.of(new Story(HostFault.NONE).history()).figures().keySet())
                .filteredOn(name -> name.endsWith("_s"))
                .allSatisfy(name -> assertThat(page).contains("`" + name + "`"));
    }
}
