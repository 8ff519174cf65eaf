// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.rocketmq.mqtt.common.internal.forward.Answer;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.run.ForwardReceiver.Habits;
import org.junit.jupiter.api.Test;

/** Four devices publish for 30 seconds to a forward with several requests on the way. */
final class ForwardRecoveryTest {
    private final List<Step> steps = new ArrayList<>();

    private Outcome run(Habits habits) {
        steps.add(new AddForward(Plans.BEGIN, 1, 8, habits));
        for (int device = 0; device < 4; device++) {
            Profile writer = Profile.of("writer" + device, Profile.Protocol.MQTT5, device % 3, 0);
            Content burst = new Content(Collections.nCopies(3, "a/x/" + device), 1, Content.Option.NONE, 0);
            for (int second = 8; second < 38; second += 2) {
                steps.add(new ClientStep(Duration.ofSeconds(second), new Action.Publish(writer, burst)));
            }
        }
        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));
        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.matches("forward-.* excused.*"));
        return outcome;
    }

    private static Habits outage(Answer answer) {
        return new Habits(Duration.ZERO, Duration.ofSeconds(6), Duration.ofSeconds(20), answer, 0, Habits.INVALID);
    }

    @Test
    void aReceiverThatFailsForAllGetsItsBacklogInOrder() {
        assertThat(run(outage(Habits.ERROR)).counts().toString()).contains("forward-out-of-order");
    }

    @Test
    void aMessageThatAlwaysFailsBecomesADeadLetterAndARestartRepeatsNoOther() {
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ServerFault(
                    Duration.ofMillis(18_500 + 2_000 * gateway),
                    Target.gateway(gateway),
                    ServerFault.How.STOP,
                    Duration.ofSeconds(1)));
        }

        Outcome outcome =
                run(new Habits(Duration.ZERO, Duration.ZERO, Duration.ZERO, Habits.DOWN, 1_000, Habits.ERROR));

        assertThat(outcome.counts().toString()).contains("dead-letter-missing");
    }
}
