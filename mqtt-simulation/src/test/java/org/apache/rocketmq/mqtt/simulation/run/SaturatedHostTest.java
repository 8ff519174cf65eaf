// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.kernel.World;
import org.junit.jupiter.api.Test;

/** Gateways and brokers are slow, but none fails, so the checks excuse nothing. */
final class SaturatedHostTest {
    private static final Duration SLOW_FROM = Duration.ofSeconds(8);
    private static final Duration SLOW_FOR = Duration.ofSeconds(40);

    @Test
    void messagesAreOnlyLate() {
        Outcome outcome = Run.of(steadyLoad(1, 2), world -> saturate(world, Duration.ofSeconds(1)));

        assertThat(outcome.findings())
                .isNotEmpty()
                .allMatch(finding -> finding.kind().endsWith("-late"));
    }

    static void saturate(World world, Duration maxLag) {
        world.at(
                SLOW_FROM,
                () -> world.machines().stream()
                        .filter(machine -> machine.name().matches("(broker|gateway).*"))
                        .forEach(machine -> machine.slowDown(maxLag, SLOW_FOR)));
    }

    /** Each gateway has a subscriber, and publishers of QoS 1 and 2. */
    static Plan<Variant> steadyLoad(long seed, int brokers) {
        List<Step> steps = new ArrayList<>();
        for (int gateway = 0; gateway < 3; gateway++) {
            steps.add(new ClientStep(
                    Plans.BEGIN, new Action.Subscribe(client("reader" + gateway, gateway), "+/x/#", 2, List.of())));
            for (int qos = 1; qos <= 2; qos++) {
                String name = "writer" + gateway + qos;
                Action publish = new Action.Publish(
                        client(name, gateway), Content.of((gateway == 1 ? "b/x/" : "a/x/") + name, qos));
                for (long millis = 6_000; millis < SLOW_FROM.plus(SLOW_FOR).toMillis(); millis += 700) {
                    steps.add(new ClientStep(Duration.ofMillis(millis), publish));
                }
            }
        }
        Variant variant = new Variant(
                Collections.nCopies(brokers, Variant.plain().brokers().get(0)),
                new TreeMap<>(Map.of("nodeLeaseMs", "25000")));
        return new Plan<>(seed, variant, steps);
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
