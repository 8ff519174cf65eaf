// SPDX-License-Identifier: Apache-2.0
package org.apache.rocketmq.mqtt.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.rocketmq.mqtt.simulation.clients.Action;
import org.apache.rocketmq.mqtt.simulation.clients.ClientStep;
import org.apache.rocketmq.mqtt.simulation.clients.Content;
import org.apache.rocketmq.mqtt.simulation.cluster.Variant;
import org.apache.rocketmq.mqtt.simulation.faults.ServerFault;
import org.apache.rocketmq.mqtt.simulation.faults.Target;
import org.apache.rocketmq.mqtt.simulation.history.Profile;
import org.apache.rocketmq.mqtt.simulation.kernel.Plan;
import org.apache.rocketmq.mqtt.simulation.kernel.Step;
import org.apache.rocketmq.mqtt.simulation.rocketmq.BrokerSetup;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Flavour;
import org.apache.rocketmq.mqtt.simulation.rocketmq.Replication;
import org.junit.jupiter.api.Test;

/** Short stories about the requests for messages of services, at unmodified brokers. Times are in milliseconds. */
final class ServiceMessagesTest {
    private static final Profile READER = client("reader", 0);

    private final List<Step> steps = new ArrayList<>();

    @Test
    void subscribersAtAnotherGatewayGetMessagesFromMemory() {
        subscribe("a");
        for (int i = 0; i < 50; i++) {
            at(8_000 + 20 * i, new Action.Send(Content.of("a/x/0", 1)));
        }

        assertThat(countsWith(1).get("mqtt_deliver_from_memory")).isGreaterThan(40);
    }

    /** The service sends to the first broker, and the level belongs to the second. Gateway 2 reads it. */
    @Test
    void messagesForAnotherBrokerShareBurstsThatTheNextReaderFinds() {
        subscribe("e");
        List<String> topics =
                IntStream.range(0, 60).mapToObj(i -> "e/x/" + i % 10).toList();
        at(9_000, new Action.Send(new Content(topics, 2, Content.Option.NONE, 0)));
        steps.add(new ServerFault(
                Duration.ofMillis(9_060), Target.gateway(2), ServerFault.How.CRASH, Duration.ofSeconds(20)));

        Map<String, Long> counts = countsWith(2);

        assertThat(counts.get("mqtt_store_searches_found")).isPositive();
        assertThat(counts.get("mqtt_broker_requests kind send")).isLessThan(40);
    }

    @Test
    void messagesOfDevicesSharePullsWhileNoServiceSends() {
        subscribe("a");
        IntStream.range(0, 2).forEach(i -> at(5_000, new Action.Connect(client("writer" + i, i))));
        publish(7_000, 100);
        long before = countsWith(1).get("mqtt_broker_requests kind pull");
        publish(8_000, 300);

        assertThat(countsWith(1).get("mqtt_broker_requests kind pull") - before).isLessThan(30);
    }

    private void subscribe(String level) {
        steps.add(new ClientStep(Plans.BEGIN, new Action.Subscribe(READER, level + "/x/#", 2, List.of())));
        steps.add(
                new ClientStep(Plans.BEGIN.plusSeconds(1), new Action.Publish(READER, Content.of(level + "/x/0", 1))));
    }

    private void publish(long millis, int count) {
        for (int i = 0; i < count; i++) {
            at(millis + 10L * i, new Action.Publish(client("writer" + i % 2, i % 2), Content.of("a/y/0", 1)));
        }
    }

    private void at(long millis, Action action) {
        steps.add(new ClientStep(Duration.ofMillis(millis), action));
    }

    private Map<String, Long> countsWith(int brokers) {
        BrokerSetup unmodified = new BrokerSetup(Flavour.V5, Replication.NONE, false, false, false);
        Outcome outcome =
                Run.of(new Plan<>(1, new Variant(Collections.nCopies(brokers, unmodified), new TreeMap<>()), steps));
        assertThat(outcome.findings()).isEmpty();
        return outcome.counts();
    }

    private static Profile client(String name, int gateway) {
        return new Profile(name, Profile.Protocol.MQTT5, gateway, Profile.LASTING, 60, 20, 0, 0);
    }
}
