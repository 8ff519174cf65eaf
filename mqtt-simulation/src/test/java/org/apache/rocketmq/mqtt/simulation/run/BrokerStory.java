// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.StorageFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerFault;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;

/** A short story about brokers that fail. Times are in milliseconds. */
final class BrokerStory {
    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, String> keys = new TreeMap<>();

    static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 600, 20, 0, 0);
    }

    void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    void fault(long millis, int broker, BrokerFault how, long lasts) {
        steps.add(new StorageFault(Duration.ofMillis(millis), Target.master(broker), how, Duration.ofMillis(lasts)));
    }

    void add(Step step) {
        steps.add(step);
    }

    void set(String key, String value) {
        keys.put(key, value);
    }

    /** Fails at any finding, and if a fault had to excuse one of the given kinds. */
    Outcome run(BrokerSetup broker, int brokers, String... neverExcused) {
        Outcome outcome = Run.of(new Plan<>(1, new Variant(Collections.nCopies(brokers, broker), keys), steps));
        assertThat(outcome.findings()).isEmpty();
        for (String kind : neverExcused) {
            assertThat(outcome.counts().keySet()).noneMatch(key -> key.startsWith(kind + " excused"));
        }
        return outcome;
    }
}
