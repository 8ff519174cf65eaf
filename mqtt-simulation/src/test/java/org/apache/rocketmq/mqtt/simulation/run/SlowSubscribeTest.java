// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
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

/** A SUBACK waits for the lease of a suspended gateway. The rest of its session does not. */
final class SlowSubscribeTest {
    private static final Profile READER = Profile.of("reader", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 1, 0);

    @Test
    void otherFiltersGetTheirMessagesMeanwhile() {
        List<Step> steps = List.of(
                new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, "a/old", 2, List.of())),
                publish(6, "a/old"),
                new ServerFault(
                        Duration.ofSeconds(8), Target.gateway(2), ServerFault.How.PAUSE, Duration.ofSeconds(15)),
                new ClientStep(Duration.ofSeconds(9), new Action.Subscribe(READER, "a/new", 2, List.of())),
                publish(10, "a/new"),
                publish(11, "a/old"));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts()).containsKey("mqtt_meta_barrier_late");
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith("delivery-late excused"));
    }

    private static Step publish(int second, String topic) {
        return new ClientStep(Duration.ofSeconds(second), new Action.Publish(WRITER, Content.of(topic, 2)));
    }
}
