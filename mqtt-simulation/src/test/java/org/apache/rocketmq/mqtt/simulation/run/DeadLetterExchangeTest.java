// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Job;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs wait in queues without consumers while the gateways that hold them end. */
final class DeadLetterExchangeTest {
    private static final Profile SERVICE = Profile.of("j0", Profile.Protocol.AMQP, 0, 0);
    private static final List<Integer> JOBS = List.of(Job.EXPIRES, 0, 1, 2, Job.EXPIRES, 2);

    private final List<Step> steps = new ArrayList<>(List.of(
            new ClientStep(Duration.ofSeconds(5), new Action.Connect(SERVICE)),
            new ClientStep(Duration.ofSeconds(7), new Action.PublishJobs(SERVICE, JOBS))));

    @Test
    void aHealthyClusterRetriesOnceAndOnTime() {
        Map<String, Long> counts = run();

        assertThat(counts).containsEntry("job-late judged", 7L).doesNotContainKey("job-repeated judged");
        assertThat(counts.keySet()).noneMatch(key -> key.contains("excused"));
    }

    @ParameterizedTest
    @CsvSource({"CRASH, 1", "CRASH, 3", "STOP, 1", "STOP, 3"})
    void jobsOutlastTheirGateways(ServerFault.How how, int gateways) {
        steps.add(new ClientStep(
                Duration.ofMillis(7_500), new Action.Leave(SERVICE, Connection.End.DISCONNECTED, 60_000, 1)));
        for (int gateway = 0; gateway < gateways; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofSeconds(8), Target.gateway(gateway), how, Duration.ofSeconds(gateways == 1 ? 25 : 5)));
        }
        steps.add(new ClientStep(Duration.ofSeconds(35), new Action.Connect(SERVICE)));

        assertThat(run()).containsEntry("job-early judged", 7L);
    }

    private Map<String, Long> run() {
        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));
        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsEntry("job-lost judged", (long) JOBS.size());
        assertThat(outcome.counts().keySet())
                .noneMatch(key -> key.startsWith("job-lost excused") || key.startsWith("job-stored-twice excused"));
        return outcome.counts();
    }
}
