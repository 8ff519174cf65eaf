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
import org.junit.jupiter.api.Test;

final class ForwardProgressTest {

    @Test
    void aCrashRepeatsOnlyTheLastCommitInterval() {
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 0, 0);
        List<Step> steps = new ArrayList<>();
        steps.add(new AddForward(Plans.BEGIN));
        steps.add(new ClientStep(Duration.ofMillis(8_200), new Action.Publish(writer, Content.of("a/x/0", 1))));
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofMillis(9_500), Target.gateway(gateway), ServerFault.How.CRASH, Duration.ofSeconds(1)));
        }

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("forward-repeated excused"));
    }
}
