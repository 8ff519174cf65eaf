// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.rocketmq.mqtt.bench.load.Options;
import org.apache.rocketmq.mqtt.bench.load.Options.UsageException;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static Plan plan(String... arguments) throws UsageException {
        return Plan.of(Options.of("servers").parse(List.of(arguments)));
    }

    @Test
    void theShortFormHasMoreRoundsOfLessWork() throws UsageException {
        assertThat(plan("--short").rounds()).isEqualTo(5);
        assertThat(plan("--short").workloads())
                .extracting(Workload::id)
                .containsExactly("pairs", "fanout", "backlog", "inflight", "topics", "streams", "connect");
        assertThat(plan("--only", "backlog")).isEqualTo(new Plan(List.of(Workload.BACKLOG), 3, 5, 20));
    }

    @Test
    void takesSeveralKindsOfWorkAndOtherNumbers() throws UsageException {
        assertThat(plan("--short", "--only", "connect,fanin", "--rounds", "1", "--seconds", "9", "--warmup", "0"))
                .isEqualTo(new Plan(List.of(Workload.FANIN, Workload.SMALL_CONNECT), 1, 9, 0));
        assertThatThrownBy(() -> plan("--only", "pairs,x"))
                .hasMessageStartingWith("--only: pairs,x (expected: all, or some of pairs,fanout,");
    }

    @Test
    void aGroupStandsForItsWorkAndHasLongerTurns() throws UsageException {
        Plan plan = plan("--short", "--only", "fleet,streams");
        assertThat(plan.workloads())
                .extracting(Workload::id)
                .containsExactly("streams", "commands-stored", "commands-stored-max", "telemetry", "qos2-stored");
        assertThat(plan.seconds()).isEqualTo(5);
        assertThat(plan("--short", "--only", "suite", "--seconds", "1").seconds())
                .isOne();
    }

    @Test
    void scalesClientsAndRatesToAtLeastOne() {
        assertThat(String.join(" ", Workload.SUITE_FANIN.arguments(Server.GATEWAY, 1, 5, 1)))
                .isEqualTo("shared --pubs 25 --members 1 --rate 25 --mqtt 5 --size 24 --warmup 2 --seconds 5");
        assertThat(String.join(" ", Workload.PAIRS.arguments(Server.GATEWAY, 1, 5, 1)))
                .isEqualTo("latency --pairs 10 --rate 1000 --warmup 1 --seconds 5");
    }

    @Test
    void everyWorkloadCanBeChosenAndHasAValidCommand() throws UsageException {
        for (Workload workload : Workload.values()) {
            assertThat(plan("--short", "--only", workload.id()).workloads()).containsExactly(workload.smaller());
            assertThat(Options.of("servers").help()).contains(workload.id());
            for (Server server : Server.values()) {
                List<String> words = workload.arguments(server, 1, 2, 100);
                if (workload.suits(server)) {
                    assertThatCode(() -> Options.of(words.get(0)).parse(words.subList(1, words.size())))
                            .doesNotThrowAnyException();
                }
            }
        }
    }
}
