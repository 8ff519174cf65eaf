// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;

/** The next claim of a client reaches the metadata before the end of its connection. */
final class OvertakenWillTest {

    @Test
    void aGatewayWithoutItsBrokerGivesTheWillToTheClientsNewGateway() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 20, 1, 0);
        Duration leaves = Duration.ofSeconds(9);
        List<Step> steps = List.of(
                new ClientStep(Plans.BEGIN, new Action.Connect(device)),
                new NetworkFault(
                        leaves.minusSeconds(1),
                        Target.gateway(0),
                        List.of(Target.master(0)),
                        NetworkFault.How.PARTITION,
                        Duration.ofSeconds(60)),
                new ClientStep(leaves, new Action.Leave(device, Connection.End.CLOSED, 100, 1)),
                new ClientStep(leaves.plusSeconds(30), new Action.Publish(device, Content.of("a/x", 1))));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).anyMatch(key -> key.startsWith("will-follows-return"));
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("answer-late excused"));
    }

    @Test
    void theWillWaitsNoLongerThanTheTakeoverIfTheGatewaysAreApart() {
        Profile device = new Profile("device", Profile.Protocol.MQTT5, 0, Profile.LASTING, 10, 20, 1, 0);
        Duration leaves = Duration.ofSeconds(9);
        List<Step> steps = List.of(
                new ClientStep(Plans.BEGIN, new Action.Connect(device)),
                new NetworkFault(
                        leaves.minusMillis(100),
                        Target.gateway(0),
                        List.of(Target.gateway(1)),
                        NetworkFault.How.PARTITION,
                        Duration.ofSeconds(10)),
                new ClientStep(leaves, new Action.Publish(device, Content.of("a/x", 2))),
                new ClientStep(leaves, new Action.Leave(device, Connection.End.CLOSED, 0, 1)));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).anyMatch(key -> key.startsWith("will-late excused"));
    }
}
