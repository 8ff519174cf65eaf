// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Cluster;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.UseUpNames;
import org.apache.rocketmq.mqtt.simulation.history.Connection;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stories in which each client has a twin in a tenant. */
@Tag("slow")
final class TwinsTest {

    /** @param brokers for each, whether it has RocksDB and gets its boundary, or has files and too few light queues */
    @ParameterizedTest
    @ValueSource(strings = {"files", "rocksdb", "files files", "rocksdb files"})
    void tenantsShareBucketsAndBrokers(String brokers) {
        List<BrokerSetup> setups = Stream.of(brokers.split(" "))
                .map(each -> new BrokerSetup(Flavour.V5, Replication.NONE, false, true, each.equals("rocksdb")))
                .toList();
        Variant variant = new Variant(setups, new TreeMap<>(Map.of("maxFileLightQueues", "4", "brokerBy", "device")));
        List<String> topics = List.of("a/1/x", "a/2/x", "a/3/x", "a/4/x");
        Profile writer = Profile.of("writer", Profile.Protocol.MQTT5, 0, Profile.LASTING);
        Profile reader = Profile.of("reader", Profile.Protocol.MQTT5, 1, Profile.LASTING);
        Profile absent = Profile.of("absent", Profile.Protocol.MQTT5, 2, Profile.LASTING);
        List<Step> steps = new ArrayList<>();
        topics.forEach(topic -> steps.add(at(5_000, new Action.Subscribe(reader, topic, 2, List.of()))));
        steps.add(at(5_000, new Action.Subscribe(absent, "a/+/x", 2, List.of())));
        Profile named = Profile.of("named", Profile.Protocol.MQTT5, 1, Profile.LASTING);
        steps.add(at(5_000, new Action.Subscribe(named, "a/y/1", 2, List.of())));
        steps.add(at(8_000, new Action.Leave(absent, Connection.End.DISCONNECTED, 10_000, 0)));
        if (setups.get(0).rocksDb()) {
            steps.add(new UseUpNames(Duration.ofSeconds(10), 0, 16, Duration.ofSeconds(3)));
        }
        for (long millis = 9_000; millis < 15_000; millis += 300) {
            steps.add(at(millis, new Action.Publish(writer, new Content(topics, 2, Content.Option.NONE, 0))));
            steps.add(at(millis, new Action.Send(Content.of("a/1/x", 2))));
            steps.add(at(millis, new Action.Send(new Content(List.of("a/y/1"), 2, Content.Option.NAMED_QUEUE, 0))));
        }

        Outcome outcome = Run.of(new Plan<>(1, Twins.addTo(variant), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.contains("excused"));
        assertThat(outcome.counts().get("mqtt_store_bucket_entries")).isPositive();
        assertThat(outcome.counts().get(Twins.DELIVERIES)).isGreaterThanOrEqualTo(200);
        for (int i = 0; i < setups.size(); i++) {
            assertThat(outcome.counts().get("stored at " + Cluster.brokerName(i)))
                    .isGreaterThan(20);
        }
    }

    private static Step at(long millis, Action action) {
        return new ClientStep(Duration.ofMillis(millis), action);
    }
}
