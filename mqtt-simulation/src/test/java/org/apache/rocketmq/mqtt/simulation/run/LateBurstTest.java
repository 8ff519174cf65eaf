// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.NameServerFault;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;

/** The messages of a burst reach their queues only when the last of them is stored. Times are in milliseconds. */
final class LateBurstTest {
    private static final Profile WRITER = client("writer", 0);
    private static final Profile READER = client("reader", 1);

    @Test
    void aMessageExpiresWhileItsBurstWaitsForTheNameServer_MQTT5_3_3_2_5() {
        List<String> lastIsUnknown = List.of("a/x/0", "a/x/1", "a/x/0", "b/x/0");
        List<Step> steps = List.of(
                at(5_000, new Action.Subscribe(READER, "a/x/#", 1, List.of())),
                at(5_500, new Action.Subscribe(READER, "+/x/0", 1, List.of())),
                at(6_000, new Action.Publish(WRITER, Content.of("a/x/0", 1))),
                new NameServerFault(Duration.ofMillis(7_000), false, Duration.ofMillis(4_600)),
                at(7_100, new Action.Publish(WRITER, new Content(lastIsUnknown, 0, Content.Option.EXPIRY, 1))));
        BrokerSetup broker = new BrokerSetup(Flavour.V5, Replication.NONE, false, true, false);

        Outcome outcome = Run.of(new Plan<>(1, new Variant(List.of(broker), new TreeMap<>()), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().get("mqtt_store_references")).isPositive();
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
