// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NetworkFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session with several filters resumes at a gateway whose routes wait for the lease of another one. */
final class ResumeWithoutRoutesTest {

    private static final Duration FAULT_AT = Duration.ofSeconds(8);
    private static final Duration TWO_LEASES = Duration.ofSeconds(20);
    private static final Profile READER = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, 0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMessagesDoNotWaitForADeadGateway(boolean rocksDb) {
        assertPromptAndInOrder(
                new Variant(
                        List.of(new BrokerSetup(Flavour.V5, Replication.NONE, false, true, rocksDb)), new TreeMap<>()),
                new ServerFault(FAULT_AT, Target.gateway(0), ServerFault.How.POWER_OFF, TWO_LEASES));
    }

    @Test
    void anUnannouncedMessageIsNotOvertaken() {
        Profile neighbour = Profile.of("neighbour", Profile.Protocol.MQTT5, 1, 0);

        assertPromptAndInOrder(
                Variant.plain(),
                new ClientStep(Plans.BEGIN, new Action.Subscribe(neighbour, "a/y/0", 1, List.of())),
                new NetworkFault(
                        FAULT_AT, Target.gateway(2), List.of(Target.MEMBERS), NetworkFault.How.PARTITION, TWO_LEASES));
    }

    private static void assertPromptAndInOrder(Variant variant, Step... story) {
        Action publish = new Action.Publish(WRITER, new Content(List.of("a/x/0", "a/y/0"), 1, Content.Option.NONE, 0));
        List<Step> steps = new ArrayList<>(List.of(story));
        for (String filter : List.of("a/x/0", "a/y/0", "a/z/0")) {
            steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, filter, 1, List.of())));
        }
        steps.add(new ClientStep(Plans.BEGIN.plusSeconds(1), publish));
        steps.add(new ClientStep(FAULT_AT.minusMillis(100), new Action.Leave(READER, Connection.End.CLOSED, 200, 1)));
        steps.add(new ClientStep(FAULT_AT.plusSeconds(1), publish));
        steps.add(new ClientStep(FAULT_AT.plusSeconds(2), publish));

        Outcome outcome = Run.of(new Plan<>(1, variant, steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet())
                .noneMatch(key -> key.startsWith("delivery-late excused") || key.startsWith("out-of-order excused"));
    }
}
