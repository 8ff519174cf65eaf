// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SimulateTest {
    private final StringWriter output = new StringWriter();

    private int simulate(String arguments) {
        return Simulate.execute(new PrintWriter(output), arguments.split(" ", -1));
    }

    @Test
    void summarizesASeriesOfSeeds() {
        assertThat(simulate("--seed 1 --seeds 2 --no-faults --plain --counts"))
                .as("%s", output)
                .isZero();
        assertThat(output.toString()).contains("first seed 1", "2 seeds, 0 with findings; 0 faults", "lost judged");
    }

    @ParameterizedTest
    @CsvSource({"old, 1", "new, 0"})
    void countsTheOldSeeds(String age, int old) {
        assertThat(simulate("--seed 1 --no-faults --plain --age " + age))
                .as("%s", output)
                .isZero();
        assertThat(output.toString()).contains("; " + old + " old seeds;");
    }

    @Test
    void printsFaultsAndTheLogsOfGateways() {
        simulate("--seed 1 --faults crash --plain --log");
        assertThat(output.toString()).contains("FAULT gateway-", "] INFO ", "all faults have healed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--seeds 0", "--minutes -1", "--seed 1,2 --seeds 3", "--faults flood", "--kind ("})
    void refusesWrongArguments(String arguments) {
        assertThat(simulate(arguments)).isEqualTo(2);
    }
}
