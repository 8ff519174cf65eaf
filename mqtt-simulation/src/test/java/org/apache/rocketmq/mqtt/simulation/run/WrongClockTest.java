// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Topology;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ClockFault;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each of three nodes has the wrong clock in turn, so the leader and the holder of each timetable have it too. */
final class WrongClockTest {
    private static final int TURN_SECONDS = 20;

    @ParameterizedTest
    @CsvSource({"7, false", "-7, false", "7, true", "-7, true"})
    void publishesNothingEarlyOrLateAndExpiresNothing(int days, boolean startsWithIt) {
        List<Step> steps = new ArrayList<>();
        steps.add(at(4, new Action.Subscribe(device("panel", 0), "a/#", 1, List.of())));
        for (int node = 0; node < 3; node++) {
            int begin = 10 + node * TURN_SECONDS;
            Duration from = Duration.ofSeconds(begin);
            steps.add(new ClockFault(from, Target.gateway(node), Duration.ofDays(days), 0, Duration.ofSeconds(18)));
            if (startsWithIt) {
                steps.add(new ServerFault(from, Target.gateway(node), ServerFault.How.STOP, Duration.ofSeconds(1)));
            }
            Profile car = device("car" + node, node);
            Profile sender = device("sender" + node, node);
            Profile early = device("early" + node, (node + 1) % 3);
            String topic = "a/car/" + node;
            steps.add(at(4, new Action.Subscribe(car, topic, 1, List.of())));
            steps.add(at(begin - 4, new Action.Leave(car, End.DISCONNECTED, 18_000, 0)));
            steps.add(at(begin - 2, publish(early, topic, Content.Option.EXPIRY, 600)));
            steps.add(at(begin - 2, publish(early, "a/before/" + node, Content.Option.DELAY, 16)));
            steps.add(at(begin + 10, publish(sender, topic, Content.Option.EXPIRY, 600)));
            steps.add(at(begin + 10, publish(sender, topic, Content.Option.RECEIPT, 0)));
            steps.add(at(begin + 10, publish(sender, "a/during/" + node, Content.Option.DELAY, 5)));
            Profile valve = new Profile("valve" + node, Profile.Protocol.MQTT5, node, 60, 10, 20, 1, 5);
            steps.add(at(begin + 10, new Action.Connect(valve)));
            steps.add(at(begin + 11, new Action.Leave(valve, End.CLOSED, 10_000, 0)));
        }

        Outcome outcome =
                Run.of(new Plan<>(1, Variant.plain().with(Variant.TOPOLOGY, Topology.EQUAL_NODES.name()), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet())
                .contains("delayed-early judged")
                .noneMatch(key -> key.contains("CLOCKS_DIFFER"));
    }

    private static Profile device(String name, int node) {
        return Profile.of(name, Profile.Protocol.MQTT5, node, 600);
    }

    private static Action publish(Profile client, String topic, Content.Option option, int seconds) {
        return new Action.Publish(client, new Content(List.of(topic), 1, option, seconds));
    }

    private static Step at(int seconds, Action action) {
        return new ClientStep(Duration.ofSeconds(seconds), action);
    }
}
