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
import org.apache.rocketmq.mqtt.simulation.history.Connection.End;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device returns with another client ID while its will waits for the lease of a dead gateway. */
final class OutdatedWillTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aHeldWillReplacesNothingNewer(int gateway) {
        Profile former = new Profile("former", Profile.Protocol.MQTT5, gateway, 0, 30, 20, 1, 0, true);
        Profile next = Profile.of("next", Profile.Protocol.MQTT5, (gateway + 1) % 3, 0);
        Content online = new Content(List.of("a/will/former"), 1, Content.Option.RETAIN, 0);
        List<Step> steps = List.of(
                at(4_000, new Action.Connect(former)),
                at(4_000, new Action.Subscribe(next, "a/will/+", 1, List.of())),
                at(8_990, new Action.Leave(former, End.SILENT, 60_000, 0)),
                new ServerFault(
                        Duration.ofSeconds(9), Target.gateway(gateway), ServerFault.How.CRASH, Duration.ofSeconds(20)),
                at(10_000, new Action.Publish(next, online)));

        Outcome outcome = Run.of(new Plan<>(1, Variant.plain(), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).anyMatch(key -> key.contains("will-replaces-newer"));
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }
}
