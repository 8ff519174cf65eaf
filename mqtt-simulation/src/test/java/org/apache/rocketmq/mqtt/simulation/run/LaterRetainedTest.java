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
import org.apache.rocketmq.mqtt.simulation.faults.ClockFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service and a device retain messages in the same topics, at one broker. */
final class LaterRetainedTest {
    private static final Profile LAMP = Profile.of("lamp", Profile.Protocol.MQTT5, 0, 0);
    private static final int TOPICS = 20;

    /**
     * @param deviceAfter the time from the service's send to the device's
     * @return how many of the service's messages the subscriber has not got
     */
    private static long superseded(Variant variant, int brokerAheadSeconds, Duration deviceAfter) {
        List<Step> steps = new ArrayList<>();
        if (brokerAheadSeconds != 0) {
            steps.add(new ClockFault(
                    Plans.BEGIN, Target.master(0), Duration.ofSeconds(brokerAheadSeconds), 0, Duration.ofSeconds(40)));
        }
        steps.add(new ClientStep(Plans.BEGIN, new Action.Publish(LAMP, Content.of("a/first", 1))));
        steps.add(new ClientStep(
                Plans.BEGIN,
                new Action.Subscribe(Profile.of("panel", Profile.Protocol.MQTT5, 1, 0), "a/x/+", 1, List.of())));
        for (int i = 0; i < TOPICS; i++) {
            Duration at = Duration.ofSeconds(15 + i);
            Content content = new Content(List.of("a/x/" + i), 1, Content.Option.RETAIN, 0);
            steps.add(new ClientStep(at, new Action.Send(content)));
            steps.add(new ClientStep(at.plus(deviceAfter), new Action.Publish(LAMP, content)));
        }
        steps.add(new ClientStep(
                Duration.ofSeconds(50),
                new Action.Subscribe(Profile.of("new", Profile.Protocol.MQTT5, 2, 0), "a/x/+", 1, List.of())));

        Outcome outcome = Run.of(new Plan<>(1, variant, steps));

        assertThat(outcome.findings()).isEmpty();
        return outcome.counts().entrySet().stream()
                .filter(count -> count.getKey().matches("lost excused.*SUPERSEDED"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aServiceThatIsReadAfterTheDeviceHasRetainedIsSuperseded(int brokerAheadSeconds) {
        assertThat(superseded(Variant.plain(), brokerAheadSeconds, Duration.ofMillis(1)))
                .isPositive();
    }

    @Test
    void aServiceThatAnswersTheDeviceWinsAlthoughTheClockOfItsBrokerIsBehind() {
        assertThat(superseded(Variant.plain(), -5, Duration.ofMillis(-200))).isZero();
    }

    @Test
    void noneIsSupersededDuringAnUpgrade() {
        assertThat(superseded(Variant.plain().with("compatibleWith", "6"), 0, Duration.ofMillis(1)))
                .isZero();
    }
}
