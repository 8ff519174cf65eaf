// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.MemberFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;

/** Each device of a fleet gets three commands. A commit interval after the last, its gateway and all members are killed. */
final class FleetProgressTest {

    private static final int DEVICES = 20;
    private static final int ROUNDS = 3;
    private static final String COMMANDS = "mqtt_meta_commands kind ";

    @Test
    void theDevicesShareTheirWritesAndGetNothingTwice() {
        Map<String, Long> counts = run();

        assertThat(counts.get(COMMANDS + "WriteProgress")).isBetween(1L, DEVICES * ROUNDS / 4L);
        assertThat(counts).doesNotContainKey(COMMANDS + "WriteSession");
    }

    private static Map<String, Long> run() {
        List<Step> steps = new ArrayList<>();
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 1, 0);
        for (int i = 0; i < DEVICES; i++) {
            Profile device = Profile.of("device" + i, Profile.Protocol.MQTT5, 0, Profile.LASTING);
            steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(device, "a/" + i, 1, List.of())));
            for (int round = 0; round < ROUNDS; round++) {
                steps.add(new ClientStep(
                        Duration.ofMillis(8_000 + 2_000L * round + 20L * i),
                        new Action.Publish(writer, Content.of("a/" + i, 1))));
            }
        }
        Duration faultAt = Duration.ofMillis(13_500);
        steps.add(new ServerFault(faultAt, Target.gateway(0), ServerFault.How.CRASH, Duration.ofSeconds(3)));
        steps.add(new MemberFault(faultAt, Target.MEMBERS, MemberFault.How.CRASH, Duration.ofSeconds(1)));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.matches("(lost|repeated|resend-changed) excused.*"));
        return outcome.counts();
    }
}
