// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.faults.UseUpNames;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;

/**
 * A device has not acknowledged its messages when its gateway crashes, so the next gateway reads them by their log positions.
 * The broker refuses that without the right topic. Times are in milliseconds.
 */
final class NextRocketMqTest {
    private static final Profile WRITER = Profile.of("writer", Profile.Protocol.MQTT5, 2, Profile.LASTING);
    private static final Profile DEVICE = Profile.of("device", Profile.Protocol.MQTT5, 0, Profile.LASTING);
    private static final String TOPIC = "a/x/0";

    private final List<Step> steps = new ArrayList<>();
    private final TreeMap<String, String> keys = new TreeMap<>();
    private boolean hasRocksDb;

    @Test
    void readsFromTheQueueOfTheFilter() {
        assertThat(deliverAgain(TOPIC).counts().get("mqtt_store_references")).isPositive();
    }

    @Test
    void readsFromABucket() {
        keys.put("maxFileLightQueues", "4");

        assertThat(deliverAgain(TOPIC).counts().get("mqtt_store_bucket_entries"))
                .isPositive();
    }

    @Test
    void readsFromAWideBucket() {
        hasRocksDb = true;
        keys.put(Variant.MOST_NAMES, "1000000");
        steps.add(new UseUpNames(Duration.ofSeconds(6), 0, 16, Duration.ZERO));

        assertThat(deliverAgain(TOPIC).counts().get("mqtt_store_bucket_entries"))
                .isPositive();
    }

    @Test
    void readsTheMessagesOfAReplay() {
        deliverAgain("$s/earliest/a/x/+");
    }

    @Test
    void readsTheMessagesOfAReplayThatHasEnded() {
        at(23_000, new Action.Unsubscribe(DEVICE, "$s/earliest/a/x/+"));

        deliverAgain("$s/earliest/a/x/+");
    }

    private Outcome deliverAgain(String filter) {
        at(5_000, new Action.Publish(WRITER, Content.of("a/creates/its/topic", 1)));
        at(5_500, new Action.Subscribe(DEVICE, filter, 1, List.of()));
        at(20_000, new Action.Stall(DEVICE, Action.Stall.Way.DOES_NOT_ACKNOWLEDGE, 6_000));
        at(20_500, new Action.Publish(WRITER, Content.of(TOPIC, 1)));
        at(21_000, new Action.Publish(WRITER, new Content(List.of(TOPIC, TOPIC, TOPIC), 1, Content.Option.NONE, 1)));
        at(21_500, new Action.Send(Content.of(TOPIC, 1)));
        steps.add(new ServerFault(
                Duration.ofSeconds(25), Target.gateway(0), ServerFault.How.CRASH, Duration.ofSeconds(2)));
        at(45_000, new Action.Publish(WRITER, Content.of(TOPIC, 1)));

        BrokerSetup broker = new BrokerSetup(Flavour.NEXT, Replication.NONE, false, true, hasRocksDb);
        Outcome outcome = Run.of(new Plan<>(1, new Variant(List.of(broker), keys), steps));

        assertThat(outcome.findings()).isEmpty();
        assertThat(outcome.counts().keySet()).noneMatch(key -> key.contains("expired_at_broker"));
        assertThat(outcome.counts().get("mqtt_redeliver")).isEqualTo(5);
        return outcome;
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }
}
