// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A queue gets the messages of a device through two ways of exchanges. */
final class LinkedQueueTest {
    private static final Profile DEVICE = Profile.of("device", Profile.Protocol.MQTT5, 2, 0);

    @ParameterizedTest
    @ValueSource(ints = {30, 70, 150, 3_000})
    void aGatewayCrashesWhileTwoServicesBindTheExchanges(int afterMillis) {
        List<Step> steps = new ArrayList<>(List.of(new ClientStep(Duration.ofSeconds(4), new Action.Connect(DEVICE))));
        for (int gateway = 0; gateway < 2; gateway++) {
            Profile service = Profile.of("s" + gateway, Profile.Protocol.AMQP, gateway, 0);
            steps.add(new ClientStep(Duration.ofSeconds(4), new Action.Connect(service)));
            steps.add(new ClientStep(
                    Duration.ofSeconds(6), new Action.Subscribe(service, "$share/linked/a/x/+", 1, List.of())));
        }
        steps.add(new ServerFault(
                Duration.ofMillis(6_000 + afterMillis),
                Target.gateway(0),
                ServerFault.How.CRASH,
                Duration.ofSeconds(5)));
        for (int second = 7; second < 30; second++) {
            steps.add(new ClientStep(
                    Duration.ofSeconds(second),
                    new Action.Publish(DEVICE, new Content(List.of("a/x/0", "a/y/0"), 1, Content.Option.NONE, 0))));
        }

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsKey("queue-lost judged");
    }
}
